package io.balsa.typed.generated;

import static io.balsa.typed.generated.Shape.exact;
import static io.balsa.typed.generated.Shape.refused;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.balsa.testrules.TestSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** Each generated state comes back exactly, in its own build and in the next one, or is refused by name. */
@Tag("random")
@Tag("slow")
class GeneratedStatesTest {
    private static final int RANDOM_STATES = 12;
    private static final int RANDOM_UPGRADES = 5;
    private static final int RUNS_PER_PROGRAM = 3;

    /** A fault that Balsa can't see, or a wrong verdict, with what the properties must say of it. */
    private record PlantedFault(String finding, Shape shape) {}

    private static final List<PlantedFault> PLANTED_FAULTS = List.of(
            new PlantedFault(
                    "the restored state after a command differs",
                    exact(
                            "a counter that is lost",
                            """
                    transient long steps;
                    long total;
                    void step(Dice d) { total += ++steps; }
                    """)),
            new PlantedFault(
                    "the restored state fails the isValid()",
                    exact(
                            "a flag that is lost",
                            """
                    transient boolean hasRun;
                    void step(Dice d) { hasRun = true; }
                    boolean isValid() { return hasRun; }
                    """)),
            new PlantedFault(
                    "a member with the new build differs",
                    exact(
                            "a command with a new rule",
                            """
                    long total;
                    void step(Dice d) { total += [[1|2]]; }
                    """)),
            new PlantedFault(
                    "must work, but was refused",
                    exact(
                            "a needless refusal",
                            """
                    Random random;
                    void step(Dice d) {}
                    """)),
            new PlantedFault(
                    "names none of",
                    refused(
                            "a refusal without the name",
                            List.of("Part.other"),
                            """
                    Random random;
                    void step(Dice d) {}
                    """)),
            new PlantedFault(
                    "must be refused",
                    refused(
                            "a missing refusal",
                            List.of("Part.id"),
                            """
                    long id;
                    void step(Dice d) {}
                    """)));

    private record Program(Shape shape, List<Build> builds, long seed) {
        void check() {
            for (long run : new SplittableRandom(seed).longs(RUNS_PER_PROGRAM).toArray()) {
                if (shape.hasTwoBuilds()) {
                    new UpgradeProperties(shape, builds.getFirst(), builds.getLast(), run).check();
                } else {
                    new StateProperties(shape, builds.getFirst(), run).check();
                }
            }
        }
    }

    private final SplittableRandom random = new SplittableRandom(TestSeeds.seed());
    private final BuildCompiler compiler = new BuildCompiler();

    @TestFactory
    List<DynamicTest> eachStateIsExactOrRefusedByName() {
        List<DynamicTest> tests = new ArrayList<>();
        for (Shape shape : shapes()) {
            Program program = generate(shape);
            tests.add(dynamicTest(shape.name(), () -> checkAndExplain(program)));
        }
        for (PlantedFault fault : PLANTED_FAULTS) {
            Program program = generate(fault.shape());
            tests.add(dynamicTest("the test detects " + fault.shape().name(), () -> assertThatThrownBy(program::check)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining(fault.finding())));
        }
        compiler.compile();
        return tests;
    }

    private static List<Shape> shapes() {
        return Stream.of(
                        StateShapes.all().stream(),
                        BuildChanges.all().stream(),
                        IntStream.range(0, RANDOM_STATES).mapToObj(i -> exact("random fields " + i, "#FIELDS\n")),
                        IntStream.range(0, RANDOM_UPGRADES)
                                .mapToObj(i -> exact("random changes " + i, "#FIELDS\n[[|long added = 1;]]\n")))
                .flatMap(it -> it)
                .toList();
    }

    private Program generate(Shape shape) {
        List<String> sources = new ProgramGenerator(random.nextLong()).sourcesOf(shape);
        return new Program(shape, sources.stream().map(compiler::add).toList(), random.nextLong());
    }

    private static void checkAndExplain(Program program) {
        try {
            program.check();
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    "%s, with the seed %d: %s\n\n%s"
                            .formatted(
                                    program.shape().name(),
                                    TestSeeds.seed(),
                                    failure,
                                    program.builds().getLast().source()),
                    failure);
        }
    }
}
