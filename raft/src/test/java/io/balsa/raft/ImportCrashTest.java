package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.LaunchingConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.EventRequestManager;
import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.internal.platform.files.PlatformFiles;
import io.balsa.raft.internal.storage.store.StoreDirectory;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A debugger suspends an import before each sync and rename, and in the middle of its snapshot. A copy of the data
 * directory is then what a killed process would leave.
 */
@Tag("slow")
class ImportCrashTest extends GroupFixture {
    private static final Set<String> STEPS = Set.of("forceFile", "forceDirectory", "rename");
    private static final int HALF_BYTES = 1 << 20;

    private final String address = new Members("n1").addresses.get("n1");

    private static final class Halves implements ReplicatedState {
        private boolean isLoaded;

        @Override
        public byte[] apply(byte[] command) {
            return null;
        }

        @Override
        public void writeState(DataOutput output) throws IOException {
            output.write(new byte[HALF_BYTES]);
            // This call is only a breakpoint.
            PlatformFiles.forceDirectory(Path.of("."));
            output.write(new byte[HALF_BYTES]);
        }

        @Override
        public void readState(DataInput input) throws IOException {
            input.readFully(new byte[2 * HALF_BYTES]);
            isLoaded = true;
        }
    }

    private static RaftGroup.Builder<Halves> member(Path directory, String address) {
        return RaftGroup.builder("n1")
                .member("n1", address)
                .dataDirectory(directory)
                .encryption("5a".repeat(32))
                .state(Halves::new);
    }

    public static void main(String[] arguments) {
        member(Path.of(arguments[0]), arguments[1]).importState(new Halves());
    }

    @Test
    void aMemberStartsWithTheWholeStateOrNotAtAllOnceTheImportHasBegun() throws Exception {
        List<String> outcomes = new ArrayList<>();
        for (Path copy : copiesAtEachStep(Files.createDirectory(data.resolve("n1")))) {
            outcomes.add(startOn(copy));
        }

        assertThat(String.join(" ", outcomes)).matches("(empty )+(rejected ){5,}(whole ?)+");
    }

    private String startOn(Path directory) throws Exception {
        RaftGroup.Builder<Halves> builder = member(directory, address);
        boolean hasBegun = Files.exists(directory.resolve("log"));
        try (RaftGroup<Halves> group = start(builder)) {
            boolean isLoaded = get(group.read(state -> state.isLoaded));
            assertThat(isLoaded).as("whether %s has the state", directory).isEqualTo(hasBegun);
            return isLoaded ? "whole" : "empty";
        } catch (DataDirectoryException e) {
            assertThat(e).hasMessageContaining("node.properties is missing");
            assertThatThrownBy(() -> builder.importState(new Halves())).hasMessageContaining("move its content away");
            return "rejected";
        }
    }

    private List<Path> copiesAtEachStep(Path directory) throws Exception {
        VirtualMachine child = launch(directory);
        open.add(() -> child.process().destroyForcibly().waitFor());
        EventRequestManager requests = child.eventRequestManager();
        ClassPrepareRequest loading = requests.createClassPrepareRequest();
        loading.addClassFilter(PlatformFiles.class.getName());
        loading.enable();
        List<Path> copies = new ArrayList<>();
        while (true) {
            EventSet events = child.eventQueue().remove();
            for (Event event : events) {
                if (event instanceof ClassPrepareEvent loaded) {
                    loaded.referenceType().methods().stream()
                            .filter(method -> STEPS.contains(method.name()))
                            .forEach(method -> requests.createBreakpointRequest(method.location())
                                    .enable());
                } else if (event instanceof BreakpointEvent) {
                    copies.add(copy(directory, data.resolve("step-" + copies.size())));
                } else if (event instanceof VMDisconnectEvent) {
                    assertThat(child.process().waitFor())
                            .as("the import's exit code")
                            .isZero();
                    return copies;
                }
            }
            if (events.suspendPolicy() != ClassPrepareRequest.SUSPEND_NONE) {
                events.resume();
            }
        }
    }

    private VirtualMachine launch(Path directory) throws Exception {
        LaunchingConnector connector = Bootstrap.virtualMachineManager().defaultConnector();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        arguments
                .get("options")
                .setValue("-Xmx64m -XX:TieredStopAtLevel=1 -cp \"" + System.getProperty("java.class.path") + "\"");
        arguments.get("main").setValue(getClass().getName() + " \"" + directory + "\" " + address);
        return connector.launch(arguments);
    }

    private static Path copy(Path source, Path target) throws IOException {
        for (Path file : StoreDirectory.walk(source)) {
            Files.copy(file, target.resolve(source.relativize(file)));
        }
        return target;
    }
}
