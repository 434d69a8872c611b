package io.balsa.simulation.state;

/** A call has broken a rule that only the simulation checks. A real member would go on. */
final class BrokenContract extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String outcome;

    /**
     * @param rule says what is wrong
     * @param outcome what the call gave
     */
    BrokenContract(String rule, String outcome) {
        super(rule);
        this.outcome = outcome;
    }

    String outcome() {
        return outcome;
    }
}
