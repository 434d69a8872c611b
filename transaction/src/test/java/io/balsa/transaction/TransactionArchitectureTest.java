package io.balsa.transaction;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.balsa.transaction", importOptions = ImportOption.DoNotIncludeTests.class)
class TransactionArchitectureTest {
    @ArchTest
    static final ArchRule groupsAndSagasAreIndependent = noClasses()
            .that()
            .resideInAPackage("io.balsa.transaction.groups..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.balsa.transaction.saga..");
}
