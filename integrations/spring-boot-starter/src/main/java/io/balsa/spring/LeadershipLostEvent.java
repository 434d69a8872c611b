package io.balsa.spring;

/**
 * This instance of the application does not lead any more, and its methods with {@link LeaderOnly} have ended. After a resignation, as at
 * the end of the application, the next leader begins when all listeners have returned.
 *
 * @param election the name of the election
 */
public record LeadershipLostEvent(String election) implements LeadershipEvent {}
