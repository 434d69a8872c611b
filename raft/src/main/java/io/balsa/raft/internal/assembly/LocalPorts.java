package io.balsa.raft.internal.assembly;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Finds free ports on the loopback interface, for nodes that must know each other's ports before they listen. Thread-safe.
 *
 * <p>The ports are outside of the range from which the system takes the local ports of outgoing connections. Otherwise a client could take the
 * port of a stopped node, which could then not start again.
 *
 * <p>Two processes must not find the same port before one of them listens there. So each takes its ports from blocks that it has claimed. The
 * claim is a UDP socket at the first port of a block. It is never read. A process keeps the claims of its latest 300
 * ports or more, and all claims end with it.
 */
public final class LocalPorts {
    private static final int FIRST = 12_000;
    private static final int BLOCK = 100;
    private static final int BLOCKS = 200;
    private static final int KEPT_CLAIMS = 4;

    private static final Deque<DatagramSocket> CLAIMS = new ArrayDeque<>();

    /** Counts from {@link #FIRST}. Depends on the process id, so that a process seldom gets the ports of one that has just ended. */
    private static int next = (int) (ProcessHandle.current().pid() * 127 % BLOCKS) * BLOCK;

    private LocalPorts() {}

    /** A port that was free a moment ago. */
    public static int free() {
        return free(1).get(0);
    }

    /** Different ports that were free a moment ago. */
    public static synchronized List<Integer> free(int count) {
        List<Integer> ports = new ArrayList<>();
        for (int tried = 0; ports.size() < count && tried < BLOCKS * BLOCK; tried++) {
            if (next % BLOCK == 0) {
                claimBlock();
            } else if (isFree(FIRST + next)) {
                ports.add(FIRST + next);
            }
            advance(1);
        }
        if (ports.size() < count) {
            throw new IllegalStateException("no " + count + " ports are free on the loopback interface");
        }
        return ports;
    }

    /** Goes to the next block that it can claim. If there is none, it stays, and shares this block. */
    private static void claimBlock() {
        for (int tried = 0; tried < BLOCKS; tried++) {
            try {
                CLAIMS.add(new DatagramSocket(FIRST + next, InetAddress.getLoopbackAddress()));
            } catch (IOException claimed) {
                advance(BLOCK);
                continue;
            }
            if (CLAIMS.size() > KEPT_CLAIMS) {
                CLAIMS.remove().close();
            }
            return;
        }
    }

    private static void advance(int ports) {
        next = (next + ports) % (BLOCKS * BLOCK);
    }

    /** For TCP and for UDP, unless the system forbids UDP. */
    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
        } catch (IOException inUse) {
            return false;
        }
        try {
            new DatagramSocket(port, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException failure) {
            return !(failure instanceof BindException);
        }
    }
}
