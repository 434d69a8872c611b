package io.balsa.simulation.internal.cluster;

import io.balsa.simulation.internal.world.World;
import java.util.List;
import java.util.SplittableRandom;

/** The network between all machines. Each connection may delay, lose, repeat or hold back messages, or be cut. */
public final class SimulatedNetwork {
    private static final long LATEST_REPLAY_NANOS = 4_000_000_000L;
    /** This many of a thousand messages take ten times as long, so that later messages overtake them. */
    private static final int SLOW_PER_MILLE = 20;

    private final World world;
    private final SplittableRandom random;
    private final long meanDelayNanos;
    private final boolean[][] cut;
    private final long[][] cloggedUntilNanos;
    private final TricklingLinks trickling;
    private int lossPerMille;
    private int replayPerMille;
    private boolean hasJitter = true;
    private long messages;
    private long lost;
    private long replayed;

    /** @param nodes the servers, which may still be added */
    SimulatedNetwork(World world, FaultPlan plan, int endpoints, List<SimulatedNode> nodes) {
        this.world = world;
        this.random = world.random("network");
        this.meanDelayNanos = plan.meanDelayNanos();
        this.lossPerMille = plan.lossPerMille();
        this.replayPerMille = plan.replayPerMille();
        this.cut = new boolean[endpoints][endpoints];
        this.cloggedUntilNanos = new long[endpoints][endpoints];
        this.trickling = new TricklingLinks(world, new TricklingLinks.Servers() {
            @Override
            public void carry(int from, int to, Runnable arrival) {
                if (!cut[from][to]) {
                    world.after(meanDelayNanos, arrival);
                }
            }

            @Override
            public void onProcess(int server, Runnable action) {
                nodes.get(server).onTransport(transport -> action.run());
            }

            @Override
            public void signOfLife(int server, int peer) {
                nodes.get(server).transport().signOfLife(nodes.get(peer).id());
            }
        });
    }

    public TricklingLinks trickling() {
        return trickling;
    }

    /** Carries a message between servers, or loses it. */
    void sendMessage(int from, int to, int bytes, Runnable delivery) {
        messages++;
        if (trickling.isLimited(from, to)) {
            trickling.send(from, to, bytes, delivery);
            return;
        }
        if (cut[from][to] || random.nextInt(1000) < lossPerMille) {
            lost++;
            return;
        }
        world.after(delayNanos(from, to), delivery);
        if (replayPerMille > 0 && random.nextInt(1000) < replayPerMille) {
            replayed++;
            world.after(random.nextLong(LATEST_REPLAY_NANOS), delivery);
        }
    }

    /** Carries a request or its response. Like a TCP stream, it repeats nothing. */
    void sendRequest(int from, int to, Runnable delivery) {
        if (cut[from][to] || random.nextInt(2000) < lossPerMille) {
            lost++;
            return;
        }
        world.after(delayNanos(from, to), delivery);
    }

    private long delayNanos(int from, int to) {
        long delay = meanDelayNanos / 2 + random.nextLong(meanDelayNanos);
        if (random.nextInt(1000) < SLOW_PER_MILLE) {
            delay *= 10;
        }
        long clogged = cloggedUntilNanos[from][to] - world.nowNanos();
        return clogged > 0 ? clogged + random.nextLong(1_000_000) : hasJitter ? delay : meanDelayNanos;
    }

    /** Gives each message the mean delay, so that time counts round trips. */
    void removeJitter() {
        hasJitter = false;
    }

    public void cut(int from, int to) {
        cut[from][to] = true;
    }

    /** Whether a connection is cut in either direction. */
    boolean isCut(int one, int other) {
        return cut[one][other] || cut[other][one];
    }

    public void mend(int from, int to) {
        cut[from][to] = false;
        cloggedUntilNanos[from][to] = 0;
    }

    public void clog(int from, int to, long untilNanos) {
        cloggedUntilNanos[from][to] = untilNanos;
    }

    /** Stops to lose or repeat messages. Connections that are cut stay cut. */
    public void calm() {
        lossPerMille = 0;
        replayPerMille = 0;
    }

    public void mendAll() {
        for (int from = 0; from < cut.length; from++) {
            for (int to = 0; to < cut.length; to++) {
                mend(from, to);
            }
        }
    }

    /** How many messages the servers have sent each other. */
    long messages() {
        return messages;
    }

    long lost() {
        return lost;
    }

    long replayed() {
        return replayed;
    }
}
