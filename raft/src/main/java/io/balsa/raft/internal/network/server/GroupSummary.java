package io.balsa.raft.internal.network.server;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.CommitAges;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.LostFiles;
import io.balsa.raft.internal.health.MemberRules;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.health.Reading;
import io.balsa.raft.internal.network.proto.GroupList;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.NodeStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * One line in the list of a host's groups, which an operator gets with one request.
 *
 * @param leader empty if the host knows none
 * @param problem why the host's replica does not work; empty if it does
 * @param onlyPreventsRestart whether the replica serves despite that problem
 * @param behind the names of the voters that are behind; only the leader knows them
 */
public record GroupSummary(
        String name,
        long term,
        long appliedIndex,
        String leader,
        List<String> voters,
        List<String> learners,
        String problem,
        boolean onlyPreventsRestart,
        List<String> warnings,
        List<String> hostWarnings,
        List<String> behind) {
    private static final String PART = "balsa-groups";

    /** Whether the replica serves now, even if it could not after a restart. */
    public boolean serves() {
        return !leader.isEmpty() && (problem.isEmpty() || onlyPreventsRestart);
    }

    /** The request for the list. */
    public static ClientRequest request(long timeoutMillis) {
        return new ClientRequest.ForPart(PART, new byte[0], false, timeoutMillis);
    }

    /** Reads the response to {@link #request}. */
    public static List<GroupSummary> decode(ClientResponse.Answer answer) throws IOException {
        try {
            return GroupList.parseFrom(answer.answer()).getGroupsList().stream()
                    .map(group -> new GroupSummary(
                            group.getName(),
                            group.getTerm(),
                            group.getAppliedIndex(),
                            group.getLeader(),
                            List.copyOf(group.getVotersList()),
                            List.copyOf(group.getLearnersList()),
                            group.getProblem(),
                            group.getOnlyPreventsRestart(),
                            List.copyOf(group.getWarningsList()),
                            List.copyOf(group.getHostWarningsList()),
                            List.copyOf(group.getBehindList())))
                    .toList();
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("the list of groups is malformed", e);
        }
    }

    /** Serves an operator who has named none of these groups. */
    static RaftService serviceOf(Map<String, RaftService> groups) {
        return request -> request instanceof ClientRequest.ForPart forPart
                        && forPart.part().equals(PART)
                ? list(groups)
                : CompletableFuture.completedFuture(
                        new ClientResponse.Invalid("this host runs many groups, and the request names none"));
    }

    private static CompletableFuture<ClientResponse> list(Map<String, RaftService> groups) {
        List<CompletableFuture<GroupList.Group>> all = groups.entrySet().stream()
                .map(group -> group.getValue()
                        .submit(new ClientRequest.Status())
                        .thenCombine(
                                HealthReport.ask(group.getValue()),
                                (response, findings) ->
                                        summarize(group.getKey(), response, findings.orElse(List.of()))))
                .toList();
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).thenApply(done -> {
            GroupList.Builder list = GroupList.newBuilder();
            boolean hasHostWarnings = false;
            for (CompletableFuture<GroupList.Group> summary : all) {
                GroupList.Group group = summary.join();
                list.addGroups(
                        hasHostWarnings ? group.toBuilder().clearHostWarnings().build() : group);
                hasHostWarnings |= group.getHostWarningsCount() > 0;
            }
            return new ClientResponse.Answer(0, list.build().toByteArray(), false);
        });
    }

    private static GroupList.Group summarize(String name, ClientResponse response, List<Health.Finding> findings) {
        GroupList.Group.Builder group = GroupList.Group.newBuilder().setName(name);
        if (!(response instanceof ClientResponse.Status answered)) {
            return group.setProblem(
                            response instanceof ClientResponse.Unavailable unavailable
                                    ? unavailable.reason()
                                    : response.toString())
                    .setOnlyPreventsRestart(false)
                    .build();
        }
        NodeStatus status = answered.status();
        status.leader().ifPresent(leader -> group.setLeader(leader.id().toString()));
        if (findings.stream()
                .anyMatch(finding ->
                        LostFiles.preventsRestart(finding) && finding.member().equals(status.id()))) {
            // The warning has the file and the remedy, which may be the same for thousands of groups.
            group.setProblem("node " + status.id() + " can't restart").setOnlyPreventsRestart(true);
        }
        findings.stream()
                .filter(finding -> finding.isProblem() && finding.member().equals(status.id()))
                .findFirst()
                .ifPresent(problem -> group.setProblem(problem.detail()).setOnlyPreventsRestart(false));
        status.exclusion().ifPresent(why -> group.setProblem(why.detail()).setOnlyPreventsRestart(false));
        for (Health.Finding finding : findings) {
            if (!finding.member().equals(status.id()) || finding.isProblem() || Part.LINK.isNamedBy(finding)) {
                continue;
            }
            if (Part.isAboutHost(finding)) {
                group.addHostWarnings(finding.detail());
            } else {
                group.addWarnings(finding.detail());
            }
        }
        Reading.findings(MemberRules.slowNetworks(status.progress())).forEach(slow -> group.addWarnings(slow.detail()));
        status.progress().stream()
                .filter(member -> member.voter() && CommitAges.isReportedBehind(member))
                .forEach(member -> group.addBehind(member.id().name()));
        return group.setTerm(status.term())
                .setAppliedIndex(status.lastApplied())
                .addAllVoters(names(status.configuration().allVoters()))
                .addAllLearners(names(status.configuration().learners()))
                .build();
    }

    private static List<String> names(List<NodeId> members) {
        return members.stream().map(NodeId::toString).toList();
    }
}
