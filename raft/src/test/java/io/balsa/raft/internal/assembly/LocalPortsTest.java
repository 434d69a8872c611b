package io.balsa.raft.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalPortsTest {
    /** A copy of the class in another loader stands for a process that begins at the same port. */
    @Test
    void twoProcessesGetDifferentPortsBeforeAnyOfThemListens() throws IOException, ReflectiveOperationException {
        URL[] classes = {LocalPorts.class.getProtectionDomain().getCodeSource().getLocation()};
        List<Object> ports = new ArrayList<>();
        try (URLClassLoader one = new URLClassLoader(classes, null);
                URLClassLoader other = new URLClassLoader(classes, null)) {
            for (int turn = 0; turn < 4; turn++) {
                for (ClassLoader process : List.of(one, other)) {
                    ports.addAll((List<?>) process.loadClass(LocalPorts.class.getName())
                            .getMethod("free", int.class)
                            .invoke(null, 40));
                }
            }
        }
        assertThat(ports).hasSize(320).doesNotHaveDuplicates();
    }
}
