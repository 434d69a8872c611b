package io.balsa.backends.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.lettuce.core.RedisClient;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.EventLoopGroupProvider;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("case-110")
class LettuceNettyTest {
    @Test
    void aNettyThatLettuceCanNotUseIsNamedInsteadOfTheServer() {
        EventLoopGroupProvider ofOlderNetty = (EventLoopGroupProvider) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {EventLoopGroupProvider.class},
                (proxy, method, arguments) -> {
                    throw new NoClassDefFoundError("io/netty/channel/MultiThreadIoEventLoopGroup");
                });
        ClientResources resources =
                ClientResources.builder().eventLoopGroupProvider(ofOlderNetty).build();
        try (RedisClient client = RedisClient.create(resources)) {
            AtomicBoolean isClosed = new AtomicBoolean();
            assertThatIllegalStateException()
                    .isThrownBy(() -> LettuceNetty.check(client.getResources(), () -> isClosed.set(true)))
                    .withMessageMatching(
                            "Lettuce 7\\.\\S+ does not work with Netty 4\\.\\S+ .*MultiThreadIoEventLoopGroup.*");
            assertThat(isClosed).as("Balsa's own client").isTrue();
        } finally {
            resources.shutdown().awaitUninterruptibly();
        }
    }
}
