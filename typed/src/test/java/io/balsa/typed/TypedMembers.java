package io.balsa.typed;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The members of one group on loopback, each of which may run another build. */
final class TypedMembers implements AutoCloseable {
    private final Path directory;
    private final List<Integer> ports;
    private final int initialMembers;
    private final Map<Integer, Replicated<?>> running = new TreeMap<>();

    TypedMembers(Path directory, int initialMembers) {
        this.directory = directory;
        this.initialMembers = initialMembers;
        this.ports = LocalPorts.free(initialMembers + 1);
    }

    /** @param number counted from 1. The one after the initial members joins */
    RaftGroup.Builder<?> builder(int number) {
        RaftGroup.Builder<?> builder = RaftGroup.builder("n" + number).dataDirectory(directory.resolve("n" + number));
        for (int i = 1; i <= Math.max(initialMembers, number); i++) {
            builder.member("n" + i, address(i));
        }
        return number > initialMembers ? builder.join() : builder;
    }

    String address(int number) {
        return "127.0.0.1:" + ports.get(number - 1);
    }

    /** Starts a member, after it has stopped its former process. */
    <S> Replicated<S> start(int number, Schema<S> schema) {
        return start(number, schema, builder(number));
    }

    <S> Replicated<S> start(int number, Schema<S> schema, RaftGroup.Builder<?> builder) {
        stop(number);
        Replicated<S> member = schema.start(builder);
        running.put(number, member);
        return member;
    }

    <S> List<Replicated<S>> startAll(Schema<S> schema) {
        List<Replicated<S>> all = IntStream.rangeClosed(1, initialMembers)
                .mapToObj(i -> start(i, schema))
                .toList();
        all.forEach(member -> member.group().awaitReady(TestTimeouts.DEFAULT));
        return all;
    }

    void stop(int number) {
        Optional.ofNullable(running.remove(number)).ifPresent(Replicated::close);
    }

    List<Replicated<?>> running() {
        return List.copyOf(running.values());
    }

    @Override
    public void close() {
        running.values().forEach(Replicated::close);
    }
}
