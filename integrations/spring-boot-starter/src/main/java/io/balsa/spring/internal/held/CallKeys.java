package io.balsa.spring.internal.held;

import io.balsa.lock.HeldLocks;
import io.balsa.lock.LockLease;
import io.balsa.spring.BalsaLock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The keys of one call with {@link BalsaLock}: those that it reenters, and those that it must acquire. Immutable. */
public final class CallKeys {
    private final List<String> missing = new ArrayList<>();
    private final Map<String, Permit> reentered = new HashMap<>();

    /** @param callers finds the lock of a key among those of the callers. It is kept until {@link #leave} */
    public CallKeys(Collection<String> keys, Function<String, Optional<Held>> callers) {
        for (String key : keys) {
            callers.apply(key)
                    .flatMap(Held::permit)
                    .ifPresentOrElse(permit -> reentered.put(key, permit), () -> missing.add(key));
        }
    }

    public List<String> missing() {
        return missing;
    }

    /** The permit of a call whose only key is also the only one of a caller, so that it needs no lock object of its own. */
    public Optional<Permit> sameAsCaller() {
        return missing.isEmpty() && reentered.size() == 1
                ? reentered.values().stream()
                        .filter(permit -> permit.held().leases().size() == 1)
                        .findAny()
                : Optional.empty();
    }

    /** @param acquired has the missing keys; null if there are none */
    List<LockLease> leases(HeldLocks acquired) {
        List<LockLease> leases = new ArrayList<>();
        missing.forEach(key -> leases.add(acquired.lease(key)));
        reentered.forEach((key, permit) -> leases.add(permit.held().leaseOf(key).orElseThrow()));
        leases.sort(Comparator.comparing(LockLease::key));
        return leases;
    }

    /** Releases this call's share of the locks of its callers. Further calls do nothing. */
    public CompletableFuture<Void> leave() {
        return CompletableFuture.allOf(
                reentered.values().stream().map(Permit::release).toArray(CompletableFuture[]::new));
    }
}
