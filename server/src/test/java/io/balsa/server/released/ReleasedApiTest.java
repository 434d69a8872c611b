package io.balsa.server.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.adapter.FileHardStateStorage;
import io.balsa.raft.adapter.FileSnapshotStorage;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Programs that were compiled against a released version link to this one. The file {@code api.txt} has the public members of the types that
 * applications use, in the form of {@link #membersOf}. These are the types that documents and released programs name, and those that they lead to.
 * From {@code 66cdc909} on, it also has all other exported types, and the components of records.
 * It leaves out what needs client libraries that this module does not have: Redis, Consul, ZooKeeper and Resilience4j.
 */
class ReleasedApiTest {
    @ParameterizedTest
    @MethodSource("io.balsa.server.released.Release#all")
    void eachPublicMemberIsStillThere(Release release) throws IOException, ClassNotFoundException {
        List<String> missing = new ArrayList<>();
        int checked = 0;
        String type = "";
        Set<String> members = Set.of();
        for (String line : Files.readAllLines(release.file("api.txt"))) {
            if (line.startsWith(" ")) {
                checked++;
                if (!members.contains(line.strip())) {
                    missing.add(type + line);
                }
            } else {
                type = line;
                members = membersOf(type);
            }
        }
        assertThat(missing).isEmpty();
        assertThat(checked).isPositive();
    }

    /** A method without forwarding would silently be the default one of the interface. */
    @ParameterizedTest
    @ValueSource(classes = {FileHardStateStorage.class, FileSnapshotStorage.class})
    @SuppressWarnings("deprecation")
    void theStoragesOfADataDirectoryForwardEachMethod(Class<?> storage) {
        for (Method method : storage.getInterfaces()[0].getDeclaredMethods()) {
            assertThat(storage.getDeclaredMethods()).extracting(Method::getName).contains(method.getName());
        }
    }

    /** An added constructor keeps the callers of a record linking, but a record pattern names each component. */
    @Test
    void aRecordThatGainsAComponentLosesAMember() throws ClassNotFoundException {
        assertThat(membersOf(Before.class.getName())).contains("<components> port I");
        assertThat(membersOf(After.class.getName())).contains("port()I").doesNotContain("<components> port I");
    }

    record Before(int port) {}

    record After(int port, String zone) {}

    /** The public members of a type with their descriptors. The list of a record's components counts as one member. */
    static Set<String> membersOf(String name) throws ClassNotFoundException {
        Set<String> members = new TreeSet<>();
        Class<?> type = Class.forName(name, false, ReleasedApiTest.class.getClassLoader());
        for (Constructor<?> constructor : type.getConstructors()) {
            members.add("<init>" + descriptor(void.class, constructor.getParameterTypes()));
        }
        for (Method method : type.getMethods()) {
            if (method.getDeclaringClass().getName().startsWith("io.balsa.")) {
                members.add(method.getName() + descriptor(method.getReturnType(), method.getParameterTypes()));
            }
        }
        for (Field field : type.getFields()) {
            members.add(field.getName() + " " + field.getType().descriptorString());
        }
        if (type.isRecord()) {
            members.add(Stream.of(type.getRecordComponents())
                    .map(component -> " " + component.getName() + " "
                            + component.getType().descriptorString())
                    .collect(Collectors.joining(",", "<components>", "")));
        }
        return members;
    }

    private static String descriptor(Class<?> result, Class<?>[] parameters) {
        return MethodType.methodType(result, parameters).toMethodDescriptorString();
    }
}
