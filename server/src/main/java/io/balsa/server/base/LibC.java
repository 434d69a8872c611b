package io.balsa.server.base;

import static java.lang.foreign.MemoryLayout.PathElement.groupElement;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;

/** The system calls that the JDK lacks, on 64-bit systems. They are rare, so their method handles are not cached. */
public final class LibC {
    private static final int EINTR = 4;
    private static final int WNOHANG = 1;
    private static final int NO_TIMEOUT = -1;
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOCK_CLOEXEC = 0x80000;

    private LibC() {}

    /** Takes the exit code of a child process if it has ended, so that it is no zombie. */
    public static void reap(long pid) throws IOException {
        call(
                "waitpid",
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT),
                (int) pid,
                MemorySegment.NULL,
                WNOHANG);
    }

    /** Waits until a file descriptor has an error or a hang-up, as a pipe has without its reader. */
    public static void awaitHangUp(int descriptor) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            // A struct pollfd. The zero fills both events and revents: it asks for no event.
            MemorySegment request = arena.allocateFrom(JAVA_INT, descriptor, 0);
            call("poll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT), request, 1L, NO_TIMEOUT);
        }
    }

    /**
     * Sends a message to a Unix datagram socket. Works on Linux.
     *
     * @param name a path, or a name in the abstract namespace after a zero
     */
    public static void sendDatagram(byte[] name, byte[] message) throws IOException {
        FunctionDescriptor open = FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
        int socket = (int) call("socket", open, AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(Short.BYTES + name.length);
            address.asByteBuffer()
                    .order(ByteOrder.nativeOrder())
                    .putShort((short) AF_UNIX)
                    .put(name);
            call(
                    "sendto",
                    FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT),
                    socket,
                    arena.allocateFrom(JAVA_BYTE, message),
                    (long) message.length,
                    0,
                    address,
                    (int) address.byteSize());
        } finally {
            call("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT), socket);
        }
    }

    /** Calls a function that returns -1 when it fails, and repeats it if a signal has interrupted it. */
    private static long call(String name, FunctionDescriptor signature, Object... arguments) throws IOException {
        MethodHandle function = link(name, signature);
        StructLayout layout = Linker.Option.captureStateLayout();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(layout);
            List<Object> all = new ArrayList<>(List.of(arguments));
            all.addFirst(state);
            while (true) {
                long result = invoke(function, all);
                if (result != -1) {
                    return result;
                }
                int errno = state.get(JAVA_INT, layout.byteOffset(groupElement("errno")));
                if (errno != EINTR) {
                    throw new IOException(name + " failed with errno " + errno);
                }
            }
        }
    }

    @SuppressWarnings("restricted") // The jar's manifest and the launchers allow native access.
    private static MethodHandle link(String name, FunctionDescriptor signature) throws IOException {
        try {
            Linker linker = Linker.nativeLinker();
            MemorySegment symbol = linker.defaultLookup().findOrThrow(name);
            return linker.downcallHandle(symbol, signature, Linker.Option.captureCallState("errno"));
        } catch (NoSuchElementException | UnsupportedOperationException | IllegalCallerException unavailable) {
            throw new IOException("can't call " + name + ": " + unavailable.getMessage(), unavailable);
        }
    }

    private static long invoke(MethodHandle function, List<Object> arguments) {
        try {
            return ((Number) function.invokeWithArguments(arguments)).longValue();
        } catch (Throwable wrongSignature) {
            throw new IllegalStateException(wrongSignature);
        }
    }
}
