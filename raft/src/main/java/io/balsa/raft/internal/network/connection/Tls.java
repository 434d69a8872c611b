package io.balsa.raft.internal.network.connection;

import io.balsa.raft.internal.network.tls.PeerCertificate;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.port.NettyVersions;
import io.balsa.raft.port.CertificateLife;
import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/**
 * Puts TLS before the other handlers of a connection, or leaves it out. Thread-safe.
 *
 * <p>Nodes and clients open it before {@link NetworkLibraries} has checked the version of Netty, so its static
 * initializers must not call Netty.
 */
public final class Tls {
    /** For connections in plain text. */
    public static final Tls NONE = inPlainText(InetAddress::isLoopbackAddress);

    private static final NettyTrial TRIAL = new NettyTrial();

    private final Optional<TlsContext> context;
    private final Predicate<InetAddress> isOnThisMachine;
    private final Admission admission;

    /** Set once, by the owner of the connections to the peers. */
    private volatile Supplier<Set<String>> memberNames = Set::of;

    /**
     * Whom the ports of a node admit.
     *
     * @param insecure empty unless the node is declared insecure
     * @param anonymousNeedUser whether a client without a certificate must log in as a user
     * @param clientsAmongNodes whether the port for nodes also serves clients with other certificates than a node's
     * @param nodeNames certificates with one of these names count as those of nodes, beside those of the members
     */
    public record Admission(
            Optional<InsecureMode> insecure,
            boolean anonymousNeedUser,
            boolean clientsAmongNodes,
            Set<String> nodeNames) {
        static final Admission DEFAULT = new Admission(Optional.empty(), false, false, Set.of());
    }

    private Tls(Optional<TlsContext> context, Predicate<InetAddress> isOnThisMachine, Admission admission) {
        this.context = context;
        this.isOnThisMachine = isOnThisMachine;
        this.admission = admission;
    }

    /**
     * For connections in plain text.
     *
     * @param isOnThisMachine whether a connection to this address certainly does not leave the machine
     */
    static Tls inPlainText(Predicate<InetAddress> isOnThisMachine) {
        return new Tls(Optional.empty(), isOnThisMachine, Admission.DEFAULT);
    }

    /**
     * Reads the files of the options.
     *
     * @param options empty for connections in plain text
     * @throws io.balsa.raft.tls.TlsFileException if a file can't be used
     */
    public static Tls open(Optional<TlsOptions> options) {
        return options.map(files -> of(TlsContext.open(files), Admission.DEFAULT))
                .orElse(NONE);
    }

    private static Tls of(TlsContext context, Admission admission) {
        // Old versions of Netty lack this class, which explains a failed handshake.
        NettyVersions.require("Balsa", () -> SslClosedEngineException.class);
        // The handler rejects the echo of its own hello, but by then it has written, read and failed.
        TRIAL.run(() -> handler(context.dialing("localhost")));
        return new Tls(Optional.of(context), InetAddress::isLoopbackAddress, admission);
    }

    /**
     * For a node. Warns if other nodes will refuse its certificate.
     *
     * @param host the address by which other nodes reach this one
     */
    public static Tls ofNode(TlsContext context, String host, Admission admission) {
        Tls tls = of(context, admission);
        context.checkOwn(host);
        // Loads the classes of the handler too, before the thread of the connections needs them.
        handler(context.accepting(true));
        return tls;
    }

    /** What has accepted a connection by TLS; empty if it is in plain text. */
    public static Optional<Tls> of(Channel accepted) {
        return Optional.ofNullable(accepted.attr(TlsDetector.ACCEPTED_BY).get());
    }

    /**
     * Sets the source of the names that make a certificate a member's.
     *
     * @param names returns the IDs and hosts of the members that this node knows of; must not block
     */
    public void knowMembersBy(Supplier<Set<String>> names) {
        if (checksNames()) {
            memberNames = names;
        }
    }

    /**
     * Whether nodes are told from clients by their names. With a cluster key, only nodes have certificates for servers.
     */
    public boolean checksNames() {
        return context.filter(tls -> !tls.options().isClusterKey()).isPresent();
    }

    /** Whether the holder of a certificate may act as a node. */
    public boolean isOfNode(PeerCertificate certificate) {
        return certificate.isOfNode(admission.nodeNames()) || certificate.isOfNode(memberNames.get());
    }

    /** Whether the other side of a connection at the port for nodes may act as a node. In plain text, each one may. */
    public boolean mayBeNode(Channel channel) {
        return of(channel).isEmpty()
                || HandshakeAcceptor.certificateOf(channel)
                        .filter(this::isOfNode)
                        .isPresent();
    }

    /** Whether the port for nodes serves the other side of a connection as a client, although it is no node. */
    public boolean admitsAmongNodes(Channel channel) {
        return admission.clientsAmongNodes()
                && (HandshakeAcceptor.certificateOf(channel).isPresent()
                        || !context.orElseThrow().options().clientsNeedCertificate());
    }

    /** Whether a client without a certificate must log in as a user, even while the cluster has none. */
    public boolean anonymousNeedUser() {
        return admission.anonymousNeedUser();
    }

    /**
     * The session of a connection at any port of this node; empty in plaintext. A node without TLS loads none of its
     * classes.
     */
    Optional<SSLSession> sessionOf(Channel channel) {
        SslHandler handler = context.isEmpty() ? null : channel.pipeline().get(SslHandler.class);
        return handler == null ? Optional.empty() : Optional.of(handler.engine().getSession());
    }

    boolean acceptsPlainText() {
        return admission.insecure().filter(mode -> mode != InsecureMode.OPEN).isPresent();
    }

    private Optional<TlsContext> forDialing() {
        return context.filter(any -> !defersDialingTls());
    }

    /** Whether this node has the files for TLS, but still dials in plaintext. */
    boolean defersDialingTls() {
        return admission.insecure().equals(Optional.of(InsecureMode.ACCEPT_TLS));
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
        return forDialing().isPresent() || isOnThisMachine.test(server);
    }

    /**
     * Begins TLS on a connection that this process opens.
     *
     * @param host the certificate of the server must be for this host name or address
     */
    void addToDialer(ChannelPipeline pipeline, String host) {
        forDialing().ifPresent(tls -> {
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
        boolean onlyNodes = port.onlyNodes() && !admission.clientsAmongNodes();
        context.ifPresent(tls ->
                pipeline.addLast(new TlsDetector(this, onlyNodes, port.wayOut(tls.options()), handshake, tlsWork)));
    }

    static SslHandler handler(SSLEngine engine) {
        return TlsBoundedHandler.of(engine, ImmediateExecutor.INSTANCE);
    }
}
