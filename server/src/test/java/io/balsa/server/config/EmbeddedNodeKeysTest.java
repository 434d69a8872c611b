package io.balsa.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.balsa.spring.BalsaProperties;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Each key of a server's configuration applies to the embedded node of a Spring application, or is rejected there. */
class EmbeddedNodeKeysTest {
    /** What the application is, beside its node. The keys of {@code cap} and their aliases are passed on as they are. */
    private static final List<String> ONLY_FOR_APPLICATIONS = List.of(
            "mode",
            "in-memory",
            "wait-for-cluster",
            "session",
            "leadership",
            "user",
            "password",
            "token",
            "cap",
            "consistency",
            "fault-tolerance");

    /** The starter reads these by their names, as {@code PropertyCheckTest} shows. */
    private static final List<String> NOT_IN_RECORDS = List.of("key", "insecure", "tls.node-names");

    private static final Map<String, RecordComponent> PROPERTIES = new TreeMap<>();
    private static Set<?> rejected;

    @BeforeAll
    static void readTheStarter() throws ReflectiveOperationException {
        Class<?> ofNode = Class.forName("io.balsa.spring.internal.node.NodeProperties");
        addProperties("", BalsaProperties.class);
        addProperties("", ofNode);
        addProperties("network.", Class.forName("io.balsa.spring.discovery.ServiceClientProperties"));
        Field sections = ofNode.getDeclaredField("ONLY_FOR_SERVERS");
        sections.setAccessible(true);
        rejected = ((Map<?, ?>) sections.get(null)).keySet();
    }

    private static void addProperties(String prefix, Class<?> record) {
        for (RecordComponent component : record.getRecordComponents()) {
            String name =
                    prefix + component.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
            if (component.getType().isRecord()) {
                addProperties(name + ".", component.getType());
            } else {
                PROPERTIES.put(name, component);
            }
        }
    }

    /** By the rule of spring-reference.md. The list of nodes is a map of addresses. */
    private static String propertyOf(ConfigKey key) {
        return key.path()
                .replace("nodes[].role", "workers")
                .replace("nodes[].metadata", "metadata")
                .replaceFirst("^(node|cluster)\\.id$", "$1-id")
                .replaceFirst("^(node|cluster)\\.", "")
                .replaceFirst("\\[].*", "")
                .replace('_', '-');
    }

    private static String sectionOf(String property) {
        return property.replaceFirst("\\..*", "");
    }

    @Test
    void theKeysAreThePropertiesAndTheRejectedSections() {
        assertThat(PROPERTIES.keySet())
                .filteredOn(property -> !ONLY_FOR_APPLICATIONS.contains(sectionOf(property)))
                .containsExactlyInAnyOrderElementsOf(Arrays.stream(ConfigKey.values())
                        .map(EmbeddedNodeKeysTest::propertyOf)
                        .filter(property -> !rejected.contains("balsa." + sectionOf(property)))
                        .filter(property -> !NOT_IN_RECORDS.contains(property))
                        .distinct()
                        .toList());
    }

    @Test
    void theStarterReadsEachProperty() {
        JavaClasses starter = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.balsa.spring");
        assertThat(PROPERTIES).allSatisfy((name, component) -> assertThat(starter.get(component.getDeclaringRecord())
                        .getMethod(component.getName())
                        .getAccessesToSelf())
                .as("uses of balsa.%s", name)
                .isNotEmpty());
    }
}
