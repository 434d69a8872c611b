package io.balsa.cap.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulations find these bugs, which are planted in the sources of this module. */
@Tag("slow")
@Tag("full")
class PlantedMapBugsTest {
    private static final long MOST_SEEDS = 150;

    static List<MapBug> bugs() throws IOException {
        return MapBug.all();
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(MapBug bug) throws Exception {
        Method violation = new PlantedClasses(bug).loadClass(bug.simulation()).getMethod("violation", long.class);
        if (violation(violation, bug.seed()).isPresent()) {
            return;
        }
        // A change of the code or of the simulation has moved it.
        for (long seed = 1; seed <= MOST_SEEDS; seed++) {
            Optional<?> found = violation(violation, seed);
            if (found.isPresent()) {
                System.out.println("seed " + seed + " finds: " + bug + " " + found.get());
                return;
            }
        }
        assertThat(MOST_SEEDS).as("seeds that do not find: %s", bug).isZero();
    }

    /** An exception of the code under test is a finding, too. */
    private static Optional<?> violation(Method method, long seed) throws IllegalAccessException {
        try {
            return seed == 0 ? Optional.empty() : (Optional<?>) method.invoke(null, seed);
        } catch (InvocationTargetException e) {
            return Optional.of("seed " + seed + ": " + e.getCause());
        }
    }
}
