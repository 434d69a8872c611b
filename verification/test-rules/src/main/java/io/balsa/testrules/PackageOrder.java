package io.balsa.testrules;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.conditions.ArchConditions.onlyHaveDependenciesWhere;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import java.util.stream.Stream;

/** The rule with which the architecture tests state an order of packages. */
public final class PackageOrder {
    private PackageOrder() {}

    /** Each class below {@code parent} is in one of its listed packages, and uses none that is listed later. */
    public static ArchRule layered(String parent, String... suffixes) {
        List<String> order = Stream.of(suffixes).map(parent::concat).toList();
        return classes()
                .that()
                .resideInAPackage(parent + "..")
                .should()
                .resideInAnyPackage(order.toArray(String[]::new))
                .andShould(onlyHaveDependenciesWhere(describe(
                        "the target is not later in " + order,
                        use -> order.indexOf(use.getTargetClass().getPackageName())
                                <= order.indexOf(use.getOriginClass().getPackageName()))));
    }
}
