package io.balsa.server.command.locks;

import io.balsa.raft.internal.health.HealthText;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.json.LockJson;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code lock show}: prints all that the cluster knows of one lock. */
@Command(
        name = "show",
        description = {
            "Show a lock's holders and waiters.",
            "Times are by the cluster's replicated clock, which advances only on writes."
        })
final class LockShowCommand extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "Lock name.")
    private String name;

    @Override
    public Integer call() {
        return cluster.request(client -> {
            LockInfo lock = client.lock(name);
            output.print(LockJson.of(lock), lines(lock));
            return ExitCode.OK.code();
        });
    }

    static List<String> lines(LockInfo lock) {
        List<String> lines = new ArrayList<>();
        if (lock.mode() != LockMode.EXCLUSIVE) {
            lines.add(summary(lock));
        }
        for (LockInfo.Holder holder : lock.holders()) {
            lines.add(String.format(
                    Locale.ROOT,
                    "held by %s, session %d, for %s, at most %s more",
                    holder.clientName(),
                    holder.id().session(),
                    HealthText.round(holder.held()),
                    HealthText.round(holder.remaining())));
            lines.add("  token " + holder.id().token() + ", lease " + holder.id());
            if (holder.count() > 1) {
                lines.add("  acquired " + holder.count() + " times");
            }
            if (holder.permits() > 0) {
                lines.add("  " + permits(holder.permits()));
            }
            addData(holder.data(), lines);
        }
        addRest(lock.holderCount() - lock.holders().size(), "hold it", lines);
        for (LockInfo.Waiter waiter : lock.waiters()) {
            String since = waiter.waiting()
                    .map(waiting -> ", for " + HealthText.round(waiting))
                    .orElse("");
            lines.add(String.format(
                    Locale.ROOT,
                    "%s, session %d, waits %s%s, at most %s more",
                    waiter.clientName(),
                    waiter.session(),
                    wish(waiter),
                    since,
                    HealthText.round(waiter.remaining())));
            addData(waiter.data(), lines);
        }
        addRest(lock.waiterCount() - lock.waiters().size(), "wait", lines);
        return lines.isEmpty() ? List.of("free") : lines;
    }

    private static String summary(LockInfo lock) {
        return lock.mode() == LockMode.SHARED
                ? "shared by " + lock.holderCount()
                : lock.permits() + " of " + permits(lock.capacity()) + " taken";
    }

    private static String wish(LockInfo.Waiter waiter) {
        return switch (waiter.mode()) {
            case EXCLUSIVE -> "to hold it alone";
            case SHARED -> "to share it";
            case PERMITS -> "for " + permits(waiter.permits());
        };
    }

    private static String permits(int permits) {
        return permits == 1 ? "1 permit" : permits + " permits";
    }

    private static void addData(String data, List<String> lines) {
        if (!data.isEmpty()) {
            lines.add("  says " + data);
        }
    }

    private static void addRest(int rest, String what, List<String> lines) {
        if (rest > 0) {
            lines.add(rest + " more " + what);
        }
    }
}
