package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.group.reads.ConcurrentReads;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SharedReadThreadsTest extends GroupFixture {
    private static RaftGroup<WordStore> start(RaftGroups host, String name) {
        return host.startOnDisk(name, directory -> new WordStore(directory) {
            @Override
            public boolean isConcurrent() {
                return true;
            }
        });
    }

    @Test
    void groupsShareTheThreadsAndOneThatHangsStopsNoOtherAndNoCommand() throws Exception {
        RaftGroups host = new Members("n1")
                .addTo(RaftGroups.builder("n1"))
                .dataDirectory(data)
                .requestTimeout(TIMEOUT)
                .open();
        open.add(host);
        RaftGroup<WordStore> hung = start(host, "hung");
        RaftGroup<WordStore> other = start(host, "other");
        Set<Thread> ofHung = new HashSet<>();
        await(() -> {
            // Idle threads take turns, so two groups that alternate could each keep one half of them.
            for (int i = 0; i < ConcurrentReads.THREADS; i++) {
                ofHung.add(get(hung.read(store -> Thread.currentThread())));
            }
            return ofHung.contains(get(other.read(store -> Thread.currentThread())));
        });

        CompletableFuture<String> gate = new CompletableFuture<>();
        open.add(0, () -> gate.complete("read"));
        AtomicInteger begun = new AtomicInteger();
        List<CompletableFuture<String>> reads = IntStream.range(0, 3 * ConcurrentReads.THREADS)
                .mapToObj(i -> hung.read(store -> {
                    begun.incrementAndGet();
                    return gate.join();
                }))
                .toList();
        await(() -> begun.get() >= ConcurrentReads.THREADS);

        get(other.read(store -> store.words));
        // The first command of a member asks whether the group has sessions.
        get(hung.propose(Words.command("first")));
        assertThat(begun).hasValue(ConcurrentReads.THREADS);
        gate.complete("read");
        get(CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new)));
    }
}
