package shop;

import io.balsa.lock.DistributedLock;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.Startup;
import io.quarkus.runtime.annotations.QuarkusMain;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;

/** Locks in a request, and in both ways that the manual allows during the shutdown. */
@QuarkusMain
public class Shop {
    public static void main(String... arguments) {
        Nodes.arguments = arguments;
        System.setProperty("quarkus.http.host", "127.0.0.1");
        System.setProperty("quarkus.http.port", arguments[2]);
        Quarkus.run(Customer.class);
    }

    public static class Customer implements QuarkusApplication {
        @Override
        public int run(String... arguments) throws Exception {
            Nodes.request();
            return 0;
        }
    }

    @Path("/")
    public static class Orders {
        @Inject
        DistributedLock locks;

        @GET
        public String order() {
            return Nodes.lock(locks, "request");
        }
    }

    @Singleton
    public static class Reports {
        void stop(@Observes ShutdownEvent event, DistributedLock locks) {
            System.out.println(Nodes.lock(locks, "shutdown event"));
        }
    }

    @Startup
    @ApplicationScoped
    public static class Stock {
        @Inject
        DistributedLock locks;

        @PreDestroy
        void close() {
            System.out.println(Nodes.lock(locks, "destroy"));
        }
    }
}
