package io.balsa.server.doors;

import io.balsa.server.doors.ClusterInState.State;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The column of {@link DoorsInAllStatesTest} for one node of this version and two of the last release. */
@Tag("case-93")
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("processes")
@Tag("full")
class DoorsDuringUpgradeIT {
    private static DoorStory story;

    @BeforeAll
    static void start(@TempDir Path directory) {
        story = new DoorStory(State.DURING_AN_UPGRADE, directory);
    }

    @AfterAll
    static void close() {
        if (story != null) {
            story.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void theDoorWorks(DoorKind door) {
        story.tell(door);
    }
}
