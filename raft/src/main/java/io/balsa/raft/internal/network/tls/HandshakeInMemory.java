package io.balsa.raft.internal.network.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** Lets two engines of this process shake hands, without a connection. */
final class HandshakeInMemory {
    /** A handshake takes about ten steps. */
    private static final int MAX_STEPS = 100;

    private HandshakeInMemory() {}

    /** @throws SSLException if one of them refuses the other */
    static void between(SSLEngine client, SSLEngine server) throws SSLException {
        int room = 4 * client.getSession().getPacketBufferSize();
        ByteBuffer toServer = ByteBuffer.allocate(room);
        ByteBuffer toClient = ByteBuffer.allocate(room);
        client.beginHandshake();
        server.beginHandshake();
        for (int i = 0; i < MAX_STEPS && (isShaking(client) || isShaking(server)); i++) {
            step(client, toServer, toClient);
            step(server, toClient, toServer);
        }
    }

    private static boolean isShaking(SSLEngine engine) {
        return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
    }

    private static void step(SSLEngine engine, ByteBuffer out, ByteBuffer in) throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            case NEED_UNWRAP, NEED_UNWRAP_AGAIN -> {
                in.flip();
                engine.unwrap(in, ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
                in.compact();
            }
            default -> {
                // Tasks follow below, or this side has finished.
            }
        }
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
    }
}
