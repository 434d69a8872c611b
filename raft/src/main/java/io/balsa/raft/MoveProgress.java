package io.balsa.raft;

/**
 * How far a new replica has come; see {@link RaftGroups#move}. It becomes a voter once it follows the leader closely.
 *
 * @param copiedIndex the last log entry that it has; 0 until it has installed a snapshot, if it needs one
 * @param lastIndex the last log entry of the leader
 */
public record MoveProgress(long copiedIndex, long lastIndex) {}
