package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A named module can call the public methods of exported packages, except for those that wire up a raw node. */
@Tag("slow")
class ExportedSignaturesTest {
    /** The raw node with its ports, and types that the Javadoc hides. The manual calls none of these methods. */
    private static final Set<String> WITH_INTERNAL_SIGNATURES = Set.of(
            "CallTracing.begin",
            "MemoryUse.of",
            "RaftClient.askAny",
            "RaftClient.connector",
            "RaftClient.service",
            "RaftClient.timer",
            "RaftHost.<init>",
            "RaftHost.slot",
            "RaftNode.dutyRunner",
            "RaftNode.envelopes",
            "RaftNode.followLeadership",
            "RaftNode.hardState",
            "RaftNode.knownMembers",
            "RaftNode.log",
            "RaftNode.memberCommands",
            "RaftNode.memory",
            "RaftNode.monitor",
            "RaftNode.peerDirectory",
            "RaftNode.snapshots",
            "RaftNode.submit",
            "RaftNode.submitAll",
            "RaftNode.wrapDutyRunner",
            "RoleListener.onRoleChange",
            "Transport.identification",
            "Transport.obstacle",
            "Transport.onDamage",
            "Transport.onMessage",
            "Transport.onRefused",
            "Transport.send");

    @Test
    void publicSignaturesUseOnlyExportedTypes() throws IOException {
        Set<String> exported = Pattern.compile("exports ([\\w.]+);")
                .matcher(Files.readString(Path.of("src/main/module/module-info.java")))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
        Predicate<JavaClass> isHidden =
                type -> type.getPackageName().startsWith("io.balsa") && !exported.contains(type.getPackageName());
        assertThat(new ClassFileImporter()
                                .withImportOption(new ImportOption.DoNotIncludeTests())
                                .withImportOption(new ArchitectureTest.NoGeneratedCode())
                                .importPackages("io.balsa.raft")
                                .stream()
                                .filter(type -> !isHidden.test(type))
                                .filter(type -> isPublic(type)
                                        || type.getAllSubclasses().stream().anyMatch(ExportedSignaturesTest::isPublic))
                                .flatMap(type -> type.getCodeUnits().stream())
                                .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC))
                                .filter(method -> !method.getModifiers().contains(JavaModifier.BRIDGE))
                                .filter(method ->
                                        method.getAllInvolvedRawTypes().stream().anyMatch(isHidden))
                                .map(method -> method.getOwner().getName().replaceAll(".*\\.|\\$.*", "") + "."
                                        + method.getName())
                                .distinct())
                .containsExactlyInAnyOrderElementsOf(WITH_INTERNAL_SIGNATURES);
    }

    private static boolean isPublic(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass()
                        .map(ExportedSignaturesTest::isPublic)
                        .orElse(true);
    }
}
