package io.balsa.statemachine.session;

import io.balsa.raft.client.CallTracing;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.port.Credentials;
import io.balsa.raft.tls.TlsOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * The options of a session. Immutable.
 *
 * @param ttl the time to live: the session expires if the cluster gets no command from it for this time
 * @param requestTimeout how long a call may be without progress; see {@link Builder#requestTimeout}
 * @param clientName the name of this client, which the cluster shows to operators
 * @param clusterId the id of the cluster; the session refuses other clusters. Empty accepts any cluster
 * @param keepAlive whether the session sends a keep-alive after a third of its time to live without a command
 * @param openTimeout how long to wait until the session is open; empty for the default, see {@link Builder#openTimeout}
 * @param opensInBackground whether the session is returned before it is open, see {@link Builder#openInBackground}
 * @param tls of the connections to the cluster; empty for plain text
 * @param credentials prove the user of this client; empty for a client without a name and a password
 * @param tracing decides which requests are traced, see {@link Builder#tracing}
 */
public record SessionOptions(
        Duration ttl,
        Duration requestTimeout,
        String clientName,
        String clusterId,
        boolean keepAlive,
        Optional<Duration> openTimeout,
        boolean opensInBackground,
        Optional<TlsOptions> tls,
        Optional<Credentials> credentials,
        CallTracing tracing) {
    private static final SessionOptions DEFAULTS = new SessionOptions(
            Duration.ofSeconds(15),
            Duration.ofSeconds(5),
            ProcessName.get(),
            "",
            true,
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            CallTracing.NONE);

    public SessionOptions {
        if (Durations.toMillis(ttl) <= 0) {
            throw new IllegalArgumentException("the session's ttl must be at least 1 ms, not " + ttl);
        }
        if (Durations.toMillis(requestTimeout) <= 0) {
            throw new IllegalArgumentException("the request timeout must be at least 1 ms, not " + requestTimeout);
        }
        openTimeout.ifPresent(timeout -> {
            if (Durations.toMillis(timeout) <= 0) {
                throw new IllegalArgumentException("the open timeout must be at least 1 ms, not " + timeout);
            }
        });
        Objects.requireNonNull(clientName, "clientName");
        Objects.requireNonNull(clusterId, "clusterId");
        Objects.requireNonNull(tls, "tls");
        Objects.requireNonNull(credentials, "credentials");
        Objects.requireNonNull(tracing, "tracing");
        UnicodeText.require("the client's name", clientName);
        UnicodeText.require("the cluster's id", clusterId);
    }

    /** The same options with another timeout for opening; see {@link Builder#openTimeout}. */
    public SessionOptions withOpenTimeout(Duration timeout) {
        return new SessionOptions(
                ttl,
                requestTimeout,
                clientName,
                clusterId,
                keepAlive,
                Optional.of(timeout),
                opensInBackground,
                tls,
                credentials,
                tracing);
    }

    /** The same options with another name of the client; see {@link Builder#clientName}. */
    public SessionOptions withClientName(String newClientName) {
        return new SessionOptions(
                ttl,
                requestTimeout,
                newClientName,
                clusterId,
                keepAlive,
                openTimeout,
                opensInBackground,
                tls,
                credentials,
                tracing);
    }

    /** The default options: a time to live of 15 s, a request timeout of 5 s, any cluster, and keep-alives. */
    public static SessionOptions defaults() {
        return DEFAULTS;
    }

    /** Begins with the default options. */
    public static Builder builder() {
        return new Builder();
    }

    /** Builds options. */
    public static final class Builder {
        private Duration ttl = DEFAULTS.ttl;
        private Optional<Duration> requestTimeout = Optional.empty();
        private Optional<Duration> openTimeout = Optional.empty();
        private String clientName = DEFAULTS.clientName;
        private String clusterId = DEFAULTS.clusterId;
        private boolean keepAlive = DEFAULTS.keepAlive;
        private boolean opensInBackground = DEFAULTS.opensInBackground;
        private Optional<TlsOptions> tls = Optional.empty();
        private Optional<Credentials> credentials = Optional.empty();
        private CallTracing tracing = DEFAULTS.tracing;

        private Builder() {}

        /** The time to live. The session expires if the cluster gets no command from it for this time. The default is 15 s. */
        public Builder ttl(Duration newTtl) {
            this.ttl = newTtl;
            return this;
        }

        /**
         * How long a call may be without progress. Its time restarts whenever the cluster completes a call of the same session that it waits behind,
         * and pauses, for up to 2 minutes, while a slow link is moving data. Retries are no progress. The default is 5 s.
         */
        public Builder requestTimeout(Duration newRequestTimeout) {
            this.requestTimeout = Optional.of(newRequestTimeout);
            return this;
        }

        /**
         * How long to wait until the session is open, for example while servers start. The default is the request timeout.
         * The first session of an embedded node waits for 10 minutes, since other nodes may start minutes later, unless this
         * or the request timeout is set.
         */
        public Builder openTimeout(Duration newOpenTimeout) {
            this.openTimeout = Optional.of(newOpenTimeout);
            return this;
        }

        /**
         * Whether the session is returned at once, before the cluster answers. The default is false. The session then begins
         * like one after an outage. Its state is {@link SessionState#LOST}, and becomes {@link SessionState#CONNECTED} when
         * the cluster answers. Requests wait for that, up to their timeout. The open timeout is not used.
         */
        public Builder openInBackground(boolean newOpensInBackground) {
            this.opensInBackground = newOpensInBackground;
            return this;
        }

        /** The name of this client, which the cluster shows to operators. The default has the process, its user and its host. */
        public Builder clientName(String newClientName) {
            this.clientName = newClientName;
            return this;
        }

        /** The id of the cluster; the session refuses other clusters. The default accepts any cluster. */
        public Builder clusterId(String newClusterId) {
            this.clusterId = newClusterId;
            return this;
        }

        /** Whether the session sends keep-alives. The default is true. */
        public Builder keepAlive(boolean newKeepAlive) {
            this.keepAlive = newKeepAlive;
            return this;
        }

        /**
         * Encrypts the connections by TLS, and checks that the certificate of each server is for its host. The cluster must use TLS. The
         * default is plain text. A session of an embedded node uses the options of the node instead. Opening a session fails with a
         * {@link io.balsa.raft.tls.TlsFileException} if a file can't be used.
         */
        public Builder tls(TlsOptions options) {
            this.tls = Optional.of(options);
            return this;
        }

        /**
         * Proves which user this client is: {@code Credentials.password("shop", password)}, or {@code Credentials.token(token)}. The
         * default is a client without a name. While a server refuses them, requests fail at once with an {@link
         * io.balsa.raft.client.AccessDeniedException}. Without {@linkplain #tls TLS}, they are sent only to servers at a loopback address.
         * A session of an embedded node does not use them, since it is part of the cluster.
         */
        public Builder credentials(Credentials newCredentials) {
            this.credentials = Optional.of(newCredentials);
            return this;
        }

        /**
         * Traces the requests that the application sends within a span of its own. The default traces none. For OpenTelemetry, use
         * {@link io.balsa.statemachine.tracing.SessionTracing}.
         */
        public Builder tracing(CallTracing newTracing) {
            this.tracing = newTracing;
            return this;
        }

        /** Makes the options. */
        public SessionOptions build() {
            return new SessionOptions(
                    ttl,
                    requestTimeout.orElse(DEFAULTS.requestTimeout),
                    clientName,
                    clusterId,
                    keepAlive,
                    openTimeout.or(() -> requestTimeout),
                    opensInBackground,
                    tls,
                    credentials,
                    tracing);
        }
    }
}
