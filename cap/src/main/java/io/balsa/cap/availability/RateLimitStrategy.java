package io.balsa.cap.availability;

/** How requests are spread over time. All strategies let the same number through in the long run. */
public enum RateLimitStrategy {
    /** Up to the burst size at once, then as many as the rate allows. Unused requests are saved, up to the burst size. */
    TOKEN_BUCKET,
    /** In any second no more than the rate, and in a tenth of a second no more than the burst size. */
    SLIDING_WINDOW,
    /** One after the other, in equal intervals. As many as the burst size wait for their turn. */
    LEAKY_BUCKET
}
