package io.balsa.statemachine.session;

import java.util.List;
import java.util.stream.Stream;

/**
 * One level below a prefix, at one revision: the keys that lie directly there, and the folders that hold all others.
 * Immutable.
 *
 * <p>With the keys {@code app/a}, {@code app/b/1} and {@code app/b/2}, the prefix {@code app/} and the delimiter
 * {@code /}, it has the key {@code app/a} and the folder {@code app/b/}. A folder exists as long as a key begins with
 * its name.
 *
 * @see KeyValues#listChildren
 */
public final class KeyChildren {
    private final List<KeyInfo> keys;
    private final List<String> folders;
    private final long revision;
    private final boolean more;

    /** Creates a listing, for example as the result of a mock. */
    public KeyChildren(List<KeyInfo> keys, List<String> folders, long revision, boolean more) {
        this.keys = List.copyOf(keys);
        this.folders = List.copyOf(folders);
        this.revision = revision;
        this.more = more;
    }

    /** The keys that have no delimiter after the prefix, sorted. That includes a key that equals the prefix. */
    public List<KeyInfo> keys() {
        return keys;
    }

    /** The other keys up to and including their first delimiter after the prefix, sorted, and each once. */
    public List<String> folders() {
        return folders;
    }

    /** The keys and folders together, sorted by the bytes of their UTF-8. Each begins with the prefix. */
    public List<String> names() {
        return Stream.concat(keys.stream().map(KeyInfo::key), folders.stream())
                .sorted(UnicodeText::compare)
                .toList();
    }

    /** The log index of the entry whose state this shows. */
    public long revision() {
        return revision;
    }

    /** Whether further keys or folders follow. {@link KeyRange#after(KeyChildren)} asks for them. */
    public boolean more() {
        return more;
    }

    @Override
    public String toString() {
        return keys.size() + " keys and " + folders.size() + " folders at revision " + revision;
    }
}
