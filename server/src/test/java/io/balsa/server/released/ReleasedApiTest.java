package io.balsa.server.released;

import static io.balsa.server.released.ApiListing.membersOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.ReleasedServer;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Programs that use the supported API of the last release link to this version, except for the breaks in the changelog.
 * The file {@code api.txt} has the release's {@link SupportedTypes} in the form of {@link ApiListing}, and {@code
 * breaks.txt} has each intended difference.
 */
class ReleasedApiTest {
    private static final String FIXTURES = "server/src/test/resources/released/" + ReleasedServer.COMMIT + "/";
    private static final Pattern BALSA_TYPE = Pattern.compile("L(io/balsa/[a-z/]+/([\\w$]+));");

    @Test
    void theApiDiffersOnlyByTheListedBreaks() {
        List<String> intended = Repository.lines(FIXTURES + "breaks.txt").stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        assertThat(breaks(Repository.lines(FIXTURES + "api.txt")))
                .as("restore what is unexpected, or add it to CHANGELOG.md and breaks.txt; delete what is not found"
                        + " from both. A new method of an interface needs a default body")
                .containsExactlyInAnyOrderElementsOf(intended);
    }

    /** Returns the types and members that this build lacks, and the obligations that it adds. */
    private static List<String> breaks(List<String> released) {
        Set<String> supported = Set.copyOf(released);
        List<String> breaks = new ArrayList<>();
        String type = "";
        Optional<Set<String>> members = Optional.empty();
        for (String line : released) {
            String member = withoutInternalPackages(line.strip(), supported);
            if (!line.startsWith(" ")) {
                type = line;
                if (ApiListing.isPublic(type)) {
                    members = Optional.of(membersOf(type).stream()
                            .map(present -> withoutInternalPackages(present, supported))
                            .collect(Collectors.toSet()));
                    TypeObligations.of(type)
                            .forEach(obligation ->
                                    breaks.add(line + " " + withoutInternalPackages(obligation, supported)));
                } else {
                    members = Optional.empty();
                    breaks.add(type);
                }
            } else if (TypeObligations.isOne(member)) {
                breaks.remove(type + " " + member);
            } else if (members.isPresent()
                    && !members.get().contains(member)
                    && !members.get().contains(member.replace(ApiListing.PROTECTED, ""))) {
                breaks.add(type + line);
            }
        }
        return breaks;
    }

    /** Internal types may move, so a signature is compared by their simple names. */
    private static String withoutInternalPackages(String member, Set<String> supported) {
        return BALSA_TYPE
                .matcher(member)
                .replaceAll(type -> Matcher.quoteReplacement(
                        supported.contains(type.group(1).replace('/', '.'))
                                ? type.group()
                                : "L" + type.group(2) + ";"));
    }

    @Test
    void onlyInternalTypesMayMove() {
        String member = "send(Lio/balsa/raft/core/NodeId;Lio/balsa/raft/core/Message$Vote;)V";
        assertThat(withoutInternalPackages(member, Set.of("io.balsa.raft.core.NodeId")))
                .isEqualTo("send(Lio/balsa/raft/core/NodeId;LMessage$Vote;)V");
    }

    @Test
    void removedTypesMembersAndSupertypesAreFound() {
        String sample = Sample.class.getName();
        List<String> released = new ArrayList<>(ApiListing.linesOf(sample, Set.of()));
        assertThat(breaks(released)).isEmpty();

        released.addAll(1, List.of(" <is> java.io.Closeable", " gone()V", " hook()V", " protected size I"));
        released.addAll(List.of("io.balsa.Gone", " size()I", Sample.Internal.class.getName()));
        assertThat(breaks(released))
                .containsExactly(
                        sample + " <is> java.io.Closeable",
                        sample + " gone()V",
                        sample + " hook()V",
                        "io.balsa.Gone",
                        Sample.Internal.class.getName());
    }

    @Test
    void newAbstractMethodsAndCasesAreFound() {
        String listener = Listener.class.getName();
        String shape = Shape.class.getName();
        String marker = Marker.class.getName();
        List<String> released = List.of(
                listener,
                " <abstract> kept()V",
                shape,
                " <case> " + Shape.Circle.class.getName(),
                marker,
                " <abstract> annotationType()Ljava/lang/Class;",
                NotExtensible.class.getName());
        assertThat(breaks(released))
                .containsExactly(
                        listener + " <abstract> added()V",
                        listener + " <abstract> close()V",
                        listener + " <abstract> formerlyDefault()V",
                        shape + " <case> " + Shape.Square.class.getName(),
                        marker + " <abstract> required()I");
    }

    @SuppressWarnings("try")
    public interface Listener extends Base, AutoCloseable {
        void kept();

        void added();

        void formerlyDefault();

        @Override
        default void inherited() {}
    }

    public sealed interface Shape {
        int size();

        record Circle(int size) implements Shape {}

        record Square(int size) implements Shape {}
    }

    public @interface Marker {
        int required();

        int optional() default 0;
    }

    public abstract static class NotExtensible implements Base {
        NotExtensible() {}
    }

    /** Also writes the list for a new release. The members are those of this build, so run it on the released code. */
    @Test
    @Tag("slow")
    void theListHasEachSupportedType() throws IOException {
        List<String> supported = SupportedTypes.of(ReleasedServer.COMMIT);
        assertThat(supported)
                .contains(
                        "io.balsa.raft.RaftGroup",
                        "io.balsa.lock.redis.RedisLock",
                        "io.balsa.spring.shedlock.BalsaLockProvider",
                        "io.balsa.contracts.DistributedLockContract")
                .doesNotContain("io.balsa.raft.LocalNodes", "io.balsa.server.Balsa");
        Files.write(
                Path.of("target", "api.txt"),
                supported.stream()
                        .filter(ApiListing::isPublic)
                        .flatMap(type -> ApiListing.linesOf(type, supported).stream())
                        .toList());

        assertThat(supported)
                .as("the list has these types; on the released code, copy server/target/api.txt")
                .isSubsetOf(Repository.lines(FIXTURES + "api.txt"));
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
        assertThat(ApiListing.linesOf(Sample.class.getName(), Set.of()))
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

    @Test
    void aListNamesASupportedSupertypeInsteadOfItsMembers() {
        assertThat(ApiListing.linesOf(Sample.class.getName(), Set.of(ReleasedApiTest.class.getName())))
                .contains(" <is> " + Base.class.getName())
                .doesNotContain(" inherited()V");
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
