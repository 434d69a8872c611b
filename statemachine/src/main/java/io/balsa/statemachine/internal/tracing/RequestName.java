package io.balsa.statemachine.internal.tracing;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.internal.access.Demands;

/**
 * What a request is about, without its values.
 *
 * @param operation in the words of the command line, such as {@code kv put}
 * @param subject such as the key; may be empty. A long one is truncated
 */
public record RequestName(String operation, String subject) {
    /** Thousands of spans may wait for the collector, and a name is traced before it is validated. */
    static final int MAX_SUBJECT_LENGTH = 256;

    public RequestName {
        if (subject.length() > MAX_SUBJECT_LENGTH) {
            boolean splitsPair = Character.isHighSurrogate(subject.charAt(MAX_SUBJECT_LENGTH - 1));
            subject = subject.substring(0, MAX_SUBJECT_LENGTH - (splitsPair ? 1 : 0)) + "…";
        }
    }

    public static RequestName of(ClientRequest request) {
        Demand demand = Demands.of(request);
        return new RequestName(demand.operation(), demand.name());
    }

    public String spanName() {
        return "balsa " + operation;
    }
}
