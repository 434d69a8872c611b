package io.balsa.discovery.balance;

import io.balsa.statemachine.session.ServiceInstance;
import java.util.Arrays;

/** The requirements of a call for its instance. Immutable, so one request may be used for many calls. */
public final class CallRequest {
    private static final String[] NONE = {};
    private static final CallRequest ANY = new CallRequest(false, 0, NONE, NONE);

    private final boolean hasKey;
    private final long keyHash;
    private final String[] avoided;
    private final String[] failedZones;

    private CallRequest(boolean hasKey, long keyHash, String[] avoided, String[] failedZones) {
        this.hasKey = hasKey;
        this.keyHash = keyHash;
        this.avoided = avoided;
        this.failedZones = failedZones;
    }

    /** Accepts any instance. */
    public static CallRequest any() {
        return ANY;
    }

    /**
     * Calls with the same key should go to the same instance. Only {@link LoadBalancingStrategy#CONSISTENT_HASH} uses the key.
     */
    public static CallRequest withKey(String key) {
        return new CallRequest(true, Hash.of(key), NONE, NONE);
    }

    /**
     * The same request, which avoids an instance. That instance is chosen only if there is no other. For a retry, use
     * {@link #afterFailureOf}.
     */
    public CallRequest avoiding(ServiceInstance instance) {
        return new CallRequest(hasKey, keyHash, append(avoided, instance.id()), failedZones);
    }

    /**
     * The request for a retry, which {@linkplain #avoiding avoids} the instance that failed. A caller that has a
     * {@linkplain LoadBalancerConfig#zone() zone} also prefers the zones in which this call has not failed, because a
     * whole zone may be down while its instances are still registered.
     */
    public CallRequest afterFailureOf(ServiceInstance instance) {
        return new CallRequest(hasKey, keyHash, append(avoided, instance.id()), append(failedZones, instance.zone()));
    }

    CallRequest afterFailureIn(String zone) {
        return new CallRequest(hasKey, keyHash, avoided, append(failedZones, zone));
    }

    private static String[] append(String[] names, String name) {
        String[] more = Arrays.copyOf(names, names.length + 1);
        more[names.length] = name;
        return more;
    }

    boolean avoids(Member member) {
        return contains(avoided, member.id());
    }

    boolean hasFailedInZoneOf(Member member) {
        return failedZones.length > 0 && contains(failedZones, member.instance().zone());
    }

    private static boolean contains(String[] names, String wanted) {
        for (String name : names) {
            if (name.equals(wanted)) {
                return true;
            }
        }
        return false;
    }

    long keyHash() {
        if (!hasKey) {
            throw new IllegalArgumentException("the strategy " + LoadBalancingStrategy.CONSISTENT_HASH.text()
                    + " needs a key for each call: use CallRequest.withKey, or another strategy");
        }
        return keyHash;
    }
}
