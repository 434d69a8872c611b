package io.balsa.raft.internal.group.verify;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Verification;
import io.balsa.raft.port.Verification.Member;
import io.balsa.raft.port.Verification.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Decides from the members' digests who differs. Only digests of one index and one version are compared: those that most voters have. */
final class Comparison {
    /** What digests must have in common. */
    record Basis(long index, String version) {}

    record Sample(NodeId member, Basis basis, String digest) {}

    private Comparison() {}

    /** @param others the members that have no digest */
    static Verification of(List<NodeId> voters, List<Sample> samples, List<Member> others) {
        List<Sample> votes = largestGroup(
                samples.stream()
                        .filter(sample -> voters.contains(sample.member()))
                        .toList(),
                Sample::basis);
        List<Sample> deciding = votes.isEmpty() ? samples : votes;
        List<Sample> compared = samples.stream()
                .filter(sample -> sample.basis().equals(deciding.get(0).basis()))
                .toList();
        List<Sample> leading = largestGroup(votes, Sample::digest);
        List<Sample> majority = leading.size() > voters.size() / 2 ? leading : List.of();
        List<Member> members = new ArrayList<>(others);
        samples.forEach(sample -> members.add(judge(sample, compared, majority)));
        members.sort(Comparator.comparing(Member::id));
        return new Verification(compared.isEmpty() ? 0 : compared.get(0).basis().index(), members);
    }

    private static Member judge(Sample own, List<Sample> compared, List<Sample> majority) {
        BiFunction<Status, String, Member> as =
                (status, detail) -> new Member(own.member(), status, own.digest(), detail);
        Sample first = compared.get(0);
        if (!own.basis().equals(first.basis())) {
            return as.apply(
                    Status.NOT_COMPARED,
                    own.basis().index() == first.basis().index()
                            ? "it runs " + own.basis().version() + ", but " + first.member() + " runs "
                                    + first.basis().version()
                            : "its digest is of another index; verify again");
        }
        if (!majority.isEmpty()) {
            return own.digest().equals(majority.get(0).digest())
                    ? as.apply(Status.AGREES, "")
                    : as.apply(Status.DIFFERS, "its state differs from the majority (" + names(majority) + ")");
        }
        List<Sample> different = compared.stream()
                .filter(other -> !other.digest().equals(own.digest()))
                .toList();
        return different.isEmpty()
                ? as.apply(Status.NOT_COMPARED, "fewer than a majority of the voters have a comparable digest")
                : as.apply(
                        Status.NO_MAJORITY,
                        "its state differs from " + names(different) + ", and no state has a majority");
    }

    private static List<Sample> largestGroup(List<Sample> samples, Function<Sample, Object> key) {
        return samples.stream()
                .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    private static String names(List<Sample> samples) {
        return samples.stream().map(sample -> sample.member().toString()).collect(Collectors.joining(", "));
    }
}
