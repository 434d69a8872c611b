package io.balsa.simulation.internal.cluster;

import io.balsa.raft.internal.network.peer.FrameDelay;
import io.balsa.simulation.internal.world.World;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Links between servers that are so slow that one message may take several election timeouts. Like a TCP connection,
 * each carries its frames in order, segment by segment, also after their sender has died. The production code decides
 * when frames are slow, and the servers then exchange signs of life as the real transport does.
 */
public final class TricklingLinks {
    private static final int SEGMENT_BYTES = 1_448;
    private static final int KEEP_ALIVE_BYTES = 150;
    private static final long SECOND = 1_000_000_000;

    /** The real transport closes a connection that has been silent for this long. */
    private static final long IDLE_NANOS = 5 * SECOND;

    /** The servers, by their numbers. */
    public interface Servers {
        /** Runs an action after the delay of a link, unless that link is cut. */
        void carry(int from, int to, Runnable arrival);

        /** Runs an action once the process of a server can, and never if it is down. */
        void onProcess(int server, Runnable action);

        void signOfLife(int server, int peer);
    }

    private record Frame(long endOffset, Runnable delivery) {}

    private final World world;
    private final Servers servers;
    private final Map<List<Integer>, Link> links = new HashMap<>();

    public TricklingLinks(World world, Servers servers) {
        this.world = world;
        this.servers = servers;
    }

    /** Sets the rate of a link in one direction. */
    public void limit(int from, int to, long bytesPerSecond) {
        links.computeIfAbsent(List.of(from, to), any -> new Link(from, to)).bytesPerSecond = bytesPerSecond;
    }

    /** Holds back the frames of a limited link, as TCP does until it has repeated a lost segment. */
    public void stall(int from, int to, long nanos) {
        links.get(List.of(from, to)).stalledUntilNanos = world.nowNanos() + nanos;
    }

    /** Makes all links fast. They first deliver the frames that they hold. */
    public void liftLimits() {
        links.values().forEach(link -> link.bytesPerSecond = SECOND);
    }

    /** Whether a link has ever had a limit, and so takes its frames from {@link #send}. */
    public boolean isLimited(int from, int to) {
        return !links.isEmpty() && links.containsKey(List.of(from, to));
    }

    /** Sends a frame, behind the earlier ones if the link has a limit. */
    public void send(int from, int to, long bytes, Runnable delivery) {
        if (isLimited(from, to)) {
            links.get(List.of(from, to)).send(bytes, delivery);
        } else {
            servers.carry(from, to, delivery);
        }
    }

    private final class Link {
        private final int from;
        private final int to;
        private final Queue<Frame> frames = new ArrayDeque<>();
        private final FrameDelay delay = new FrameDelay();
        private long bytesPerSecond;
        private long writtenBytes;
        private long sentBytes;
        private long stalledUntilNanos;
        private long readNanos;
        private boolean isCheckScheduled;

        /** Whether the receiver has seen slow frames since the sender's last sign of life. */
        private boolean awaitsSignOfLife;

        Link(int from, int to) {
            this.from = from;
            this.to = to;
        }

        void send(long bytes, Runnable delivery) {
            writtenBytes += bytes;
            frames.add(new Frame(writtenBytes, delivery));
            if (frames.size() == 1) {
                sendSegment();
            }
        }

        private void sendSegment() {
            long bytes = Math.min(SEGMENT_BYTES, writtenBytes - sentBytes);
            world.at(Math.max(world.nowNanos(), stalledUntilNanos) + bytes * SECOND / bytesPerSecond, () -> {
                sentBytes += bytes;
                long frameEnd = -1;
                while (!frames.isEmpty() && frames.element().endOffset() <= sentBytes) {
                    frameEnd = frames.element().endOffset();
                    servers.carry(from, to, frames.remove().delivery());
                }
                boolean isInsideFrame = frameEnd != sentBytes;
                servers.carry(from, to, () -> servers.onProcess(to, () -> read(bytes, isInsideFrame)));
                if (!frames.isEmpty()) {
                    sendSegment();
                }
            });
        }

        private void read(long bytes, boolean isInsideFrame) {
            readNanos = world.nowNanos();
            watch(delay.read(bytes, isInsideFrame, readNanos));
        }

        private void check() {
            isCheckScheduled = false;
            if (world.nowNanos() - readNanos < IDLE_NANOS) {
                servers.onProcess(to, () -> watch(delay.waited(world.nowNanos())));
            }
        }

        private void watch(boolean isSlow) {
            if (delay.isInsideFrame() && !isCheckScheduled) {
                isCheckScheduled = true;
                world.after(FrameDelay.SLOW_NANOS, this::check);
            }
            if (isSlow && !delay.isTrickle()) {
                awaitsSignOfLife = true;
                if (isLimited(to, from)) {
                    links.get(List.of(to, from)).respond();
                }
                TricklingLinks.this.send(to, from, KEEP_ALIVE_BYTES, () -> servers.onProcess(from, this::probed));
            }
        }

        private void probed() {
            servers.signOfLife(from, to);
            respond();
        }

        /** The sender responds on the receiver's connection, so its own frames are not in the way. */
        private void respond() {
            servers.carry(from, to, () -> servers.onProcess(to, this::responded));
        }

        private void responded() {
            if (awaitsSignOfLife) {
                awaitsSignOfLife = false;
                servers.signOfLife(to, from);
            }
        }
    }
}
