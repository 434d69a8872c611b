package io.balsa.typed;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.balsa.typed", importOptions = ImportOption.DoNotIncludeTests.class)
class TypedArchitectureTest {
    @ArchTest
    static final ArchRule CODECS_KNOW_NO_GROUP = noClasses()
            .that()
            .resideInAnyPackage("..typed.internal.base..", "..typed.internal.collections..", "..typed.internal.codec..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.balsa.raft..");

    @ArchTest
    static final ArchRule DATABIND_IS_NOT_NEEDED = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("tools.jackson.databind..", "com.fasterxml..");

    @ArchTest
    static final ArchRule NO_CLASS_IS_LOADED_BY_ITS_NAME = noClasses()
            .should()
            .callMethod(Class.class, "forName", String.class)
            .orShould()
            .callMethod(ClassLoader.class, "loadClass", String.class);
}
