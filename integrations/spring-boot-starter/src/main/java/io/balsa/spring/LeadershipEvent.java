package io.balsa.spring;

/** This instance of the application became leader of an election, or is its leader no more. */
public sealed interface LeadershipEvent permits LeadershipGainedEvent, LeadershipLostEvent {
    /** The name of the election. */
    String election();
}
