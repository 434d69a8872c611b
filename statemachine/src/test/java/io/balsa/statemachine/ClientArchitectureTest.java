package io.balsa.statemachine;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * An application that only opens sessions needs neither the storage of a server nor its libraries. The rule follows all
 * references, also those within {@code raft}.
 */
@AnalyzeClasses(
        packages = {"io.balsa.raft", "io.balsa.statemachine"},
        importOptions = {ImportOption.DoNotIncludeTests.class, NoGeneratedCode.class})
class ClientArchitectureTest {
    @ArchTest
    static final ArchRule A_CLIENT_NEEDS_NO_STORAGE_AND_NO_NODE = noClasses()
            .that()
            .resideInAnyPackage("io.balsa.statemachine.session", "io.balsa.statemachine.client..")
            .should()
            .transitivelyDependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                    "io.balsa.raft.storage..",
                    "io.balsa.raft.node..",
                    "io.balsa.raft.assembly..",
                    "io.balsa.statemachine.node..",
                    "net.openhft..",
                    "org.jctools.."));

    @ArchTest
    static final ArchRule FEATURES_KNOW_ONLY_THE_ENGINE = noClasses()
            .that()
            .resideInAPackage("io.balsa.statemachine.client.*..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.balsa.statemachine.client");

    @ArchTest
    static final ArchRule THE_ENGINE_KNOWS_NO_FEATURE = noClasses()
            .that()
            .resideInAnyPackage("..client.engine", "..client.wire")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("..client.features", "..client.parked");

    /** The loop owns the state of a client. */
    @ArchTest
    static final ArchRule NO_METHOD_IS_SYNCHRONIZED = noMethods()
            .that()
            .areDeclaredInClassesThat()
            .resideInAPackage("io.balsa.statemachine.client..")
            .should()
            .haveModifier(JavaModifier.SYNCHRONIZED);
}
