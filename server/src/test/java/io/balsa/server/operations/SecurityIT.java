package io.balsa.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Host;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Types the commands of {@code docs/operations/security.md} on one cluster, from the key to the way out for a lost
 * password.
 */
@Tag("processes")
class SecurityIT extends GuidedCluster {
    private static final String PASSWORD_OF_ALICE = "a secret of alice\n";
    private static final String PASSWORD_OF_SHOP = "a secret of the shop\n";

    @Test
    @Follows({
        "security.md: Cluster key",
        "security.md: Connect clients",
        "security.md: TLS and mTLS",
        "security.md: Prepare users for running applications",
        "security.md: Authentication and RBAC",
        "security.md: Rotate certificates",
        "security.md: Passwords, tokens and client certificates",
        "security.md: Node identity and lost admin passwords",
        "security.md: Encryption at rest"
    })
    void aClusterIsSecured() throws Exception {
        Host.requireCommand("openssl");
        Host.requireCommand("script");
        List<Machine> machines = List.copyOf(cluster.members().values());
        Machine first = cluster.first();
        String tls = operator.textIn("yaml");

        operator.typeNext(first);
        operator.typeNext(first);

        operator.typeNext(first);
        for (Map.Entry<String, Machine> member : cluster.members().entrySet()) {
            String id = member.getKey();
            copyCertificates(id);
            member.getValue()
                    .edit(text ->
                            text.replaceAll("(?m)^ *key:" + " /etc/balsa/cluster.key.*\n", "") + tls.replace("n1", id));
        }
        operator.typeNext(machines);
        operator.typeNext(machines);
        operator.typeNext(machines);
        operator.typeNext(first);

        operator.typeNext(first);
        operator.typeNext(first);
        assertThat(operator.typeNext(first)).contains("certificate (prepared)", "token (prepared)");

        operator.typeNext(first, PASSWORD_OF_ALICE.repeat(2));
        assertThat(cluster.run("BALSA_USER= balsa kv get city").output()).contains("user");
        operator.typeNext(first, PASSWORD_OF_ALICE);
        operator.typeNext(first, PASSWORD_OF_SHOP.repeat(2) + PASSWORD_OF_ALICE);

        operator.typeNext(first);
        copyCertificates("n1");
        first.type("chown balsa /etc/balsa/*.pem");

        first.type("cat >shop.txt", PASSWORD_OF_SHOP);
        operator.typeNext(first, PASSWORD_OF_SHOP);
        operator.typeNext(first);

        operator.typeNext(first, PASSWORD_OF_ALICE.repeat(2));

        String encryption = operator.textIn("yaml");
        operator.typeNext(first);
        first.edit(text -> text + encryption);
        operator.typeNext(first);
        assertThat(first.journal()).contains("encrypted");
    }

    /** The operator copies the files of a node to its machine. */
    private static void copyCertificates(String id) throws Exception {
        for (String file : List.of("authority.pem", id + ".pem", id + "-key.pem")) {
            cluster.machine(id).copyFrom(cluster.first(), "/root/certificates/" + file, "/etc/balsa/" + file);
        }
    }
}
