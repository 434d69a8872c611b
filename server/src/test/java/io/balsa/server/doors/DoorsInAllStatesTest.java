package io.balsa.server.doors;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.server.doors.ClusterInState.State;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * All doors are tested against all states. {@link DoorKind} has the rows of the table, and {@link State} its columns. Every door meets every
 * state, so no cell is empty. A new state does not compile until {@link ClusterInState} can reach it.
 *
 * <p>{@code DoorsDuringUpgradeIT} has the last column, since it needs processes of a released version.
 */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("slow")
class DoorsInAllStatesTest {
    @TempDir
    private static Path directory;

    /** The state of the last test, whose cluster the next test uses too. */
    private static Optional<DoorStory> present = Optional.empty();

    @AfterAll
    static void close() {
        present.ifPresent(DoorStory::close);
        present = Optional.empty();
    }

    private static DoorStory in(State state) {
        if (present.filter(story -> story.state() == state).isEmpty()) {
            close();
            present = Optional.of(new DoorStory(state, directory.resolve(state.name())));
        }
        return present.orElseThrow();
    }

    static Stream<Arguments> cells() {
        return EnumSet.complementOf(EnumSet.of(State.DURING_AN_UPGRADE)).stream()
                .flatMap(state -> Stream.of(DoorKind.values()).map(door -> Arguments.of(state, door)));
    }

    @ParameterizedTest(name = "{1}, {0}")
    @MethodSource("cells")
    void theDoorWorks(State state, DoorKind door) {
        in(state).tell(door);
    }

    @Test
    void everyDoorHasARow() {
        assertThat(new ClassFileImporter()
                        .importPackagesOf(Door.class).stream()
                                .filter(type -> type.isAssignableTo(Door.class) && !type.isInterface())
                                .map(JavaClass::getSimpleName))
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(DoorKind.values())
                        .map(kind -> kind.type().getSimpleName())
                        .collect(Collectors.toSet()));
    }
}
