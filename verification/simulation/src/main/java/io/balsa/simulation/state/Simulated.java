package io.balsa.simulation.state;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A JUnit test with a {@link StateSimulation}. It gets the {@link Seeds} as its parameter.
 *
 * <pre>{@code
 * @Simulated(seeds = 500)
 * void pricesSurviveEverything(Seeds seeds) {
 *     StateSimulation.of(Prices::new)
 *             .command("set a price", random -> ("tea=" + random.nextInt(9)).getBytes(UTF_8))
 *             .run(seeds);
 * }
 * }</pre>
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Test
@ExtendWith(SeedsParameter.class)
public @interface Simulated {
    /** How many seeds run. */
    long seeds() default 100;

    /** The only seed that runs, to repeat a failure; 0 for all. */
    long seed() default 0;
}
