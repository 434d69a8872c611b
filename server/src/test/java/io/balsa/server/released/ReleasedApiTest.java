package io.balsa.server.released;

import static io.balsa.server.released.ApiListing.membersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.ExportedTypes;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Programs that were compiled against a released version link to this one. The file {@code api.txt} has the {@link ExportedTypes} of a release,
 * in the form of {@link ApiListing}. Before {@code 3e736401}, it has only some of them, and no protected members. Before {@code 6494c31e}, it has no
 * {@link TypeObligations}.
 */
class ReleasedApiTest {
    private static final String LATEST_LIST = "server/src/test/resources/released/" + Release.LATEST + "/api.txt";

    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#all")
    void eachPublicMemberIsStillThere(Release release) throws IOException {
        List<String> missing = new ArrayList<>();
        int checked = 0;
        String type = "";
        Set<String> members = Set.of();
        for (String line : Files.readAllLines(release.file("api.txt"))) {
            if (TypeObligations.isOne(line.strip())) {
                continue;
            }
            if (line.startsWith(" ")) {
                checked++;
                String member = line.strip();
                if (!members.contains(member) && !members.contains(member.replace(ApiListing.PROTECTED, ""))) {
                    missing.add(type + line);
                }
            } else {
                type = line;
                members = membersOf(type);
                if (!ApiListing.isPublic(type)) {
                    missing.add(type);
                }
            }
        }
        assertThat(missing).isEmpty();
        assertThat(checked).isPositive();
    }

    /** The latest release has the types of all earlier ones. */
    @Test
    void noReleasedTypeGainsAnAbstractMethodOrACase() {
        assertThat(newObligations(Repository.lines(LATEST_LIST)))
                .as("released implementations lack these methods, and released switches these cases;"
                        + " give a method a default body, and put a case in a new type")
                .isEmpty();
    }

    private static List<String> newObligations(List<String> released) {
        List<String> added = new ArrayList<>();
        String type = "";
        for (String line : released) {
            if (line.startsWith(" ")) {
                added.remove(type + line);
            } else {
                type = line;
                TypeObligations.of(line).forEach(obligation -> added.add(line + " " + obligation));
            }
        }
        return added;
    }

    @Test
    void newAbstractMethodsAndCasesAreFound() {
        String listener = Listener.class.getName();
        String shape = Shape.class.getName();
        String marker = Marker.class.getName();
        List<String> released = List.of(
                listener,
                " formerlyDefault()V",
                " <abstract> kept()V",
                shape,
                " <case> " + Shape.Circle.class.getName(),
                marker,
                " <abstract> annotationType()Ljava/lang/Class;",
                NotExtensible.class.getName());
        assertThat(newObligations(released))
                .containsExactly(
                        listener + " <abstract> added()V",
                        listener + " <abstract> close()V",
                        listener + " <abstract> formerlyDefault()V",
                        shape + " <case> " + Shape.Square.class.getName(),
                        marker + " <abstract> required()I");
    }

    @SuppressWarnings("try")
    interface Listener extends Base, AutoCloseable {
        void kept();

        void added();

        void formerlyDefault();

        @Override
        default void inherited() {}
    }

    sealed interface Shape {
        int size();

        record Circle(int size) implements Shape {}

        record Square(int size) implements Shape {}
    }

    @interface Marker {
        int required();

        int optional() default 0;
    }

    abstract static class NotExtensible implements Base {}

    /** Also writes the list for a new release. The members are those of this build, so run it on the released code. */
    @Test
    @Tag("slow")
    void theListOfTheLatestReleaseHasEachExportedType() throws IOException {
        Set<String> exported = ExportedTypes.of(Release.LATEST);
        assertThat(exported)
                .contains(
                        "io.balsa.raft.RaftGroup",
                        "io.balsa.lock.redis.RedisLock",
                        "io.balsa.spring.shedlock.BalsaLockProvider",
                        "io.balsa.contracts.DistributedLockContract")
                .doesNotContain("io.balsa.raft.assembly.LocalPorts", "io.balsa.server.Balsa");
        Files.write(
                Path.of("target", "api.txt"),
                exported.stream()
                        .flatMap(type -> ApiListing.linesOf(type).stream())
                        .toList());

        Set<String> listed = Set.copyOf(Repository.lines(LATEST_LIST));
        assertThat(exported.stream().filter(type -> !listed.contains(type)))
                .as("types that the list of %s omits; server/target/api.txt has all", Release.LATEST)
                .isEmpty();
    }

    /** An added constructor keeps the callers of a record linking, but a record pattern names each component. */
    @Test
    void aRecordThatGainsAComponentLosesAMember() {
        assertThat(membersOf(Before.class.getName())).contains("<components> port I");
        assertThat(membersOf(After.class.getName())).contains("port()I").doesNotContain("<components> port I");
    }

    record Before(int port) {}

    record After(int port, String zone) {}

    @Test
    void aListHasWhatCallersAndSubclassesCanUse() {
        assertThat(ApiListing.linesOf(Sample.class.getName()))
                .containsExactly(
                        Sample.class.getName(),
                        " inherited()V",
                        " protected <init>()V",
                        " protected hook()V",
                        " size I",
                        " <abstract> hook()V",
                        " <abstract> inherited()V",
                        " <abstract> internal()V",
                        Sample.Nested.class.getName(),
                        Sample.Nested.Deeper.class.getName());
        assertThat(ApiListing.isPublic(Sample.Nested.class.getName())).isTrue();
        assertThat(ApiListing.isPublic(Sample.Internal.class.getName())).isFalse();
    }

    interface Base {
        void inherited();

        static void notInherited() {}
    }

    public abstract static class Sample implements Base {
        public int size;

        protected Sample() {}

        protected abstract void hook();

        abstract void internal();

        protected interface Nested {
            interface Deeper {}
        }

        interface Internal {}
    }
}
