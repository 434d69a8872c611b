package io.balsa.typed.generated;

import io.balsa.typed.Command;
import java.util.List;

/** What the test can do with a generated state. Such a state holds objects of the generated class {@code Part}. */
public interface GeneratedState {
    /** Changes the state. Equal dice give equal changes, in each build of a program. */
    void step(Dice dice);

    /** Whether all parts meet the conditions of their shape that a comparison of two states does not show. */
    boolean isValid();

    /** One of the parts. A step must have run. */
    Object part();

    /** A command that adds {@link #part} to {@link #received}, and returns it. */
    Object send();

    List<?> received();

    /** A step as a command. */
    record Step(long seed) implements Command<GeneratedState, Void> {
        @Override
        public Void apply(GeneratedState state) {
            state.step(new Dice(seed));
            return null;
        }
    }
}
