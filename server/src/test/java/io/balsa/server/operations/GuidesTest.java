package io.balsa.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each command of the guides for operators is typed by a test, or stands here with the reason. */
class GuidesTest {
    private static final String NEEDS_KUBERNETES =
            "needs Docker and Kubernetes; DeliveryTest checks the commands, and KubernetesManifestsTest the files";
    private static final Map<String, String> NOT_TYPED = Map.of(
            "kubernetes.md: Deploy on Kubernetes", NEEDS_KUBERNETES,
            "kubernetes.md: Use your own certificates", NEEDS_KUBERNETES,
            "kubernetes.md: Scale and upgrade", NEEDS_KUBERNETES,
            "kubernetes.md: Roll back or repair a pod", NEEDS_KUBERNETES,
            "kubernetes.md: Replace a lost volume", NEEDS_KUBERNETES,
            "kubernetes.md: Schedule backups", NEEDS_KUBERNETES,
            "kubernetes.md: Restore a backup, or recover from a lost majority", NEEDS_KUBERNETES);

    @Test
    void eachSectionWithCommandsIsTyped() {
        Set<String> typed = Stream.of(
                        GuidedCluster.class, OperationsIT.class, SecurityIT.class, KeystoreGuideTest.class)
                .flatMap(test -> Arrays.stream(test.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Follows.class))
                .flatMap(method ->
                        Arrays.stream(method.getAnnotation(Follows.class).value()))
                .collect(Collectors.toSet());
        assertThat(typed).doesNotContainAnyElementsOf(NOT_TYPED.keySet());
        typed.addAll(NOT_TYPED.keySet());
        assertThat(typed).containsAll(Operator.sectionsWithCommands());
    }
}
