/**
 * What a group adds to a node: batched {@code reads}, the {@code workers} that run application code, the comparison of
 * replicas ({@code verify}), and {@code metrics}.
 */
package io.balsa.raft.internal.group;
