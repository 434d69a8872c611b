package io.balsa.server.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the API of a commit in the git history: the public top-level types of each package that a published module exports to everyone.
 * A module without a descriptor exports all its packages, of which those below {@code internal} are not API.
 */
public final class ExportedTypes {
    private static final Pattern MODULE = Pattern.compile("<module>([^<]+?)(?:/pom\\.xml)?</module>");

    /** The builders take these, although their package is exported only to Balsa's modules. */
    private static final Set<String> UNEXPORTED_API =
            Set.of("io.balsa.raft.storage.EncryptionKey", "io.balsa.raft.storage.EncryptionKeys");

    private ExportedTypes() {}

    /** Their sorted names. The test is skipped if the repository does not have the commit. */
    public static Set<String> of(String commit) {
        assumeTrue(
                git("cat-file", "-e", commit + "^{commit}").isSuccess(),
                "the types of " + commit + " are read from the git history");
        Set<String> types = new TreeSet<>(UNEXPORTED_API);
        MODULE.matcher(show(commit + ":pom.xml"))
                .results()
                .map(module -> module.group(1))
                .filter(module -> !show(commit + ":" + module + "/pom.xml").contains("<maven.deploy.skip>true"))
                .forEach(module -> types.addAll(inModule(commit, module)));
        return types;
    }

    private static List<String> inModule(String commit, String module) {
        String root = module + "/src/main/java/";
        String prefix = commit + ":" + root;
        Host.Result descriptor = git("show", commit + ":" + module + "/src/main/module/module-info.java");
        Host.Result files = git("grep", "--no-color", "-lE", "^([a-z@].* )?public ", commit, "--", root + "*.java");
        // 1 means no match, as in the BOM.
        assertThat(files.exitCode()).as(files.output()).isIn(0, 1);
        return files.output()
                .lines()
                .map(file ->
                        file.substring(prefix.length(), file.lastIndexOf('.')).replace('/', '.'))
                .filter(type -> descriptor.isSuccess()
                        ? descriptor.output().contains("exports " + type.substring(0, type.lastIndexOf('.')) + ";")
                        : !type.contains(".internal."))
                .toList();
    }

    private static String show(String file) {
        Host.Result result = git("show", file);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private static Host.Result git(String... arguments) {
        return Host.run(Stream.concat(Stream.of("git", "-C", Repository.file("").toString()), Stream.of(arguments))
                .toList());
    }
}
