package io.balsa.raft.internal.hosts.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.core.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What one host knows of all hosts and groups, for operators.
 *
 * @param self the host that reports
 * @param hosts the members, and former ones that groups still name
 * @param hostProblems why hosts don't work, with the way out
 * @param restoreProblems the failed and overdue restores of the host that reports, which no other knows of
 * @param warnings the restored groups that work with fewer voters than they had
 */
public record HostsView(
        String self,
        List<Host> hosts,
        List<Group> groups,
        List<String> hostProblems,
        List<String> restoreProblems,
        List<String> warnings) {
    /** A host, whose state is {@code active}, {@code draining}, {@code unlisted} or {@code removed}. */
    public record Host(String name, String address, String state, boolean isUp, int replicas) {}

    /** A group. A voter is missing if its host is down or has lost the replica. */
    public record Group(String name, List<String> voters, List<String> missing) {}

    /** Waits for the catalog's lock. */
    public static HostsView of(GroupCatalog catalog) {
        synchronized (catalog) {
            Set<NodeId> up = new TreeSet<>(catalog.host.reachable());
            if (!catalog.hosts.isRejected()) {
                up.add(catalog.self);
            }
            List<Host> hosts = new ArrayList<>();
            List<String> problems = new ArrayList<>();
            catalog.roster().hosts().forEach((name, host) -> {
                int replicas = catalog.namesOn(name).size();
                if (host.isMember() || replicas > 0) {
                    String state = host.state().name().toLowerCase(Locale.ROOT);
                    hosts.add(new Host(name.value(), host.address(), state, up.contains(name), replicas));
                }
                if (up.contains(name)) {
                    return;
                }
                if (name.equals(catalog.self)
                        || catalog.host.rejectedDiskOf(name).isPresent()) {
                    problems.add(whyRejected(name));
                } else if (replicas > 0) {
                    problems.add("host " + name + " is down; start it, or see `balsa host replace`"
                            + (catalog.isAutomatic ? "" : ManualStarts.TO_CONNECT));
                }
            });
            catalog.hosts
                    .unrelated()
                    .forEach(
                            name -> problems.add(
                                    "host " + name
                                            + " belongs to another cluster with the same clusterId, and is ignored. Correct the lists;"
                                            + " a new host that has created groups before it met this cluster needs an empty data directory and join()"));
            catalog.names().forEach(name -> name.conflict(catalog.self).ifPresent(problems::add));
            List<String> warnings = new ArrayList<>();
            for (Name name : catalog.names()) {
                Restore.whatIsMissing(name, catalog)
                        .ifPresent(lack -> (lack.isWarning() ? warnings : problems).add(lack.text()));
            }
            List<Group> groups = catalog.names().stream()
                    .filter(name -> name.known.phase() == Incarnation.Phase.ACTIVE)
                    .map(name -> groupOf(catalog, name, up))
                    .filter(group -> !group.voters().isEmpty())
                    .toList();
            return new HostsView(
                    catalog.self.value(), hosts, groups, problems, catalog.host.restoreProblems(), warnings);
        }
    }

    private static Group groupOf(GroupCatalog catalog, Name name, Set<NodeId> up) {
        // A group from a list acknowledges writes before the catalog has noted its members.
        List<NodeId> voters = catalog.host
                .running(name.group)
                .filter(replica -> name.known.mayBeUnborn())
                .map(replica -> replica.node().members().voters())
                .orElse(name.known.voters());
        return new Group(
                name.group,
                voters.stream().map(NodeId::name).toList(),
                voters.stream()
                        .filter(id -> !up.contains(Incarnation.hostOf(id)) || catalog.isLost(name, id))
                        .map(NodeId::name)
                        .toList());
    }

    /** Why groups may be missing from this view; empty if none are. */
    public Optional<String> whyIncomplete() {
        return 2 * hosts.stream().filter(Host::isUp).count() > hosts.size()
                ? Optional.empty()
                : Optional.of("host " + self + " reaches no majority of the hosts, so it may not know all groups");
    }

    /** The addresses of the running hosts of a group's voters. */
    public List<String> addressesOf(Group group) {
        return hosts.stream()
                .filter(host -> host.isUp() && group.voters().contains(host.name()))
                .map(Host::address)
                .toList();
    }

    /** Says that a host runs on another data directory than its peers know, and what to do. */
    public static String whyRejected(NodeId host) {
        return "host " + host
                + " does not have the data directory that the other hosts know, so its replicas don't run."
                + " Start it with that directory; if that is lost, " + wayBack(host);
    }

    /** How a host that has lost its data gets its replicas back. */
    public static String wayBack(NodeId host) {
        return "start the host with an empty data directory, and run `balsa host replace " + host
                + "`, or call hosts().replace(\"" + host + "\", \"" + host + "\") on another host"
                + ManualStarts.ELSEWHERE;
    }

    /** Those of the hosts, and then those of the groups. */
    public List<String> problems() {
        return Stream.concat(
                        Stream.concat(hostProblems.stream(), restoreProblems.stream()),
                        groups.stream()
                                .filter(group -> !group.missing().isEmpty())
                                .map(group ->
                                        "group '" + group.name() + "' has no working replica on " + group.missing()))
                .toList();
    }

    byte[] encode() {
        List<String> lines = new ArrayList<>(List.of(self));
        hosts.forEach(host -> lines.add("host\t" + host.name() + "\t" + host.address() + "\t" + host.state() + "\t"
                + host.isUp() + "\t" + host.replicas()));
        groups.forEach(group -> lines.add("group\t" + group.name() + "\t" + String.join(",", group.voters()) + "\t"
                + String.join(",", group.missing())));
        hostProblems.forEach(problem -> lines.add("problem\t" + problem));
        restoreProblems.forEach(problem -> lines.add("restore\t" + problem));
        warnings.forEach(warning -> lines.add("warning\t" + warning));
        return String.join("\n", lines).getBytes(UTF_8);
    }

    /** Reads the response to {@link HostService#view}. Skips the lines and fields of later versions. */
    public static HostsView decode(byte[] bytes) throws IOException {
        List<String[]> lines = new String(bytes, UTF_8)
                .lines()
                .map(line -> line.split("\t", -1))
                .toList();
        try {
            return new HostsView(
                    lines.get(0)[0],
                    ofKind(lines, "host")
                            .map(host -> new Host(
                                    host[1],
                                    host[2],
                                    host[3],
                                    Boolean.parseBoolean(host[4]),
                                    Integer.parseInt(host[5])))
                            .toList(),
                    // The name is validated, since it becomes that of a backup file.
                    ofKind(lines, "group")
                            .map(group -> new Group(NodeId.of(group[1]).value(), names(group[2]), names(group[3])))
                            .toList(),
                    ofKind(lines, "problem").map(problem -> problem[1]).toList(),
                    ofKind(lines, "restore").map(problem -> problem[1]).toList(),
                    ofKind(lines, "warning").map(warning -> warning[1]).toList());
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new IOException("the list of hosts is malformed", e);
        }
    }

    private static Stream<String[]> ofKind(List<String[]> lines, String kind) {
        return lines.stream().skip(1).filter(fields -> fields[0].equals(kind));
    }

    private static List<String> names(String text) {
        return Roster.decodeIds(text).stream().map(NodeId::value).toList();
    }
}
