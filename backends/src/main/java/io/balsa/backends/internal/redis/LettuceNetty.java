package io.balsa.backends.internal.redis;

import io.balsa.raft.internal.port.NettyVersions;
import io.lettuce.core.LettuceVersion;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.EventLoopGroupProvider;
import io.lettuce.core.resource.Transports;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Checks that Lettuce can connect with the Netty that the application has. Otherwise each connection would fail, as if there were no
 * server.
 */
public final class LettuceNetty {
    private LettuceNetty() {}

    /**
     * Lets Lettuce make one of its threads.
     *
     * @param closeClient runs if it can't
     * @throws IllegalStateException with the versions of both
     */
    public static void check(ClientResources resources, Runnable closeClient) {
        EventLoopGroupProvider threads = resources.eventLoopGroupProvider();
        // The version stands in Lettuce's jar, and a module or a jar that contains other jars has none.
        String version = Objects.toString(LettuceVersion.getVersion(), "of unknown version");
        try {
            NettyVersions.require(
                    "Lettuce " + version.replaceFirst("/.*", ""),
                    () -> threads.release(threads.allocate(Transports.eventLoopGroupClass()), 0, 0, TimeUnit.SECONDS));
        } catch (IllegalStateException e) {
            closeClient.run();
            throw e;
        }
    }
}
