package io.balsa.discovery.balance;

import io.balsa.discovery.ServiceUpdate;
import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Timer;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The members of one service. Decides which of them can be chosen now, and the share of calls of each. Creates new
 * {@link Candidates} after each change, and when a slow start or an ejection needs it. Choices read them without a lock.
 *
 * <p>A rebuild visits all members. So a large pool applies a change to its member alone ({@link #amend}), and rebuilds less often the larger it is.
 */
final class Pool {
    private static final Log LOG = Log.of(Pool.class);

    /**
     * After an update of the candidates, the next one waits for this many times its duration: some milliseconds with 100
     * instances.
     */
    private static final int PAUSE_FACTOR = 10;

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A smaller pool is rebuilt after each change. */
    private static final int MIN_AMENDED_MEMBERS = 256;

    /** A large pool waits this long per member for a routine rebuild, so these take the same CPU time per second at any size. */
    private static final long REBUILD_NANOS_PER_MEMBER = TimeUnit.MILLISECONDS.toNanos(2);

    private final String service;
    private final LoadBalancerConfig config;
    private final InstanceFilter filter;
    private final Timer timer;
    private final LongSupplier random;
    private final ZonePreference zones;
    private final AtomicInteger turn;
    private final AtomicInteger allOpen;

    // Guarded by this. Ordered by id, so that all processes have the same order.
    private final Map<String, Member> members = new TreeMap<>();
    private final SlowStart slowStart;
    private final Ejections ejections;
    private final HashSlots slots;
    private int eligibleCount;
    private boolean wasListed;
    private boolean isProtecting;
    private boolean isClosed;
    private Runnable cancelNext = () -> {};
    /** The time of the last update of the candidates. */
    private long renewed;

    private long renewalNanos;
    private boolean isPostponed;

    /** The changes since the last rebuild; null if the next change needs one. */
    private Amendments amendments;

    /** Whether a routine rebuild is scheduled. */
    private boolean isRebuildDue;

    /** Null until the first list, and after {@link #forget}. */
    private volatile Candidates candidates;

    Pool(String service, LoadBalancerConfig config, InstanceFilter filter, Timer timer, LongSupplier random) {
        this.service = service;
        this.config = config;
        this.filter = Objects.requireNonNull(filter, "filter");
        this.timer = timer;
        this.random = random;
        zones = new ZonePreference(config.zone());
        // Start at a random member, so that callers that start together do not all call the same one.
        turn = new AtomicInteger((int) random.getAsLong());
        slowStart = new SlowStart(Durations.toNanos(config.slowStart()));
        ejections = new Ejections(config.ejection());
        boolean isHashing = config.strategy() == LoadBalancingStrategy.CONSISTENT_HASH;
        allOpen = isHashing ? new AtomicInteger() : null;
        slots = isHashing ? new HashSlots() : null;
    }

    /** The members to choose from; null if they are not known. */
    Candidates candidates() {
        return candidates;
    }

    synchronized void update(ServiceUpdate update) {
        if (update instanceof Listed listed) {
            list(listed.list().instances());
        } else if (update instanceof Changed changed) {
            String id = changed.instance().id();
            Member before = members.get(id);
            eligibleCount -= isEligible(before) ? 1 : 0;
            if (changed.kind() == Kind.REMOVED) {
                remove(id);
            } else {
                put(changed.instance());
            }
            Member after = members.get(id);
            eligibleCount += isEligible(after) ? 1 : 0;
            if (!amend(before, after)) {
                amendments = null;
                renewSoon();
            }
        }
    }

    /**
     * Applies the change of one instance at once, in constant time. The balance of zones, and whether unhealthy members get calls, stay as
     * they are until the next rebuild.
     *
     * @param before its member before the change, or null
     * @param after its member now, or null
     * @return false if a rebuild is needed instead
     */
    private boolean amend(Member before, Member after) {
        if (amendments == null || candidates == null || isClosed) {
            return false;
        }
        long now = timer.nanoTime();
        boolean isUsable = isEligible(after) && !ejections.isOut(after) && (isProtecting || isWell(after));
        double capacity = isUsable ? slowStart.capacityOf(after, now) : 0;
        double share = isUsable ? zones.shareOf(after, capacity) : 0;
        double shareBefore = before == null || before.place() == Member.NOWHERE ? 0 : before.share();
        if (before == after && share > 0 && share == shareBefore) {
            scheduleRebuild(now);
            return true;
        }
        if (!amendments.admit(shareBefore + share)) {
            return false;
        }
        if (before != null) {
            before.setPlace(Member.NOWHERE);
        }
        if (isUsable) {
            after.setCapacity(capacity);
            after.setShare(share);
            amendments.add(after);
        }
        if (slots != null) {
            slots.change(before == null ? Set.of() : Set.of(before), share > 0 ? List.of(after) : List.of());
        }
        candidates = candidates.with(slots == null ? amendments.chooser() : new ConsistentHash(slots, allOpen));
        scheduleRebuild(now);
        return true;
    }

    private void scheduleRebuild(long now) {
        if (!isRebuildDue) {
            isRebuildDue = true;
            scheduleRenewal(Math.min(members.size() * REBUILD_NANOS_PER_MEMBER, ejections.nextNanos(now)));
        }
    }

    private void scheduleRenewal(long delayNanos) {
        cancelNext.run();
        cancelNext = delayNanos == Long.MAX_VALUE ? () -> {} : timer.schedule(delayNanos, this::timePassed);
    }

    /** Only these members get calls, and count for the limit of ejections and for whether most are unhealthy. False for null. */
    private boolean isEligible(Member member) {
        return member != null && member.weight() > 0 && filter.matches(member.instance());
    }

    private static boolean isWell(Member member) {
        return member.instance().status() != ServiceStatus.UNHEALTHY;
    }

    synchronized void list(Collection<ServiceInstance> instances) {
        Map<String, Member> gone = new HashMap<>(members);
        for (ServiceInstance instance : instances) {
            gone.remove(instance.id());
            put(instance);
        }
        gone.keySet().forEach(this::remove);
        wasListed = true;
        renew();
    }

    /** Uses a list that did not come from the watch, unless the watch has already reported one. */
    synchronized void listFirst(Collection<ServiceInstance> instances) {
        if (candidates == null) {
            list(instances);
        }
    }

    private void put(ServiceInstance instance) {
        Member known = members.get(instance.id());
        if (known != null && known.isSame(instance)) {
            known.update(instance);
            return;
        }
        remove(instance.id());
        Member added = new Member(instance, this, allOpen);
        members.put(instance.id(), added);
        if (wasListed) {
            slowStart.begin(added, timer.nanoTime());
        }
    }

    private void remove(String id) {
        Member removed = members.remove(id);
        if (removed != null) {
            slowStart.forget(removed);
            ejections.forget(removed);
        }
    }

    /** A call to a member failed. */
    void failed(Member member, int failuresInARow) {
        // Try only after each full count, because the ejection fails while too many others are ejected.
        if (failuresInARow % config.ejection().failures() == 0) {
            eject(member);
        }
    }

    private synchronized void eject(Member member) {
        if (members.get(member.id()) != member) {
            return;
        }
        long nanos = ejections.eject(member, eligibleCount, timer.nanoTime());
        if (nanos > 0) {
            LOG.warn(
                    "service '{}': instance '{}' failed {} times in a row, and gets no calls for {}",
                    service,
                    member.id(),
                    config.ejection().failures(),
                    Durations.text(Duration.ofNanos(nanos)));
            renew();
        }
    }

    synchronized void readmit(Member member) {
        if (ejections.isOut(member)) {
            ejections.forget(member);
            takeBack(member);
            renew();
        }
    }

    /** The members that get calls, and those that would but for their ejection. */
    synchronized List<Member> callable() {
        return members.values().stream()
                .filter(member -> isEligible(member) && (isProtecting || isWell(member)))
                .toList();
    }

    /** Updates the candidates once for many changes at the same time, for example when thousands of instances start. */
    private void renewSoon() {
        long pause = Math.min(PAUSE_FACTOR * renewalNanos, LONGEST_PAUSE_NANOS);
        long rest = renewed + pause - timer.nanoTime();
        if (candidates == null || rest <= 0) {
            renew();
        } else if (!isPostponed && !isClosed) {
            isPostponed = true;
            scheduleRenewal(rest);
        }
    }

    private void renew() {
        if (isClosed) {
            return;
        }
        long now = timer.nanoTime();
        // An instance with weight 0 requests no calls.
        List<Member> weighted =
                members.values().stream().filter(member -> member.weight() > 0).toList();
        List<Member> eligible = weighted.stream().filter(this::isEligible).toList();
        eligibleCount = eligible.size();
        ejections.review(eligible.size(), now).forEach(this::takeBack);
        List<Member> usable = usable(eligible);
        slowStart.apply(usable, now);
        zones.apply(weighted, usable);
        amendments = null;
        candidates = usable.isEmpty() ? empty() : candidatesOf(usable);
        // Only now, since the former candidates read the places.
        Set<Member> isUsable = new HashSet<>(usable);
        members.values()
                .forEach(member -> member.setPlace(isUsable.contains(member) ? Member.IN_CHOOSER : Member.NOWHERE));
        long routineNanos = amendments == null ? 0 : members.size() * REBUILD_NANOS_PER_MEMBER;
        scheduleRenewal(Math.min(Math.max(routineNanos, slowStart.nextNanos()), ejections.nextNanos(now)));
        isRebuildDue = slowStart.nextNanos() != Long.MAX_VALUE;
        isPostponed = false;
        renewed = timer.nanoTime();
        renewalNanos = renewed - now;
    }

    private void takeBack(Member member) {
        // Calls that began before the ejection may have failed meanwhile.
        member.resetFailures();
        LOG.info("service '{}': instance '{}' gets calls again", service, member.id());
    }

    private synchronized void timePassed() {
        renew();
    }

    /** The healthy members; if they are less than half, the unhealthy ones too. */
    private List<Member> usable(List<Member> eligible) {
        List<Member> in =
                eligible.stream().filter(member -> !ejections.isOut(member)).toList();
        List<Member> well = in.stream().filter(Pool::isWell).toList();
        boolean isProtected = !filter.isHealthyOnly() && 2 * well.size() < eligible.size();
        if (isProtected != isProtecting) {
            isProtecting = isProtected;
            if (isProtected) {
                LOG.warn(
                        "service '{}': only {} of {} instances are well; unhealthy ones get calls again",
                        service,
                        well.size(),
                        eligible.size());
            } else {
                LOG.info("service '{}': most instances are well again; unhealthy ones get no calls", service);
            }
        }
        return isProtected ? in : well;
    }

    private Candidates candidatesOf(List<Member> usable) {
        List<Member> sharing =
                usable.stream().filter(member -> member.share() > 0).toList();
        Chooser chooser = chooser(sharing);
        if (usable.size() >= MIN_AMENDED_MEMBERS) {
            double shares = sharing.stream().mapToDouble(Member::share).sum();
            amendments = new Amendments(chooser, usable.size(), shares, random);
        }
        return new Candidates(chooser, usable.toArray(Member[]::new), config, random);
    }

    private Chooser chooser(List<Member> sharing) {
        return switch (config.strategy()) {
            case ROUND_ROBIN -> new RoundRobin(sharing, turn);
            case LEAST_CONNECTION -> new LeastConnection(sharing, random);
            case RANDOM -> new RandomChoice(sharing, random);
            case CONSISTENT_HASH -> {
                slots.place(sharing);
                yield new ConsistentHash(slots, allOpen);
            }
        };
    }

    private Candidates empty() {
        String message = "service '" + service + "' has " + whyEmpty();
        return refusal(() -> new NoInstanceException(message));
    }

    private String whyEmpty() {
        if (members.isEmpty()) {
            return "no instance; start one, or check the service's name";
        }
        long matching = members.values().stream()
                .map(Member::instance)
                .filter(filter::matches)
                .count();
        return matching == 0
                ? "no " + filter + "; start one, or change the filter"
                : "only instances of weight 0 (" + matching + "); give one a weight from 1 on";
    }

    private Candidates refusal(Supplier<NotAppliedException> failure) {
        Chooser refusing = (request, attempt) -> {
            throw failure.get();
        };
        return new Candidates(refusing, new Member[0], config, random);
    }

    /** Drops the candidates, because no watch updates the list any more. The counters of the members stay. */
    synchronized void forget() {
        if (!isClosed) {
            candidates = null;
        }
    }

    synchronized void close() {
        isClosed = true;
        cancelNext.run();
        candidates = refusal(() ->
                new NotAppliedException("the load balancer of service '" + service + "' is closed; open a new one"));
    }
}
