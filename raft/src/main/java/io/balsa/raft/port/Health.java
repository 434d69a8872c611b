package io.balsa.raft.port;

import io.balsa.raft.core.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * How well a member keeps up, and what is wrong with the members of its group. It is the same however the node was started. Immutable.
 *
 * @param logLag how long entries have recently waited for this member's disk
 * @param stateLag how long committed entries have recently waited for this member's state
 * @param findings about this member, and about the others as they were a second ago; empty if all is well, or the member was closed
 */
public record Health(Duration logLag, Duration stateLag, List<Finding> findings) {
    public Health {
        Objects.requireNonNull(logLag, "logLag");
        Objects.requireNonNull(stateLag, "stateLag");
        findings = List.copyOf(findings);
    }

    /**
     * Something that is wrong with one member.
     *
     * @param part {@code log}, {@code apply}, {@code read}, {@code snapshot}, {@code checkpoint}, {@code restore}, {@code validator}, {@code listener},
     *     {@code output}, {@code digest}, {@code membership}, {@code halt}, {@code leader}, {@code contact}, {@code network}, {@code zone}, {@code disk}, {@code state},
     *     {@code memory}, {@code maps}, {@code connections}, {@code certificate}, {@code service},
     *     {@code requests}, {@code copies},
     *     {@code needs-N-voters}, {@code link-to-NAME}, {@code files} or {@code replica}; later versions may add others
     * @param isProblem whether the member has found that it can't stand in for another one; otherwise this is a warning
     * @param detail names the member, the cause and the way out, for people
     */
    public record Finding(NodeId member, String part, boolean isProblem, String detail) {
        public Finding {
            Objects.requireNonNull(member, "member");
            Objects.requireNonNull(part, "part");
            Objects.requireNonNull(detail, "detail");
        }
    }

    /** The findings about one member. */
    public List<Finding> findingsOf(NodeId member) {
        return findings.stream()
                .filter(finding -> finding.member().equals(member))
                .toList();
    }
}
