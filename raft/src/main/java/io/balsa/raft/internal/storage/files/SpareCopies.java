package io.balsa.raft.internal.storage.files;

/** Copies of a group's former data, which may be deleted when its current data lacks disk space. Thread-safe. */
public interface SpareCopies {
    /** Of a group that keeps none. */
    SpareCopies NONE = new SpareCopies() {
        @Override
        public boolean free(long usableBytes) {
            return false;
        }

        @Override
        public String remedy() {
            return "";
        }
    };

    /** Deletes copies until the disk has so many usable bytes, if that is permitted and possible. Returns whether it has deleted any. */
    boolean free(long usableBytes);

    /** What to append to the message of a shortage; may be empty. */
    String remedy();
}
