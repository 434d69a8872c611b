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

/** A named module can call the public methods of exported packages. */
@Tag("slow")
class ExportedSignaturesTest {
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
                .isEmpty();
    }

    private static boolean isPublic(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass()
                        .map(ExportedSignaturesTest::isPublic)
                        .orElse(true);
    }
}
