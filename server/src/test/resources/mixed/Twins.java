import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.Session;
import java.util.concurrent.CompletableFuture;

/** A twin displaces one of two instances and deregisters it. Ends when the first registration has returned. */
public final class Twins {
    public static void main(String[] args) {
        try (Session first = Session.connect(args[0]);
                Session twin = Session.connect(args[0])) {
            first.services().register(ServiceInstance.of("web", "a", "first", 80));
            first.services().register(ServiceInstance.of("web", "b", "first", 81));
            Services services = twin.services();
            long index = services.register(ServiceInstance.of("web", "a", "twin", 80));
            CompletableFuture<Void> returned = new CompletableFuture<>();
            services.watchFrom("web", index, new ServiceListener() {
                @Override
                public void onList(ServiceList list) {}

                @Override
                public void onEvent(ServiceEvent event) {
                    if (event.service().instance().address().equals("first")) {
                        returned.complete(null);
                    }
                }
            });
            services.deregister("web", "a", index);
            returned.join();
        }
    }
}
