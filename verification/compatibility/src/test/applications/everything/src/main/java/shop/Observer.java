package shop;

import io.balsa.spring.LeadershipGainedEvent;
import java.util.concurrent.CompletableFuture;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Follows the instances as Spring Boot Admin does. */
@Component
public class Observer {
    final CompletableFuture<Void> elected = new CompletableFuture<>();
    final CompletableFuture<Void> secondInstance = new CompletableFuture<>();
    private final DiscoveryClient discovery;

    Observer(DiscoveryClient discovery) {
        this.discovery = discovery;
    }

    @EventListener(LeadershipGainedEvent.class)
    public void onElected() {
        elected.complete(null);
    }

    @EventListener(HeartbeatEvent.class)
    public void onHeartbeat() {
        if (discovery.getInstances("shop").size() == 2) {
            secondInstance.complete(null);
        }
    }
}
