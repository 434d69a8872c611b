package io.balsa.examples.ledger;

import io.balsa.examples.ledger.v1.Ledger;
import io.balsa.examples.ledger.v1.Ledger.Deposit;
import io.balsa.examples.ledger.v1.Ledger.Transfer;
import io.balsa.raft.RaftGroupClient;
import io.balsa.typed.RejectedException;
import io.balsa.typed.ReplicatedClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Threads that transfer money without a pause, and keep their own book of what the ledger has acknowledged. They stay
 * on the first build, and never retry: their client finds each new leader, and a call takes effect once. Thread-safe.
 */
final class Tellers implements AutoCloseable {
    private static final List<String> ACCOUNTS = List.of("ann", "bob", "eve");
    private static final long OPENING_CENTS = 1_000_000;
    private static final int THREADS = 8;

    private final ReplicatedClient<Ledger> ledger;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile boolean isClosed;

    // Guarded by this.
    private final Map<String, Long> book = new TreeMap<>();
    private long transfers;
    private RuntimeException failure;

    Tellers(RaftGroupClient client) {
        ledger = Ledger.SCHEMA.connect(client);
    }

    /** Opens the accounts, and starts the threads. */
    synchronized void start() {
        for (String account : ACCOUNTS) {
            ledger.call(new Deposit(account, OPENING_CENTS));
            book.put(account, OPENING_CENTS);
        }
        for (int i = 0; i < THREADS; i++) {
            threads.execute(this::work);
        }
    }

    private void work() {
        var random = ThreadLocalRandom.current();
        try {
            while (!isClosed) {
                transfer(new Transfer(
                        ACCOUNTS.get(random.nextInt(ACCOUNTS.size())),
                        ACCOUNTS.get(random.nextInt(ACCOUNTS.size())),
                        random.nextLong(1, 100)));
            }
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /** Sends a transfer, and enters it in the book. Returns false if the ledger has rejected it. */
    boolean transfer(Transfer transfer) {
        try {
            ledger.call(transfer);
        } catch (RejectedException _) {
            return false;
        }
        acknowledged(transfer);
        return true;
    }

    private synchronized void acknowledged(Transfer transfer) {
        book.merge(transfer.from(), -transfer.cents(), Long::sum);
        book.merge(transfer.to(), transfer.cents(), Long::sum);
        transfers++;
        notifyAll();
    }

    private synchronized void failed(RuntimeException cause) {
        failure = cause;
        notifyAll();
    }

    /** Waits until so many more transfers are acknowledged. */
    synchronized void awaitMore(int count) throws InterruptedException {
        long wanted = transfers + count;
        while (transfers() < wanted) {
            wait();
        }
    }

    /** The number of acknowledged transfers. Throws if any has failed. */
    synchronized long transfers() {
        if (failure != null) {
            throw new IllegalStateException("a transfer has failed", failure);
        }
        return transfers;
    }

    /** A copy of the balances that the acknowledged commands add up to. */
    synchronized Map<String, Long> book() {
        return new TreeMap<>(book);
    }

    /** Waits for the transfers in flight. */
    @Override
    public void close() {
        isClosed = true;
        threads.close();
        ledger.close();
    }
}
