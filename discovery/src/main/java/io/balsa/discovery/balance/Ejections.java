package io.balsa.discovery.balance;

import io.balsa.raft.internal.port.Backoff;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The members that get no calls for some time because they failed. Not thread-safe. */
final class Ejections {
    /** The ejection history of one member: the last ejection, and whether it still lasts. */
    private static final class Ejection {
        private final Member member;
        private boolean isOut;
        private long lastedNanos;
        private long end;

        Ejection(Member member) {
            this.member = member;
        }
    }

    private final EjectionConfig config;
    private final Map<Member, Ejection> known = new HashMap<>();

    Ejections(EjectionConfig config) {
        this.config = config;
    }

    boolean isOut(Member member) {
        Ejection ejection = known.get(member);
        return ejection != null && ejection.isOut;
    }

    private List<Ejection> out() {
        List<Ejection> out = new ArrayList<>(known.values());
        out.removeIf(ejection -> !ejection.isOut);
        return out;
    }

    /** Never all members, because a failing member is better than no member. */
    private int most(int members) {
        int allowed = config.maxPercent() == 0 ? 0 : Math.max(1, members * config.maxPercent() / 100);
        return Math.min(members - 1, allowed);
    }

    /**
     * Ejects a member, unless too many are ejected.
     *
     * @param members how many there are
     * @return for how long, in nanoseconds; 0 if it is not ejected
     */
    long eject(Member member, int members, long now) {
        if (isOut(member) || out().size() >= most(members)) {
            return 0;
        }
        Ejection ejection = known.computeIfAbsent(member, Ejection::new);
        boolean isRepeated = ejection.lastedNanos > 0 && now - ejection.end < ejection.lastedNanos;
        ejection.lastedNanos = isRepeated
                ? new Backoff(ejection.lastedNanos, config.maxTime().toNanos()).delayNanos(1)
                : config.time().toNanos();
        ejection.end = now + ejection.lastedNanos;
        ejection.isOut = true;
        return ejection.lastedNanos;
    }

    void forget(Member member) {
        known.remove(member);
    }

    /**
     * Readmits the members whose time is over. If the list of members became shorter, so that too many are ejected, readmits the
     * earliest ones too.
     *
     * @param members how many there are
     * @return the readmitted members
     */
    List<Member> review(int members, long now) {
        List<Ejection> out = out();
        out.sort(Comparator.comparingLong(ejection -> ejection.end - now));
        int most = Math.max(0, most(members));
        List<Member> back = new ArrayList<>();
        for (int i = 0; i < out.size(); i++) {
            Ejection ejection = out.get(i);
            if (ejection.end - now <= 0 || out.size() - i > most) {
                ejection.isOut = false;
                // A member that is readmitted early was ejected until now.
                ejection.end = Math.min(ejection.end - now, 0) + now;
                back.add(ejection.member);
            }
        }
        return back;
    }

    /** The time until {@link #review} must be called again. */
    long nextNanos(long now) {
        return out().stream().mapToLong(ejection -> ejection.end - now).min().orElse(Long.MAX_VALUE);
    }
}
