package io.balsa.statemachine.internal.state;

import static io.balsa.statemachine.internal.state.FieldFormats.nameOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.state.FieldFormats.Row;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** An older server ignores a field that it does not know. So the replicas of a mixed cluster diverge, unless the field has a newer format. */
class FieldFormatsTest {
    /** The newest formats of the latest release, and the checksum of the rows that they have. Only a release changes these. */
    private static final int RELEASED_COMMAND = 12;

    private static final int RELEASED_SNAPSHOT = 10;
    private static final int RELEASED_CHECKSUM = -1_248_182_917;

    private static FieldFormats listed;
    private static Set<Command> commands;

    @BeforeAll
    static void readListAndBuildCommands() throws IOException {
        listed = new FieldFormats();
        List<Command> singles = samplesOf(Command.getDefaultInstance()).stream()
                .map(Command.class::cast)
                .toList();
        commands = new LinkedHashSet<>(singles);
        // The check of one field must not hide another, so each that raises the format of its operation is combined
        // with all others.
        for (Command newer : singles) {
            Command older = (Command) listed.asOf(listed.neededBy(newer) - 1, newer);
            if (listed.neededBy(newer) > FormatVersions.FIRST && older.getOperationCase() == newer.getOperationCase()) {
                singles.stream()
                        .filter(other -> newer.getOperationCase() == Command.OperationCase.OPERATION_NOT_SET
                                || newer.getOperationCase() == other.getOperationCase())
                        .forEach(other ->
                                commands.add(other.toBuilder().mergeFrom(newer).build()));
            }
        }
    }

    @Test
    void eachFieldOfACommandIsListed() {
        assertListed(
                Command.getDescriptor(),
                Row::command,
                "Older servers would ignore these parts of a command, and diverge. List them in statemachine/"
                        + FieldFormats.FILE
                        + " with a command format above " + RELEASED_COMMAND
                        + ", raise FormatVersions.COMMAND to it, and handle them in"
                        + " FormatVersions.neededBy and asOfItsFormat, also inside a transaction");
    }

    @Test
    void eachFieldOfASnapshotIsListed() {
        assertListed(
                SnapshotRecord.getDescriptor(),
                Row::snapshot,
                "Older servers would ignore these parts of a snapshot, and diverge. List them in statemachine/"
                        + FieldFormats.FILE
                        + " with a snapshot format above " + RELEASED_SNAPSHOT
                        + ", raise FormatVersions.SNAPSHOT to it, and let"
                        + " StateSnapshot choose it for a state that may have them");
    }

    @Test
    void releasedFormatsDoNotChange() {
        List<String> released = new ArrayList<>();
        for (Row row : listed.rows()) {
            if (row.command() > 0 && row.command() <= RELEASED_COMMAND) {
                released.add(row.declaration() + " command " + row.command() + " " + row.mark());
            }
            if (row.snapshot() > 0 && row.snapshot() <= RELEASED_SNAPSHOT) {
                released.add(row.declaration() + " snapshot " + row.snapshot());
            }
        }
        assertThat(released.hashCode())
                .as(
                        "Command formats up to %s and snapshot formats up to %s are released. Restore their rows, and give a new field a newer format",
                        RELEASED_COMMAND, RELEASED_SNAPSHOT)
                .isEqualTo(RELEASED_CHECKSUM);
    }

    @Test
    void thisVersionKnowsEachListedFormat() {
        assertThat(listed.rows().stream()
                        .filter(row ->
                                row.command() > FormatVersions.COMMAND || row.snapshot() > FormatVersions.SNAPSHOT))
                .as("Raise FormatVersions.COMMAND or SNAPSHOT, and add the format to docs/internals/formats.md")
                .isEmpty();
    }

    @Test
    void aCommandNeedsTheFormatOfItsNewestField() {
        assertThat(commands)
                .anyMatch(command -> command.hasInNewSession()
                        && command.getPreparePart().getPart().getOtherwiseList().stream()
                                .anyMatch(action ->
                                        action.getUpdateCounter().getAdd().getHasFloor()));
        for (Command command : commands) {
            assertThat(FormatVersions.neededBy(command))
                    .as("FormatVersions.neededBy must return the listed format for%n%s", command)
                    .isEqualTo(listed.neededBy(command));
        }
    }

    @Test
    void aCommandLosesExactlyTheFieldsThatAreNewerThanItsVersion() {
        for (Command sample : commands) {
            for (int version = listed.neededBy(sample); version >= FormatVersions.FIRST; version--) {
                Command command = sample.toBuilder().setVersion(version).build();
                assertThat(FormatVersions.asOfItsFormat(command))
                        .as(() -> "FormatVersions.asOfItsFormat must remove the newer fields, and only those, of\n"
                                + command)
                        .isEqualTo(listed.asOf(version, command));
            }
        }
    }

    private static void assertListed(Descriptor root, ToIntFunction<Row> format, String remedy) {
        Set<String> declared = new TreeSet<>();
        addDeclarations(root, declared);
        List<String> rows = listed.rows().stream()
                .filter(row -> format.applyAsInt(row) > 0)
                .map(Row::declaration)
                .toList();
        assertThat(rows.stream().filter(row -> !declared.contains(row)))
                .as("Stored data may have these. Restore their names, numbers and types")
                .isEmpty();
        assertThat(declared.stream().filter(field -> !rows.contains(field)))
                .as(remedy)
                .isEmpty();
    }

    private static void addDeclarations(Descriptor message, Set<String> declared) {
        for (FieldDescriptor field : message.getFields()) {
            String type = field.getType().name().toLowerCase(Locale.ROOT);
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                type = nameOf(field.getMessageType());
                addDeclarations(field.getMessageType(), declared);
            } else if (field.getType() == FieldDescriptor.Type.ENUM) {
                type = nameOf(field.getEnumType());
                field.getEnumType()
                        .getValues()
                        .forEach(value -> declared.add(nameOf(value) + " " + value.getNumber() + " value"));
            }
            declared.add(nameOf(field) + " " + field.getNumber() + " " + type + (field.isRepeated() ? "[]" : ""));
        }
    }

    /** The empty message, and one for each field and enum value at each place where it can occur. */
    private static List<Message> samplesOf(Message empty) {
        List<Message> samples = new ArrayList<>(List.of(empty));
        for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
            valuesOf(empty, field)
                    .map(value -> empty.toBuilder()
                            .setField(field, field.isRepeated() ? List.of(value) : value)
                            .build())
                    .forEach(samples::add);
        }
        return samples;
    }

    private static Stream<?> valuesOf(Message parent, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT -> Stream.of(1);
            case LONG -> Stream.of(1L);
            case FLOAT -> Stream.of(1f);
            case DOUBLE -> Stream.of(1d);
            case BOOLEAN -> Stream.of(true);
            case STRING -> Stream.of("a");
            case BYTE_STRING -> Stream.of(ByteString.copyFromUtf8("a"));
            case ENUM -> field.getEnumType().getValues().stream();
            case MESSAGE ->
                samplesOf(parent.toBuilder().newBuilderForField(field).build()).stream();
        };
    }
}
