package io.balsa.discovery.balance;

import io.balsa.raft.client.NotAppliedException;

/**
 * The circuit breaker of a {@link ServiceClient}. Each call that has begun ends with exactly one of the three results.
 * Thread-safe.
 */
interface CallBreaker {
    /**
     * Begins a call.
     *
     * @return its start time, on the breaker's own clock
     * @throws NotAppliedException if the breaker rejects it
     */
    long begin();

    /**
     * Chooses the instance for the first attempt of a call.
     *
     * @throws NotAppliedException also if the breaker rejects the call
     */
    Call chooseFirst(CallRequest request);

    /** An instance has responded, if only with an error of the application. */
    void succeeded(long begun, Call last);

    /** The last attempt has failed because of its instance. */
    void failed(long begun, Throwable failure);

    /** The call has ended, and says nothing about the service. */
    void released();
}
