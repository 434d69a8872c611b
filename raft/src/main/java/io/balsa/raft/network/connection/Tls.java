package io.balsa.raft.network.connection;

import io.balsa.raft.port.CertificateLife;
import io.balsa.raft.port.NettyVersions;
import io.balsa.raft.tls.PeerCertificate;
import io.balsa.raft.tls.TlsContext;
import io.balsa.raft.tls.TlsOptions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;

/** Puts TLS before the other handlers of a connection, or leaves it out. Thread-safe. */
public final class Tls {
    /** For connections in plain text. */
    public static final Tls NONE = inPlainText(InetAddress::isLoopbackAddress);

    private static final NettyTrial TRIAL = new NettyTrial();

    private final Optional<TlsContext> context;
    private final Predicate<InetAddress> isOnThisMachine;

    private final boolean admitsClientsAmongNodes;

    private Tls(Optional<TlsContext> context, Predicate<InetAddress> isOnThisMachine) {
        this(context, isOnThisMachine, false);
    }

    private Tls(Optional<TlsContext> context, Predicate<InetAddress> isOnThisMachine, boolean admitsClientsAmongNodes) {
        this.admitsClientsAmongNodes = admitsClientsAmongNodes;
        this.context = context;
        this.isOnThisMachine = isOnThisMachine;
    }

    /**
     * For connections in plain text.
     *
     * @param isOnThisMachine whether a connection to this address certainly does not leave the machine
     */
    static Tls inPlainText(Predicate<InetAddress> isOnThisMachine) {
        return new Tls(Optional.empty(), isOnThisMachine);
    }

    /**
     * Reads the files of the options.
     *
     * @param options empty for connections in plain text
     * @throws io.balsa.raft.tls.TlsFileException if a file can't be used
     * @throws IllegalStateException if the library of Netty for TLS is missing
     */
    public static Tls open(Optional<TlsOptions> options) {
        if (options.isEmpty()) {
            return NONE;
        }
        requireHandler();
        // Old versions of that jar lack this class, which explains a failed handshake.
        NettyVersions.require("Balsa", () -> SslClosedEngineException.class);
        TlsContext context = TlsContext.open(options.get());
        // The handler rejects the echo of its own hello, but by then it has written, read and failed.
        TRIAL.run(() -> handler(context.dialing("localhost")));
        return new Tls(Optional.of(context), InetAddress::isLoopbackAddress);
    }

    private static void requireHandler() {
        try {
            Class.forName(SslHandler.class.getName(), false, Tls.class.getClassLoader());
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "TLS needs the library io.netty:netty-handler, which Balsa does not bring; an application with a module-info.java must require io.netty.handler",
                    e);
        }
    }

    /**
     * Reads the files of a node, and warns if other nodes will refuse its certificate.
     *
     * @param options empty for connections in plain text
     * @param host the address by which other nodes reach this one
     * @throws io.balsa.raft.tls.TlsFileException if a file can't be used
     */
    public static Tls openForNode(Optional<TlsOptions> options, String host) {
        Tls tls = open(options);
        tls.context.ifPresent(present -> {
            present.checkOwn(host);
            // Loads the classes of the handler too, before the thread of the connections needs them.
            handler(present.accepting(true));
        });
        return tls;
    }

    /** The same for a port for nodes that also completes the TLS handshake of clients. They then count as no members. */
    public Tls admittingClients() {
        return new Tls(context, isOnThisMachine, true);
    }

    /** Whether the other side of a connection at the port for nodes may act as a node. */
    public boolean mayBeNode(Channel channel) {
        PeerCertificate certificate =
                channel.attr(HandshakeAcceptor.CERTIFICATE).get();
        return !admitsClientsAmongNodes || context.isEmpty() || (certificate != null && certificate.mayBeOfNode());
    }

    /** The files of TLS; empty for connections in plain text. */
    public Optional<TlsContext> context() {
        return context;
    }

    /** The rest of the life of this node's certificate; empty without one. May read its files. */
    public Optional<CertificateLife> certificateLife() {
        return context().flatMap(own -> own.ownCertificateRemains()
                .map(rest -> new CertificateLife(rest.isNegative() ? Duration.ZERO : rest, own.endsSoon())));
    }

    /** Whether other machines can't read what is sent to this address. */
    public boolean isSecretTo(InetAddress server) {
        return context.isPresent() || isOnThisMachine.test(server);
    }

    /**
     * Begins TLS on a connection that this process opens.
     *
     * @param host the certificate of the server must be for this host name or address
     */
    void addToDialer(ChannelPipeline pipeline, String host) {
        context.ifPresent(tls -> {
            SslHandler handler = handler(tls.dialing(PinnedHost.nameOf(host)));
            pipeline.addLast(handler).addLast(new TlsDialer(tls, handler));
        });
    }

    /**
     * Demands TLS on a connection that this process accepts.
     *
     * @param handshake answers a connection without TLS
     * @param tlsWork computes the keys and checks the certificates
     */
    void addToListener(ChannelPipeline pipeline, TlsPort port, HandshakeAcceptor handshake, Executor tlsWork) {
        context.ifPresent(tls -> pipeline.addLast(
                new TlsDetector(tls, port.onlyNodes() && !admitsClientsAmongNodes, port.wayOut(), handshake, tlsWork)));
    }

    static SslHandler handler(SSLEngine engine) {
        return TlsBoundedHandler.of(engine, ImmediateExecutor.INSTANCE);
    }
}
