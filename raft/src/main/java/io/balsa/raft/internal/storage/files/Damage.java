package io.balsa.raft.internal.storage.files;

import java.nio.file.Path;

/**
 * A damaged place in the data of a node.
 *
 * @param position in the file, in bytes
 */
public record Damage(Path file, long position, String what) {
    @Override
    public String toString() {
        return file + " at position " + position + ": " + what;
    }
}
