/**
 * What the hosts of groups settle among themselves, beside Raft: on which of them a group may bootstrap, and which
 * should lead it. Begin with {@code BootstrapConsent}, which {@code GroupBootstraps} asks of each host, and with {@code
 * LeaderBalance}. {@code ReplicaTransport} maps replicas to hosts. Not exported.
 */
package io.balsa.raft.internal.hosts.placement;
