package io.balsa.simulation.history;

/** What is known about the length of a part that can't be explained. */
public enum Shortness {
    /** No smaller selection of the operations, up to the first answer that can't be explained, lacks an explanation. */
    SHORTEST,
    /** If any one of its operations is left out, the rest can be explained. */
    IRREDUCIBLE,
    /** It was too much work to decide whether some of its operations are needed. */
    TOO_HARD,
    /** The time was over before all of its operations were tried. */
    NO_TIME;

    /** Whether all of its operations are needed. */
    public boolean isIrreducible() {
        return this == SHORTEST || this == IRREDUCIBLE;
    }
}
