package io.balsa.server;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.balsa.raft.RaftGroup;
import io.balsa.raft.internal.base.logging.Log;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules that the packages of every module keep. Each module's own test states the order of its packages. */
class ModulesArchitectureTest {
    private static final int MAX_TYPES_PER_PACKAGE = 40;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raft",
                "typed",
                "statemachine",
                "backends",
                "lock",
                "discovery",
                "cap",
                "transaction",
                "testing",
                "contracts",
                "simulation",
                "spring"
            })
    void aLibraryHasAClosedApiAndSmallInternalPackagesWithoutCycles(String module) {
        JavaClasses types = typesOf(module);
        assertAll(
                () -> assertThat(types.stream()
                                .filter(ModulesArchitectureTest::isApi)
                                .flatMap(ModulesArchitectureTest::leaksOf)
                                .sorted())
                        .as("signatures of the API that name a type that applications can't use")
                        .isEmpty(),
                () -> assertSmallPackagesWithoutCycles(types, "io.balsa." + module + ".internal"));
    }

    @Test
    void theServerHasSmallPackagesWithoutCycles() {
        assertSmallPackagesWithoutCycles(typesOf("server"), "io.balsa.server");
    }

    @Test
    void eachKindOfLeakIsFound() {
        JavaClass leaky = new ClassFileImporter().importClass(Leaky.class);

        assertThat(leaksOf(leaky)
                        .map(leak -> leak.substring(Leaky.class.getName().length(), leak.indexOf(" names "))))
                .containsExactlyInAnyOrder(
                        "",
                        ".field",
                        ".result()",
                        ".argument(java.util.List)",
                        ".<init>([L" + Log.class.getName() + ";)");
    }

    public abstract static class Leaky implements Supplier<Log> {
        public Log field;

        protected Leaky(Log... logs) {}

        public abstract Log result();

        protected abstract void argument(List<? extends Log> logs);

        abstract Log packagePrivate();

        public abstract RaftGroup<?> supported();
    }

    private static JavaClasses typesOf(String module) {
        JavaClasses types = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/proto/"))
                .importPackages("io.balsa." + module);
        assertThat(types).isNotEmpty();
        return types;
    }

    private static void assertSmallPackagesWithoutCycles(JavaClasses types, String parent) {
        assertThat(types.stream()
                        .filter(type -> type.isTopLevelClass() && type.getName().startsWith(parent + "."))
                        .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting())))
                .allSatisfy((name, count) -> assertThat(count).as(name).isLessThanOrEqualTo(MAX_TYPES_PER_PACKAGE));
        slices().matching(parent + ".(**)")
                .should()
                .beFreeOfCycles()
                .allowEmptyShould(true)
                .check(types);
    }

    private static Stream<String> leaksOf(JavaClass type) {
        Stream<String> supertypes = Stream.of(
                        type.getSuperclass().stream(), type.getInterfaces().stream(), type.getTypeParameters().stream())
                .<JavaType>flatMap(signatures -> signatures)
                .flatMap(signature -> signature.getAllInvolvedRawTypes().stream())
                .filter(ModulesArchitectureTest::isInternal)
                .map(used -> type.getName() + " names " + used.getName());
        Stream<String> members = type.getAllMembers().stream()
                .filter(member -> isVisible(member) && !member.getModifiers().contains(JavaModifier.SYNTHETIC))
                .flatMap(ModulesArchitectureTest::leaksOf);
        return Stream.concat(supertypes, members);
    }

    private static Stream<String> leaksOf(JavaMember member) {
        return member.getAllInvolvedRawTypes().stream()
                .filter(ModulesArchitectureTest::isInternal)
                .map(used -> member.getFullName() + " names " + used.getName());
    }

    private static boolean isApi(JavaClass type) {
        return isVisible(type)
                && !isInternal(type)
                && type.getEnclosingClass().map(ModulesArchitectureTest::isApi).orElse(true);
    }

    private static boolean isInternal(JavaClass type) {
        return type.getBaseComponentType().getName().matches("io\\.balsa\\..*\\.internal\\..*");
    }

    private static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }
}
