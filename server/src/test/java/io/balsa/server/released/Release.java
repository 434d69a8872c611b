package io.balsa.server.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a released version left behind, in a directory that is named after its commit. Each such directory is one more row of the tests of this
 * package.
 *
 * <ul>
 *   <li>{@code programs}: written against it. They open its data.
 *   <li>{@code api.txt} and {@code breaks.txt}, for the last release: see {@link ReleasedApiTest}.
 *   <li>{@code data.txt} or {@code data.tar.xz}: the data directories of nodes and groups; see {@link ReleasedData}.
 *   <li>{@code expected.json}, unless only programs open the data: what is in it; see {@link ExpectedState}.
 *   <li>{@code released.backup} and {@code shop.jsonl}, if the release has them: a backup of the same state, and an export of its keys {@code shop/}.
 *   <li>{@code memory.backup} and {@code disk.backup}, if the release has them: backups of an application's groups.
 *   <li>{@code backups} and {@code shop.env}, if the release has them: backups for running hosts, and keys to import under {@code env/}.
 *   <li>{@code balsa.yaml}, if the release has it: the configuration of its servers and their clients.
 *   <li>{@code my-balsa}, if the release has it: a user's kustomization; see {@link ReleasedDeploymentIT}.
 * </ul>
 */
record Release(Path directory) {
    static List<Release> all() {
        try {
            return list(Path.of(Release.class.getResource("/released").toURI()))
                    .map(Release::new)
                    .toList();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Their data has the coordination nodes {@code n1} to {@code n3}. */
    static List<Release> withCluster() {
        return with("expected.json").stream()
                .filter(release -> Stream.of(
                                withThreeServers(),
                                withSingleServer(),
                                withWorker(),
                                withLogKinds(),
                                withKustomization())
                        .noneMatch(others -> others.contains(release)))
                .toList();
    }

    /** Their data has these nodes in {@code coordination} instead, and their {@code balsa.yaml} runs them. */
    static List<Release> withThreeServers() {
        return with("balsa.yaml").stream()
                .filter(with("released.backup")::contains)
                .toList();
    }

    /** Their data has one server instead, in {@code coordination}. */
    static List<Release> withSingleServer() {
        return with("programs/StoredEviction.java");
    }

    /** Their data has a voter and a worker instead, in {@code coordination}. */
    static List<Release> withWorker() {
        return with("programs/StoredWaiters.java");
    }

    /** Their data has each kind of log instead, and their {@code balsa.yaml} starts a voter without data. */
    static List<Release> withLogKinds() {
        return with("programs/StoredLogs.java");
    }

    /** They have no data, and their {@code expected.json} lists names that deployments rely on. */
    static List<Release> withKustomization() {
        return with("my-balsa");
    }

    static List<Release> withRunningHosts() {
        return with("programs/RunningHosts.java");
    }

    static List<Release> withBackup() {
        return with("released.backup").stream().filter(withCluster()::contains).toList();
    }

    static List<Release> withGroupBackups() {
        return with("memory.backup");
    }

    static List<Release> withExport() {
        return with("shop.jsonl");
    }

    private static List<Release> with(String name) {
        return all().stream()
                .filter(release -> Files.exists(release.file(name)))
                .toList();
    }

    List<Path> programs() {
        return Files.exists(file("programs")) ? list(file("programs")).toList() : List.of();
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    @Override
    public String toString() {
        return directory.getFileName().toString();
    }

    private static Stream<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
