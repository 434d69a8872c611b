package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BundledEpollTest {
    private static final String SERVER = "io/balsa/server/Balsa.class";
    private static final String RAFT = "io/balsa/raft/RaftGroup.class";
    private static final Map<String, List<String>> JARS = Map.of(
            "balsa", List.of(SERVER, RAFT, BundledEpoll.libraryName()),
            "raft", List.of(RAFT),
            "server", List.of(SERVER),
            "epoll", List.of(BundledEpoll.libraryName()),
            "shaded-application", List.of(RAFT, BundledEpoll.libraryName()));

    @ParameterizedTest
    @CsvSource({
        "balsa, true",
        "balsa epoll, false",
        "epoll balsa, false",
        "raft, false",
        "raft epoll, false",
        "server raft epoll, false",
        "shaded-application, false"
    })
    void onlyTheCopyInBalsasJarWasNotAskedFor(String classPath, boolean isOnlyCopy, @TempDir Path directory)
            throws IOException {
        List<URL> places = new ArrayList<>();
        for (String jar : classPath.split(" ", -1)) {
            for (String name : JARS.get(jar)) {
                Path file = directory.resolve(jar).resolve(name);
                Files.createDirectories(file.getParent());
                Files.createFile(file);
            }
            places.add(directory.resolve(jar).toUri().toURL());
        }
        try (URLClassLoader loader = new URLClassLoader(places.toArray(URL[]::new), null)) {
            assertThat(BundledEpoll.isOnlyCopy(loader)).isEqualTo(isOnlyCopy);
        }
    }
}
