package io.balsa.server.command.locks;

import io.balsa.raft.internal.health.HealthText;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.json.LockJson;
import io.balsa.statemachine.session.LockInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code lock list}: prints the locks that are held, one in each line. */
@Command(
        name = "list",
        aliases = "ls",
        description = {
            "List held locks, sorted by name.",
            "For a lock with several holders, shows the oldest. Use `lock show` for details."
        })
final class LockListCommand extends ClusterCommand {
    private static final List<String> HEAD = List.of("NAME", "MODE", "SESSION", "FOR", "TOKEN", "WAITING", "HOLDER");

    private static final int SHORTEST_HOLDER = 12;

    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            defaultValue = "",
            description = "List only locks with this name prefix.")
    private String prefix;

    @Override
    public Integer call() {
        return cluster.request(client -> {
            List<LockInfo> locks = client.locks(prefix);
            output.print(Map.of("locks", locks.stream().map(LockJson::listed).toList()), lines(locks));
            return ExitCode.OK.code();
        });
    }

    /** Names are never shortened, since users need them for `lock show`. The holders get the rest of the line. */
    private List<String> lines(List<LockInfo> locks) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(HEAD);
        locks.forEach(lock -> lock.holder().ifPresent(holder -> rows.add(row(lock, holder))));
        return output.fittedTable(rows, SHORTEST_HOLDER);
    }

    private static List<String> row(LockInfo lock, LockInfo.Holder holder) {
        String others = lock.holderCount() > 1 ? " and " + (lock.holderCount() - 1) + " more" : "";
        return List.of(
                lock.name(),
                mode(lock),
                Long.toString(holder.id().session()),
                HealthText.round(holder.held()),
                Long.toString(holder.id().token()),
                Integer.toString(lock.waiterCount()),
                holder.clientName() + others);
    }

    private static String mode(LockInfo lock) {
        return switch (lock.mode()) {
            case EXCLUSIVE -> "exclusive";
            case SHARED -> "shared";
            case PERMITS -> lock.permits() + " of " + lock.capacity();
        };
    }
}
