package io.balsa.discovery.balance;

import io.balsa.statemachine.session.ServiceInstance;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Classifies the exceptions of failed calls. Knows those of the JDK, Spring's HTTP clients, Apache HttpClient, OkHttp, Feign, Jetty and Jakarta REST.
 * It does not search the causes of other exceptions, such as a {@code SQLException}: they may come from a step after the request.
 */
public final class CallFailures {
    // Classes are compared by name, because the libraries and the module java.net.http are optional.
    private static final Set<String> CLIENT_WRAPPERS = Set.of(
            "org.springframework.web.client.ResourceAccessException",
            "org.springframework.web.client.RestClientException",
            "org.springframework.web.reactive.function.client.WebClientRequestException",
            "org.springframework.web.reactive.function.client.WebClientResponseException",
            "reactor.core.Exceptions$ReactiveException",
            "feign.RetryableException",
            "feign.FeignException");

    private static final Set<String> JAKARTA_WRAPPERS =
            Set.of("jakarta.ws.rs.ProcessingException", "javax.ws.rs.ProcessingException");

    private static final Set<String> CONNECT_TIMEOUTS = Set.of(
            "java.net.http.HttpConnectTimeoutException",
            "org.apache.http.conn.ConnectTimeoutException",
            "org.apache.hc.client5.http.ConnectTimeoutException");

    /**
     * The JDK's sockets and Jetty throw the same class for a timeout of a read. These are prefixes, because the JDK
     * appends the address under {@code jdk.includeInExceptions=hostInfo}.
     */
    private static final Set<String> CONNECT_TIMEOUT_MESSAGES = Set.of("Connect timed out", "Connect Timeout");

    private CallFailures() {}

    /**
     * Whether the request certainly never reached an instance, so that another attempt can't repeat its effect: the connection
     * was refused or could not be made, or the host is unknown. After a timeout or a broken connection, that is unknown.
     *
     * <p>A client that follows a redirect or retries by itself, as Feign's default {@code Retryer} does, may report only its last connection.
     * Turn that off for requests that must not be carried out twice. This method does not know the instance; the default rule of
     * {@link ServiceClient} also compares the address.
     */
    public static boolean isNotSent(Throwable failure) {
        Throwable cause = transportCause(failure);
        return isConnectFailure(cause)
                && !isReconnect(cause)
                && !isThrownIn(cause, "sun.net.www.protocol.http.HttpURLConnection.followRedirect");
    }

    /** The innermost address that a failure names, since a wrapper has the URL from before a redirect. */
    static Optional<FailedAddress> addressOf(Throwable failure) {
        Throwable outer = unwrap(failure);
        Optional<FailedAddress> inner =
                outer.getCause() != null && isClientWrapper(outer) ? addressOf(outer.getCause()) : Optional.empty();
        return inner.or(() -> FailedAddress.in(outer));
    }

    /** Like {@link #isNotSent}, unless the failure names another address: the instance may have responded before that connection failed. */
    static boolean isNotSentTo(ServiceInstance instance, Throwable failure) {
        // Released versions never retried Jakarta REST, so its callers may rely on that for a second request.
        boolean needsAddress =
                JAKARTA_WRAPPERS.contains(unwrap(failure).getClass().getName());
        return isNotSent(failure)
                && addressOf(failure)
                        .map(address -> address.belongsTo(instance))
                        .orElse(!needsAddress);
    }

    private static boolean isConnectFailure(Throwable cause) {
        return cause instanceof ConnectException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException
                || cause instanceof UnresolvedAddressException
                || CONNECT_TIMEOUTS.contains(cause.getClass().getName())
                || (cause instanceof SocketTimeoutException
                        && CONNECT_TIMEOUT_MESSAGES.stream().anyMatch(String.valueOf(cause.getMessage())::startsWith));
    }

    /** If an instance dies after it has read a request, HttpURLConnection and OkHttp connect again, and throw the failure of that. */
    private static boolean isReconnect(Throwable failure) {
        return isThrownIn(failure, "sun.net.www.http.HttpClient.parseHTTP")
                || Stream.of(failure.getSuppressed())
                        .anyMatch(earlier -> earlier instanceof IOException
                                && !isConnectFailure(earlier)
                                && isThrownIn(earlier, "okhttp3."));
    }

    private static boolean isThrownIn(Throwable failure, String methodPrefix) {
        // HttpURLConnection rethrows a failure as the cause of a copy.
        return Stream.concat(Stream.of(failure), Stream.ofNullable(failure.getCause()))
                .flatMap(each -> Stream.of(each.getStackTrace()))
                .anyMatch(frame -> (frame.getClassName() + "." + frame.getMethodName()).startsWith(methodPrefix));
    }

    /**
     * Whether the call failed because of the instance: it can't be reached, its answer did not come in time, or the connection
     * broke. It may have carried out the request. So try another instance only if the request may be carried out twice.
     */
    public static boolean isOfInstance(Throwable failure) {
        Throwable cause = transportCause(failure);
        if (isInterruption(cause) || cause instanceof FileNotFoundException || cause instanceof FileSystemException) {
            return false;
        }
        return cause instanceof IOException
                || cause instanceof TimeoutException
                || cause.getClass().getName().startsWith("io.netty.handler.timeout.")
                || cause instanceof UnresolvedAddressException;
    }

    /** Whether the caller cancelled the call, which says nothing about the instance. */
    static boolean isInterruption(Throwable failure) {
        Throwable cause = transportCause(failure);
        return cause instanceof InterruptedException
                || (cause instanceof IOException && cause.getCause() instanceof InterruptedException)
                || cause instanceof CancellationException
                || cause instanceof ClosedByInterruptException
                // Some clients also throw this exception for timeouts.
                || (cause instanceof InterruptedIOException
                        && Thread.currentThread().isInterrupted());
    }

    /** Like {@link #unwrap}, and without the wrappers of HTTP clients, which callers and their rules still get. */
    private static Throwable transportCause(Throwable failure) {
        Throwable cause = unwrap(failure);
        while (cause.getCause() != null && isClientWrapper(cause)) {
            cause = unwrap(cause.getCause());
        }
        return cause;
    }

    private static boolean isClientWrapper(Throwable failure) {
        Throwable cause = failure.getCause();
        if (cause.getClass().getName().startsWith("com.fasterxml.jackson.")) {
            // An IOException, although the instance has responded.
            return false;
        }
        return CLIENT_WRAPPERS.contains(failure.getClass().getName())
                || JAKARTA_WRAPPERS.contains(failure.getClass().getName())
                // Mono.block(timeout)
                || (cause instanceof TimeoutException
                        && isThrownIn(failure, "reactor.core.publisher.BlockingSingleSubscriber."));
    }

    /** The failure without the wrappers that futures and streams put around it. */
    static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException
                        || cause instanceof ExecutionException
                        || cause instanceof UncheckedIOException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
