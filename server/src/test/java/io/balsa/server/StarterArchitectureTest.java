package io.balsa.server;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.BalsaProperties;
import io.balsa.spring.ConfigurationChangedEvent;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipEvent;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.LeadershipLostEvent;
import io.balsa.spring.LeftOutRuns;
import io.balsa.spring.Partitioned;

/**
 * The allowed dependencies between the packages of the Spring Boot starter. The rules are not among the starter's own
 * tests, since those run on JUnit 6, and ArchUnit's engine is that of JUnit 5.
 */
@AnalyzeClasses(packages = "io.balsa.spring", importOptions = ImportOption.DoNotIncludeTests.class)
class StarterArchitectureTest {
    private static final String ROOT = "io.balsa.spring";
    private static final String INTERNAL = ROOT + ".internal";
    private static final String JPA = INTERNAL + ".jpa";

    @ArchTest
    static final ArchRule INTERNAL_PACKAGES_KEEP_THEIR_ORDER = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("startup")
            .definedBy(INTERNAL + ".startup")
            .layer("node")
            .definedBy(INTERNAL + ".node")
            .layer("config")
            .definedBy(INTERNAL + ".config")
            .layer("held")
            .definedBy(INTERNAL + ".held")
            .layer("jpa")
            .definedBy(JPA)
            .layer("advice")
            .definedBy(INTERNAL + ".advice")
            .whereLayer("startup")
            .mayNotAccessAnyLayer()
            .whereLayer("node")
            .mayOnlyAccessLayers("startup")
            .whereLayer("config")
            .mayOnlyAccessLayers("startup", "node")
            .whereLayer("held")
            .mayNotAccessAnyLayer()
            .whereLayer("jpa")
            .mayOnlyAccessLayers("held")
            .whereLayer("advice")
            .mayOnlyAccessLayers("startup", "held", "jpa");

    /** This also covers a package that is added later. */
    @ArchTest
    static final ArchRule INTERNAL_PACKAGES_HAVE_NO_CYCLE =
            slices().matching(INTERNAL + ".(*)..").should().beFreeOfCycles();

    /** The root package is the API, so it has both what the internal packages use and what uses them. */
    @ArchTest
    static final ArchRule INTERNAL_PACKAGES_KNOW_NO_WIRING = noClasses()
            .that()
            .resideInAPackage(INTERNAL + "..")
            .should()
            .dependOnClassesThat(resideInAPackage(ROOT + "..")
                    .and(not(resideInAPackage(INTERNAL + "..")))
                    .and(not(belongToAnyOf(
                            BalsaLock.class,
                            LeaderOnly.class,
                            Partitioned.class,
                            BalsaProperties.class,
                            ConfigurationChangedEvent.class,
                            LeadershipEvent.class,
                            LeadershipGainedEvent.class,
                            LeadershipLostEvent.class,
                            LeftOutRuns.class))));

    @ArchTest
    static final ArchRule ONLY_THE_ROOT_WIRES_INTERNAL_PACKAGES = noClasses()
            .that()
            .resideOutsideOfPackages(ROOT, INTERNAL + "..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(INTERNAL + "..");

    @ArchTest
    static final ArchRule ONLY_JPA_KNOWS_THE_PROVIDERS = noClasses()
            .that()
            .resideOutsideOfPackage(JPA)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.hibernate..", "org.eclipse.persistence..");

    /** The exception hands a connection to the fence, whose statements are in the module {@code lock}. */
    @ArchTest
    static final ArchRule ONLY_JPA_SENDS_SQL = noClasses()
            .that()
            .resideOutsideOfPackage(JPA)
            .and()
            .doNotHaveSimpleName("JdbcTransaction")
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.sql..", "javax.sql..", "org.springframework.jdbc.."));

    @ArchTest
    static final ArchRule POSTGRESQL_IS_REACHED_ONLY_THROUGH_JDBC = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.postgresql..")
            .because("the starter must load with the driver of any database");
}
