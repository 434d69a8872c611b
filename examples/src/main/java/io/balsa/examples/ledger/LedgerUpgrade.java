package io.balsa.examples.ledger;

import static io.balsa.examples.ledger.LedgerProcesses.NAMES;

import io.balsa.examples.ledger.v1.Ledger.Transfer;
import io.balsa.examples.ledger.v2.Ledger;
import io.balsa.examples.ledger.v2.Ledger.ChargeFee;
import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.typed.CommandUndoneException;
import io.balsa.typed.ReplicatedClient;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;

/**
 * Takes three members under load through a command that throws, the loss of their leader, and a rolling upgrade that
 * changes a rule. Then it checks their balances.
 */
public final class LedgerUpgrade {
    private static final Class<?> BUILD_1 = io.balsa.examples.ledger.v1.Ledger.class;
    private static final Class<?> BUILD_2 = Ledger.class;
    private static final ChargeFee FEE = new ChargeFee("ann", 25);
    private static final Transfer ABOVE_LIMIT = new Transfer("ann", "bob", Ledger.LIMIT_CENTS + 5);

    /** It takes the money from ann, and then throws a {@link NullPointerException}. */
    private static final Transfer TO_NOBODY = new Transfer("ann", null, 50);

    private static final int TRANSFERS_PER_STEP = 500;

    private final LedgerProcesses members = new LedgerProcesses();
    private final PrintStream out;

    private LedgerUpgrade(PrintStream out) throws IOException {
        this.out = out;
    }

    /**
     * Runs the example, for some twenty seconds.
     *
     * @return whether the fee and the limit applied only after the upgrade, and each member has exactly the
     *     acknowledged balances
     */
    public static boolean run(PrintStream out) throws IOException, InterruptedException {
        return new LedgerUpgrade(out).play();
    }

    private boolean play() throws IOException, InterruptedException {
        for (String name : NAMES) {
            members.start(name, BUILD_1);
        }
        // Unlike a client's call, this fails at once if a member can't start.
        for (String name : NAMES) {
            members.await(name, "leader", NAMES::contains);
        }
        Tellers tellers = new Tellers(client());
        try (tellers;
                ReplicatedClient<Ledger> admin = Ledger.SCHEMA.connect(client())) {
            tellers.start();
            out.println("n1, n2 and n3 run build 1, and tellers transfer money all the time");
            tellers.awaitMore(TRANSFERS_PER_STEP);
            sendFaultyTransfer(tellers);
            killLeader(tellers);
            if (!upgrade(tellers, admin)) {
                out.println("FAILED: fee and limit must apply after the last upgrade, and only then");
                return false;
            }
            tellers.awaitMore(TRANSFERS_PER_STEP);
        }
        return checkBalances(tellers);
    }

    private RaftGroupClient client() {
        return RaftGroupClient.builder(members.addresses())
                .requestTimeout(LedgerMember.TIMEOUT)
                .open();
    }

    private void sendFaultyTransfer(Tellers tellers) throws InterruptedException {
        out.println();
        out.println("a transfer to null takes ann's money, and then throws");
        try {
            tellers.transfer(TO_NOBODY);
        } catch (CommandUndoneException undone) {
            out.println("the group has undone that " + undone.command() + ", and serves on");
        }
        tellers.awaitMore(TRANSFERS_PER_STEP);
        out.println();
    }

    private void killLeader(Tellers tellers) throws IOException, InterruptedException {
        String leader = members.await("n1", "leader", NAMES::contains);
        members.kill(leader);
        out.println("kill -9 of " + leader + ", the leader");
        tellers.awaitMore(TRANSFERS_PER_STEP);
        out.println("the transfers go on without it");
        members.start(leader, BUILD_1);
        members.await(leader, "leader", NAMES::contains);
        out.println(leader + " is back");
    }

    /** Restarts one member after the other with the new build. Returns whether its changes waited for the last. */
    private boolean upgrade(Tellers tellers, ReplicatedClient<Ledger> admin) throws IOException, InterruptedException {
        out.println();
        out.println("build 2 adds the command ChargeFee, and limits transfers by a migration");
        for (int upgraded = 0; upgraded < NAMES.size(); upgraded++) {
            if (chargeFee(admin, upgraded) || hasLimit(tellers, upgraded)) {
                return false;
            }
            String name = NAMES.get(upgraded);
            members.stop(name);
            members.start(name, BUILD_2);
            members.await(name, "leader", NAMES::contains);
            out.println(name + " has restarted with build 2");
            tellers.awaitMore(TRANSFERS_PER_STEP);
        }
        // The group adopts the new schema by itself, as soon as its leader has heard of the last member's build.
        members.await(NAMES.getLast(), "pending", String::isEmpty);
        return chargeFee(admin, NAMES.size()) && hasLimit(tellers, NAMES.size());
    }

    /** Returns whether the fee was applied. */
    private boolean chargeFee(ReplicatedClient<Ledger> admin, int upgraded) {
        try {
            admin.call(FEE);
            out.println(progress(upgraded) + "ChargeFee is applied");
            return true;
        } catch (NotAppliedException _) {
            out.println(progress(upgraded) + "ChargeFee is refused");
            return false;
        }
    }

    private boolean hasLimit(Tellers tellers, int upgraded) {
        boolean isApplied = tellers.transfer(ABOVE_LIMIT);
        out.println(progress(upgraded) + "a large transfer is " + (isApplied ? "applied" : "rejected"));
        return !isApplied;
    }

    private static String progress(int upgraded) {
        return upgraded + " of " + NAMES.size() + " members run build 2: ";
    }

    private boolean checkBalances(Tellers tellers) throws IOException {
        Map<String, Long> book = tellers.book();
        book.merge(FEE.account(), -FEE.cents(), Long::sum);
        String expected = book + ", fees " + FEE.cents();
        out.println();
        out.println(tellers.transfers() + " transfers and one fee were acknowledged");
        out.println("expected " + expected);
        boolean areExact = true;
        for (String name : NAMES) {
            String balances = members.ask(name, "balances");
            out.println(name + " has   " + balances);
            areExact &= balances.equals(expected);
        }
        out.println(areExact ? "Nothing was lost, and nothing was applied twice." : "FAILED: the balances differ");
        return areExact;
    }
}
