/**
 * Replicates the state of an application over several servers. The application implements {@link io.balsa.raft.ReplicatedState}, and
 * changes and reads its state through a group. All servers apply the same commands in the same order.
 *
 * <p>Begin with {@link io.balsa.raft.RaftGroup}, which is one group. {@link io.balsa.raft.RaftGroups} runs many groups in one process.
 *
 * <p>The classes by subject, each list beginning with the one to read first.
 *
 * <dl>
 *   <dt>One group
 *   <dd>{@code RaftGroup}, {@code GroupDescription}, {@code GroupAssembly}, {@code GroupPort},
 *       {@code GroupMemberCommands}, {@code GroupMetrics}, {@code GroupFacts}
 *   <dt>The application's state
 *   <dd>{@code ReplicatedState}, {@code CopyOnWriteState}, {@code Replica}, {@code GroupMachine}, {@code UsedStates},
 *       {@code StateChecksum}
 *   <dt>Its snapshots
 *   <dd>{@code ReplicatedStateMachine}, {@code StreamedSnapshot}, {@code TrialRestore}, {@code EmptyState},
 *       {@code UnreadableStateException}, {@code WatchedInput}
 *   <dt>Commands and queries
 *   <dd>{@code GroupCalls}, {@code GroupSession}, {@code CommandValidation}, {@code Queryable},
 *       {@code GroupQueries}, {@code RunningQueries}
 *   <dt>Leadership, and news of other members
 *   <dd>{@code LeadershipListener}, {@code LeaderListeners}, {@code GroupPeers}, {@code ApplicationVersions}
 *   <dt>Many groups in one process
 *   <dd>{@code RaftGroups}, {@code GroupsHost}, {@code GroupSetup}, {@code TriedSetup}, {@code CatalogDriver},
 *       {@code ReplicaInspector}, {@code MoveProgress}, {@code Hosts}, {@code HostProgress}, {@code HostDamage},
 *       {@code HostMemberCommands}
 *   <dt>Clients in other processes
 *   <dd>{@code RaftGroupClient}, {@code RaftGroupsClient}, {@code GroupServers}
 *   <dt>Groups in tests
 *   <dd>{@code LocalGroup}
 * </dl>
 */
package io.balsa.raft;
