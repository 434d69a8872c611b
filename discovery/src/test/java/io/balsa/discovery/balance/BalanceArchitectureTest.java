package io.balsa.discovery.balance;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.balsa.discovery", importOptions = ImportOption.DoNotIncludeTests.class)
class BalanceArchitectureTest {
    /** An application that retries by itself needs no Resilience4j. */
    @ArchTest
    static final ArchRule ONLY_THE_CLIENT_KNOWS_RESILIENCE4J = noClasses()
            .that()
            .doNotHaveFullyQualifiedName(ServiceClient.class.getName())
            .and()
            .doNotHaveFullyQualifiedName(Attempts.class.getName())
            .and()
            .doNotHaveFullyQualifiedName(ServiceClients.class.getName())
            .and()
            .doNotHaveFullyQualifiedName(OutageBreaker.class.getName())
            .and()
            .doNotHaveFullyQualifiedName(ApplicationBreaker.class.getName())
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.github.resilience4j..")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(ServiceClient.class, Attempts.class, OutageBreaker.class, ApplicationBreaker.class);
}
