package io.balsa.raft.internal.health;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import java.util.Locale;
import java.util.stream.Stream;

/** The parts of a member that a finding can name. */
public enum Part {
    LOG("syncing its log"),
    APPLY("applying commands"),
    READ("running a read"),
    SNAPSHOT("taking a snapshot or checkpoint"),
    CHECKPOINT("copying its store"),
    RESTORE("restoring a snapshot"),
    VALIDATOR("validating a command"),
    LISTENER("calling a listener"),
    OUTPUT("writing its log output"),
    DIGEST("computing a digest"),
    MEMBERSHIP("changing the membership"),
    HALT,
    LEADER,
    CONTACT,
    NETWORK,
    LINK,
    ZONE,
    DISK,
    STATE,
    MEMORY,
    MAPS,
    CONNECTIONS,
    CERTIFICATE,
    SERVICE,
    REQUESTS,
    COPIES,
    HEAP,
    FILES,
    REPLICA;

    private final String activity;

    /** A part that makes no calls. */
    Part() {
        this("");
    }

    Part(String activity) {
        this.activity = activity;
    }

    /** Completes "node n1 is …". */
    String activity() {
        return activity;
    }

    /** See {@link Health.Finding#part}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether a finding is one of {@link HostMonitor}, which all groups of the host share. */
    public static boolean isAboutHost(Health.Finding finding) {
        return Stream.of(DISK, STATE, MEMORY, MAPS, CONNECTIONS, CERTIFICATE, SERVICE, FILES)
                .anyMatch(part -> part.isNamedBy(finding));
    }

    public boolean isNamedBy(Health.Finding finding) {
        return this == LINK ? LinkRules.isLink(finding) : finding.part().equals(label());
    }

    /** A finding about this part, whose detail is "node n1 " and the predicate. */
    public Health.Finding finding(NodeId member, boolean isProblem, String predicate) {
        return new Health.Finding(member, label(), isProblem, "node " + member + " " + predicate);
    }
}
