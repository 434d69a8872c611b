package io.balsa.statemachine.internal.state;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Message;
import io.balsa.statemachine.internal.proto.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The list {@value #FILE}, and what follows from it for a command. It is the model against which {@link FormatVersions} is tested. */
final class FieldFormats {
    static final String FILE = "src/test/resources/field-formats.txt";

    /** A format is 0 if commands, or snapshots, can't contain the field. */
    record Row(String declaration, int command, int snapshot, String mark) {}

    private final Map<String, Row> rows = new TreeMap<>();

    FieldFormats() throws IOException {
        for (String line : Files.readAllLines(Path.of(FILE))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                List<String> cells = List.of((line + " ").split(" +", -1));
                String declaration = String.join(" ", cells.subList(0, 3));
                rows.put(cells.get(0), new Row(declaration, format(cells.get(3)), format(cells.get(4)), cells.get(5)));
            }
        }
    }

    private static int format(String cell) {
        return cell.equals("-") ? 0 : Integer.parseInt(cell);
    }

    /** Sorted by name. */
    Collection<Row> rows() {
        return rows.values();
    }

    static String nameOf(GenericDescriptor element) {
        return element.getFullName().substring(element.getFile().getPackage().length() + 1);
    }

    /** The version that a command must have. */
    int neededBy(Message command) {
        return neededBy(command, false);
    }

    private int neededBy(Object value, boolean isInTransaction) {
        if (value instanceof EnumValueDescriptor constant) {
            return formatOf(constant, isInTransaction);
        }
        int needed = FormatVersions.FIRST;
        if (value instanceof List<?> elements) {
            for (Object element : elements) {
                needed = Math.max(needed, neededBy(element, isInTransaction));
            }
        } else if (value instanceof Message message) {
            boolean isInside = isInTransaction || message instanceof Action;
            for (Map.Entry<FieldDescriptor, Object> field :
                    message.getAllFields().entrySet()) {
                needed = Math.max(
                        needed, Math.max(formatOf(field.getKey(), isInside), neededBy(field.getValue(), isInside)));
            }
        }
        return needed;
    }

    /** Drops the fields that a server of a format does not know, unless all servers ignore them. It keeps unknown enum values, as Protobuf does. */
    Message asOf(int format, Message command) {
        return (Message) asOf(format, command, false);
    }

    private Object asOf(int format, Object value, boolean isInTransaction) {
        if (value instanceof List<?> elements) {
            return elements.stream()
                    .map(element -> asOf(format, element, isInTransaction))
                    .toList();
        }
        if (!(value instanceof Message message)) {
            return value;
        }
        boolean isInside = isInTransaction || message instanceof Action;
        Message.Builder known = message.newBuilderForType();
        message.getAllFields().forEach((field, content) -> {
            if (formatOf(field, isInside) <= format) {
                known.setField(field, asOf(format, content, isInside));
            }
        });
        return known.build();
    }

    /** One test reports an unlisted field, so it counts as old here. */
    private int formatOf(GenericDescriptor element, boolean isInTransaction) {
        Row row = rows.get(nameOf(element));
        return row == null
                        || row.mark().equals("deferred")
                        || (isInTransaction && row.mark().equals("not-in-transactions"))
                ? FormatVersions.FIRST
                : row.command();
    }
}
