package io.balsa.examples.order;

import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.transaction.saga.Saga;
import io.balsa.transaction.saga.Sagas;
import io.balsa.transaction.saga.StepCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A shop with a Balsa node in it, of which three run. An order reserves tea, takes a payment and sends a parcel. */
public final class OrderShop {
    /** The customer of this order has no money. */
    static final String UNPAID = "2";

    /** How long each service takes for its answer. The shop may die meanwhile. */
    private static final long ANSWER_MILLIS = 700;

    private final String name;
    private final Service stock = new Service("stock");
    private final Service bank = new Service("payment");
    private final Service post = new Service("parcel");

    private final Saga<String> order = Saga.named("order")
            .neverRetry(CardDeclinedException.class)
            .step("stock", call -> book(call, stock), call -> undo(call, stock))
            .step("payment", call -> pay(call, bank), call -> undo(call, bank))
            .finalStep("parcel", call -> book(call, post))
            .build();

    private OrderShop(String name) throws IOException {
        this.name = name;
    }

    private static final class CardDeclinedException extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /**
     * Runs one of the shops.
     *
     * @param arguments the name of its node, the addresses of all three nodes, and the numbers of its orders
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Saga<String> order = new OrderShop(arguments[0]).order;
        try (CoordinationNode node = CoordinationNode.builder(arguments[0])
                        .member("n1", arguments[1])
                        .member("n2", arguments[2])
                        .member("n3", arguments[3])
                        .followMemberList()
                        .dataDirectory(Path.of("data", arguments[0]))
                        .start();
                Session session = node.openSession(); // waits for the others
                Sagas sagas = Sagas.builder(session)
                        .execute(order)
                        .takeOverAfter(Duration.ofSeconds(6))
                        .build()) {
            for (String number : List.of(arguments).subList(4, arguments.length)) {
                sagas.start(order, number, "tea");
            }
            new CountDownLatch(1).await(); // the node takes part until the process ends; two of three must run
        }
    }

    private void pay(StepCall<String> call, Service service) throws Exception {
        if (call.id().equals(UNPAID)) {
            say(call, service, "declined");
            throw new CardDeclinedException();
        }
        book(call, service);
    }

    private void book(StepCall<String> call, Service service) throws Exception {
        say(call, service, service.book(call.key()) ? "done" : "was done before, and is not done again");
        TimeUnit.MILLISECONDS.sleep(ANSWER_MILLIS);
    }

    private void undo(StepCall<String> call, Service service) throws Exception {
        say(call, service, service.undo(call.stepKey()) ? "undone" : "nothing to undo");
        TimeUnit.MILLISECONDS.sleep(ANSWER_MILLIS);
    }

    // An example prints what it does.
    @SuppressWarnings("SystemOut")
    private void say(StepCall<String> call, Service service, String what) {
        System.out.printf(Locale.ROOT, "%s   order %s   %-7s   %s%n", name, call.id(), service.name(), what);
    }
}
