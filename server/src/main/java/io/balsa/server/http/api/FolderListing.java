package io.balsa.server.http.api;

import io.balsa.server.json.JsonObject;
import io.balsa.server.json.KeyJson;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyPage;
import io.balsa.statemachine.session.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lists the keys directly below a prefix, and the folders that have the others. It skips over the content of each folder, so its cost depends
 * on the size of the page and not on the number of keys.
 */
final class FolderListing {
    /** The highest character that has so many bytes in UTF-8. */
    private static final List<String> HIGHEST =
            List.of("", "\u007f", "\u07ff", "\uffff", Character.toString(Character.MAX_CODE_POINT));

    private static final int FIRST_READ_KEYS = 2;

    private final KeyRange range;
    private final String delimiter;
    private final List<Map<String, Object>> keys = new ArrayList<>();
    private final List<String> folders = new ArrayList<>();
    /** Of all keys that were read, so that it also bounds the work for those within folders. */
    private long valueBytes;
    /** The last key or folder that was listed. */
    private String last;

    private FolderListing(KeyRange range, String delimiter) {
        this.range = range;
        this.delimiter = delimiter;
        last = range.afterKey();
    }

    /**
     * Makes one page, with several reads.
     *
     * @param range its limit counts keys and folders together
     */
    static Map<String, Object> of(KeyRange range, String delimiter, Function<KeyRange, KeyPage> read) {
        FolderListing listing = new FolderListing(range, delimiter);
        boolean more = listing.fill(read);
        return new JsonObject()
                .with("keys", listing.keys)
                .with("folders", listing.folders)
                .with("more", more)
                .withIf(more, "last", listing.last);
    }

    /** Returns whether there is more. */
    private boolean fill(Function<KeyRange, KeyPage> read) {
        int count = FIRST_READ_KEYS;
        while (true) {
            String after = folderOf(last).map(FolderListing::highestKeyIn).orElse(last);
            KeyPage page = read.apply(range.after(after).first(Math.min(count, range.limit())));
            for (KeyInfo key : page.keys()) {
                if (!add(key)) {
                    return true;
                }
            }
            if (!page.more()) {
                return false;
            }
            // What is read within a folder is wasted, so reads grow only while they end outside of one.
            count = folderOf(last).isPresent() ? FIRST_READ_KEYS : Math.min(2 * count, range.limit());
        }
    }

    /** Returns false if the page is too full for it. */
    private boolean add(KeyInfo key) {
        valueBytes += Math.min(key.size(), range.valueBytes());
        Optional<String> folder = folderOf(key.key());
        if (folder.filter(last::equals).isPresent()) {
            return true;
        }
        if (keys.size() + folders.size() == range.limit() || valueBytes > StateLimit.ANSWER_BYTES.value()) {
            return false;
        }
        folder.ifPresentOrElse(
                folders::add, () -> keys.add(range.valueBytes() == 0 ? KeyJson.name(key) : KeyJson.of(key)));
        last = folder.orElse(key.key());
        return true;
    }

    private Optional<String> folderOf(String key) {
        int found = key.startsWith(range.prefix())
                ? key.indexOf(delimiter, range.prefix().length())
                : -1;
        return found < 0 ? Optional.empty() : Optional.of(key.substring(0, found + delimiter.length()));
    }

    /** A range that starts at the next prefix would do too, but needs the permission for a shorter one. */
    private static String highestKeyIn(String folder) {
        int widest = HIGHEST.size() - 1;
        int free = (int) Math.max(0, StateLimit.NAME_BYTES.value() - folder.getBytes(StandardCharsets.UTF_8).length);
        return folder + HIGHEST.get(widest).repeat(free / widest) + HIGHEST.get(free % widest);
    }
}
