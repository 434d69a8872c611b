package shop;

import io.balsa.lock.DistributedLock;
import io.micronaut.context.ApplicationContext;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.runtime.Micronaut;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import jakarta.annotation.PreDestroy;

/** Locks in a request, and during the shutdown. */
@Controller
public class Shop {
    private final DistributedLock locks;

    Shop(DistributedLock locks) {
        this.locks = locks;
    }

    public static void main(String[] arguments) throws Exception {
        Nodes.arguments = arguments;
        System.setProperty("micronaut.server.host", "127.0.0.1");
        System.setProperty("micronaut.server.port", arguments[2]);
        try (ApplicationContext context = Micronaut.run(Shop.class)) {
            Nodes.request();
        }
    }

    @Get
    @ExecuteOn(TaskExecutors.BLOCKING)
    String order() {
        return Nodes.lock(locks, "request");
    }

    @PreDestroy
    void close() {
        System.out.println(Nodes.lock(locks, "destroy"));
    }
}
