package io.balsa.server.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.base.ExitCode;
import io.balsa.server.support.JarProcess;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Types the commands of the pages on operations, membership, troubleshooting, backups and upgrades on one cluster, as the user
 * whom they name. Each test begins with a cluster that works. Those that change its members come last.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("processes")
@Tag("full")
class OperationsIT extends GuidedCluster {
    private static final int LAST = Order.DEFAULT + 1;

    @Test
    @Follows("operations.md: System requirements")
    void aDiskIsMeasured() throws Exception {
        assertThat(operator.typeNext(cluster.first())).contains("1000+0 records out");
    }

    @Test
    @Follows({"operations.md: Tune timeouts for high-latency networks", "operations.md: Rolling restart"})
    void aNodeRestartsWithOtherTimes() throws Exception {
        Machine leader = cluster.machine(cluster.leader());
        String times = operator.textIn("yaml");
        leader.edit(text -> text + times);
        operator.typeNext(leader);
        assertThat(leader.journal()).contains("another node leads now");
    }

    @Test
    @Follows("troubleshooting.md: No leader, or quorum lost")
    void theClusterHasNoLeader() throws Exception {
        cluster.machine("n2").type("systemctl stop balsa");
        cluster.machine("n3").type("systemctl stop balsa");
        String promised = operator.textIn("text");
        // The number of seconds depends on the machine.
        String message = promised.substring(promised.indexOf(": "), promised.indexOf(" …"));
        await().atMost(JarProcess.PATIENCE)
                .untilAsserted(() -> assertThat(cluster.machine("n1").journal()).contains(message));
        assertThat(cluster.run("balsa status").exitCode()).isEqualTo(ExitCode.NO_LEADER.code());

        // Two of three are enough.
        cluster.machine("n2").type("systemctl start balsa");
        cluster.run("balsa health --survives 0 --wait 3m");
        cluster.put("city", "Porto");
        cluster.machine("n3").type("systemctl start balsa");
    }

    @Test
    @Tag("case-34")
    @Follows("troubleshooting.md: Disk full")
    void theDiskFills() throws Exception {
        Machine machine = cluster.machine("n1");
        machine.type(
                """
                systemctl stop balsa
                cp -a /var/lib/balsa /tmp
                mount -t tmpfs -o size=256m none /var/lib/balsa
                cp -a /tmp/balsa/. /var/lib/balsa
                systemctl start balsa
                cat /dev/zero >/var/lib/balsa/large 2>/dev/null || true
                """);
        // Values of 1 MB fill what the log has reserved.
        cluster.run(
                """
                while [ ! -e /run/balsa/ended ]; do
                    head -c 1000000 /dev/zero | tr '\\0' x | balsa kv put filler - || true
                done
                """);
        assertThat(machine.type("cat /run/balsa/ended")).isEqualTo(ExitCode.NODE_HALTED.code() + "\n");
        assertThat(machine.journal()).contains("disk full");
        cluster.put("city", "Faro");

        machine.type("rm /var/lib/balsa/large");
        operator.typeNext(machine);
    }

    @Test
    @Follows("operations.md: Increase the heap")
    void theStateIsNearlyFull() throws Exception {
        long before = maxStateBytes("n2");
        Machine machine = cluster.machine("n2");
        operator.typeNext(machine, operator.textIn("ini"));
        operator.typeNext(machine);
        assertThat(maxStateBytes("n2")).isGreaterThan(before);
    }

    private static long maxStateBytes(String id) throws Exception {
        return ((Number) cluster.statuses().get(id).get("maxStateBytes")).longValue();
    }

    @Test
    @Follows("upgrading.md: Rolling upgrade")
    void aRollingUpgrade() throws Exception {
        makeArchiveOfNextVersion();
        operator.typeNext(cluster.first());
        operator.typeNext(List.copyOf(cluster.members().values()));
        for (Machine machine : cluster.members().values()) {
            assertThat(machine.type("tr '\\0' ' ' </proc/$(</run/balsa/pid)/cmdline"))
                    .contains("/opt/balsa-0.2.0/lib/balsa.jar");
        }
    }

    /** There is no next version yet, so the present one gets its name. */
    private static void makeArchiveOfNextVersion() throws Exception {
        String archive = "/root/balsa-0.2.0.tar.gz";
        Machine first = cluster.first();
        first.type(
                """
                cp -r "$(readlink -f /opt/balsa)" balsa-0.2.0
                tar c balsa-0.2.0 | gzip -1 >balsa-0.2.0.tar.gz
                """);
        for (Machine machine : cluster.members().values()) {
            machine.copyFrom(first, archive);
        }
    }

    @Test
    @Follows("operations.md: Shell completion")
    void theShellCompletesCommands() throws Exception {
        operator.typeNext(cluster.first());
    }

    @Test
    @Follows("backup.md: Schedule backups")
    void aBackupIsSavedEachNight() throws Exception {
        Machine machine = cluster.machine("n2");
        operator.typeNext(machine);
        // cron mails what its jobs print.
        assertThat(machine.type("cron")).isEmpty();
        assertThat(machine.type("balsa backup inspect /var/backups/balsa/$(date +%u).backup"))
                .contains("main");
    }

    @Test
    @Order(LAST)
    @Follows("membership.md: Rejoin after data loss")
    void aNodeWithDamagedDataComesBack() throws Exception {
        Machine damaged = cluster.machine("n3");
        assertThat(operator.typeNext(damaged)).contains("The data now lies in ");
        operator.typeNext(damaged);
        operator.typeNext(cluster.first());
    }

    @Test
    @Order(LAST + 1)
    @Follows("backup.md: Restore from a data directory copy")
    void aClusterIsRestoredFromACopy() throws Exception {
        Machine source = cluster.machine("n3");
        operator.typeNext(source);
        List<Machine> machines = List.copyOf(cluster.members().values());
        for (Machine machine : machines) {
            machine.copyFrom(source, "/var/backups/balsa-data");
        }
        operator.typeNext(machines);
        operator.typeNext(machines);
    }

    @Test
    @Order(LAST + 2)
    @Follows({"backup.md: Save a backup", "backup.md: Restore a backup"})
    void aBackupIsRestored() throws Exception {
        assertThat(operator.typeNext(cluster.first())).contains("main");
        operator.typeNext(List.copyOf(cluster.members().values()));
        cluster.rename("orders-2");
        operator.typeNext(cluster.first());
        letOthersJoin();
        // The archive's configuration follows the list, so the leader adds them.
        operator.skip(1);
        await().atMost(JarProcess.PATIENCE).untilAsserted(() -> assertThat(
                        (List<?>) cluster.statuses().get("n1").get("voters"))
                .hasSize(3));
    }

    private static void letOthersJoin() throws Exception {
        List<Machine> others = List.of(cluster.machine("n2"), cluster.machine("n3"));
        for (Machine machine : others) {
            machine.edit(text -> text.replace("join: false", "join: true"));
        }
        operator.typeNext(others);
    }

    @Test
    @Order(LAST + 3)
    @Follows({"membership.md: Add a node", "membership.md: Remove a node"})
    void threeNodesBecomeFiveAndThenFour() throws Exception {
        cluster.join("n4");
        operator.typeNext(cluster.first());
        cluster.join("n5");
        operator.typeNext(cluster.first());

        operator.typeNext(cluster.first());
        cluster.members().remove("n5").close();
        assertThat(cluster.run("balsa member list").output())
                .contains("balsa-4", "removed: n5")
                .doesNotContain("balsa-5");
    }

    @Test
    @Order(LAST + 4)
    @Follows({"backup.md: Recover from a lost majority", "backup.md: Restore a backup"})
    void aClusterIsRecoveredFromOneDisk() throws Exception {
        cluster.members().remove("n4").close();
        operator.typeNext(List.copyOf(cluster.members().values()));
        for (Machine machine : cluster.members().values()) {
            machine.edit(text -> text.replace("balsa/data", "balsa/data-2")
                    .replace("follow_node_list: true", "follow_node_list: false"));
        }
        cluster.rename("orders-3");
        operator.typeNext(cluster.first());
        // The other nodes join as after a backup.
        operator.skip(2);
        letOthersJoin();
        operator.typeNext(cluster.first());
    }

    @Test
    @Order(LAST + 5)
    @Follows("membership.md: Replace a node")
    void aNodeIsReplaced() throws Exception {
        cluster.machine("n3").close();
        cluster.join("n4");
        cluster.members().remove("n3");
        operator.typeNext(cluster.first());
        cluster.awaitHealth();
        assertThat((List<?>) cluster.statuses().get("n4").get("voters"))
                .extracting(Object::toString)
                .containsExactlyInAnyOrder("n1", "n2", "n4");
    }
}
