package io.balsa.typed.internal.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.typed.internal.codec.OrderLines;
import io.balsa.typed.internal.codec.SchemaLine;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A set of lines that this build knows, such as the schema that a group has adopted. Immutable. */
public final class GroupSchema implements Predicate<SchemaLine> {
    /** The schema of a group that has applied no command yet. */
    public static final GroupSchema EMPTY = new GroupSchema(List.of());

    private final List<SchemaLine> lines;
    private final BitSet ids = new BitSet();
    private final long fingerprint;

    GroupSchema(Collection<SchemaLine> lines) {
        this.lines = lines.stream()
                .distinct()
                .sorted(Comparator.comparing(SchemaLine::text))
                .toList();
        lines.stream().filter(line -> line.id() != SchemaLine.NO_ID).forEach(line -> ids.set(line.id()));
        this.fingerprint = fingerprintOf(texts());
    }

    static long fingerprintOf(List<String> texts) {
        return ByteBuffer.wrap(sha256().digest(String.join("\n", texts).getBytes(UTF_8)))
                .getLong();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Override
    public boolean test(SchemaLine line) {
        return line.id() == SchemaLine.NO_ID ? lines.contains(line) : ids.get(line.id());
    }

    public boolean isEmpty() {
        return lines.isEmpty();
    }

    /** Whether a group with this schema has data, and still writes it in format 1. */
    boolean hasFormat1() {
        return !isEmpty() && !test(SchemaLine.FORMAT_2);
    }

    /** Equal for equal lines, in any build. */
    public long fingerprint() {
        return fingerprint;
    }

    List<SchemaLine> lines() {
        return lines;
    }

    /** In their sorted order. */
    public List<String> texts() {
        return lines.stream().map(SchemaLine::text).toList();
    }

    public GroupSchema with(GroupSchema other) {
        return new GroupSchema(
                Stream.concat(lines.stream(), other.lines.stream()).toList());
    }

    public GroupSchema without(GroupSchema other) {
        return new GroupSchema(lines.stream().filter(other.negate()).toList());
    }

    /** The lines that another schema lacks, except for the orders that it only states in another way. */
    public GroupSchema droppedBy(GroupSchema other) {
        Set<String> subjects = other.texts().stream().map(OrderLines::subjectOf).collect(Collectors.toSet());
        return new GroupSchema(lines.stream()
                .filter(line -> !subjects.contains(OrderLines.subjectOf(line.text())))
                .toList());
    }

    /** Whether another schema has all lines of this one. */
    boolean isWithin(GroupSchema other) {
        return lines.stream().allMatch(other);
    }

    /** Whether two schemas differ in one of these lines. */
    boolean tellsApart(GroupSchema one, GroupSchema other) {
        return lines.stream().anyMatch(line -> one.test(line) != other.test(line));
    }
}
