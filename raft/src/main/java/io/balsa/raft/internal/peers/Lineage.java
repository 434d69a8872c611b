package io.balsa.raft.internal.peers;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The marks of a data directory, by which other servers recognise an old copy. The directory gets a new mark, a random
 * number, before its server first speaks to another one, and about once a minute while it writes. After a directory was
 * copied, each copy lacks the marks that the other gets.
 *
 * @param number of the last mark, from 1; 0 for a directory without marks, which older versions of Balsa leave
 * @param marks the latest ones, the newest at the end
 */
public record Lineage(long number, List<Long> marks) {
    /** The lineage of a directory without marks. */
    public static final Lineage NONE = new Lineage(0, List.of());

    /** The number of marks that are kept. A server that missed more than this can't tell two copies apart. */
    public static final int MAX_MARKS = 32;

    private static final int RADIX = 16;

    public Lineage {
        marks = List.copyOf(marks);
        if (marks.size() > Math.min(number, MAX_MARKS) || marks.isEmpty() != (number == 0)) {
            throw new IllegalArgumentException(marks.size() + " marks, the last of them number " + number);
        }
    }

    /** This lineage with one more mark. */
    public Lineage next(long mark) {
        List<Long> more = new ArrayList<>(marks.subList(Math.max(0, marks.size() - MAX_MARKS + 1), marks.size()));
        more.add(mark);
        return new Lineage(number + 1, more);
    }

    /** Whether this may be a later state of the directory than another one, as far as the remaining marks tell. */
    public boolean continues(Lineage earlier) {
        if (earlier.number == 0 || number == 0) {
            return true;
        }
        long since = number - earlier.number;
        return since >= marks.size()
                || (since >= 0
                        && marks.get(marks.size() - 1 - (int) since)
                                .equals(earlier.marks.get(earlier.marks.size() - 1)));
    }

    /** Whether this is certainly a later state of the directory: it still has the other one's last mark. */
    public boolean includes(Lineage earlier) {
        return earlier.number > number - marks.size() && earlier.number <= number && continues(earlier);
    }

    /** This lineage with only its last mark, which is enough to recognise later states. */
    public Lineage latest() {
        return number == 0 ? NONE : new Lineage(number, marks.subList(marks.size() - 1, marks.size()));
    }

    /** The text form, without blanks. */
    public String encode() {
        StringBuilder text = new StringBuilder(Long.toString(number));
        marks.forEach(mark -> text.append(',').append(HexFormat.of().toHexDigits(mark)));
        return text.toString();
    }

    /**
     * Reads the text that {@link #encode} returned.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static Lineage decode(String word) {
        String[] parts = word.split(",", -1);
        List<Long> marks = new ArrayList<>();
        for (int i = 1; i < parts.length; i++) {
            marks.add(Long.parseUnsignedLong(parts[i], RADIX));
        }
        return new Lineage(Long.parseLong(parts[0]), marks);
    }
}
