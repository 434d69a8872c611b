package io.balsa.server.command.services;

import io.balsa.raft.client.RequestException;
import io.balsa.server.command.shared.WatchContact;
import io.balsa.server.terminal.Terminal;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Shows service instances as a table in a terminal. Changes are drawn a few times a second at most. */
final class LiveServices implements ServiceListener {
    private static final long BETWEEN_DRAWINGS_MILLIS = 100;

    private final Terminal terminal;
    private final CompletableFuture<Void> ended;
    private final Semaphore changes = new Semaphore(0);
    private final Set<RegisteredService> services = new TreeSet<>(Comparator.comparing(
                    (RegisteredService service) -> service.instance().name())
            .thenComparing(service -> service.instance().id()));
    private long index;
    private int drawnLines;
    private boolean hasContact = true;

    /** @param ended completed when the table is no longer needed */
    LiveServices(Terminal terminal, CompletableFuture<Void> ended) {
        this.terminal = terminal;
        this.ended = ended;
        CompletableFuture<Void> unused = ended.whenComplete((done, failure) -> changes.release());
    }

    /** Draws the table until the watch has ended. */
    void show() throws InterruptedException {
        while (true) {
            changes.acquire();
            if (ended.isDone()) {
                return;
            }
            changes.drainPermits();
            draw();
            TimeUnit.MILLISECONDS.sleep(BETWEEN_DRAWINGS_MILLIS);
        }
    }

    private synchronized void draw() {
        List<String> lines = new ArrayList<>(ServiceTable.lines(List.copyOf(services), terminal.width()));
        int most = terminal.height() - 2;
        if (lines.size() > most) {
            int hidden = lines.size() - most + 1;
            lines = new ArrayList<>(lines.subList(0, most - 1));
            lines.add("… and " + hidden + " more");
        }
        lines.add(services.size() + " instances at index " + index + (hasContact ? "" : "; STALE: no leader responds")
                + "; Ctrl+C ends");
        // Moves the cursor up by these lines, and clears the screen below.
        String back = drawnLines == 0 ? "" : "\033[" + drawnLines + "A\033[J";
        terminal.line(back + String.join(System.lineSeparator(), lines));
        drawnLines = lines.size();
    }

    /** See {@link WatchContact}. */
    void setContact(boolean value) {
        synchronized (this) {
            hasContact = value;
        }
        changes.release();
    }

    @Override
    public void onList(ServiceList list) {
        synchronized (this) {
            services.clear();
            services.addAll(list.services());
            index = list.index();
        }
        changes.release();
    }

    @Override
    public void onEvent(ServiceEvent event) {
        synchronized (this) {
            services.remove(event.service());
            if (event.kind() == ServiceEvent.Kind.REGISTERED || event.kind() == ServiceEvent.Kind.UPDATED) {
                services.add(event.service());
            }
            index = event.index();
        }
        changes.release();
    }

    @Override
    public void onEnd(RequestException cause) {
        ended.completeExceptionally(cause);
    }
}
