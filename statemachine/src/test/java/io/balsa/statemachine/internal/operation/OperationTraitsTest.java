package io.balsa.statemachine.internal.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.balsa.statemachine.internal.operation.OperationTraits.Permission;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OperationTraitsTest {
    /** Otherwise the permission would be checked for another string than the name. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OPERATION_NOT_SET")
    void anOperationWithAPermissionForANameSaysWhereThatIs(Command.OperationCase operation) {
        OperationTraits traits = OperationTraits.of(operation);
        assertThat(traits.format()).isBetween(1, FormatVersions.COMMAND);
        if (Set.of(Permission.ANY_USER, Permission.ADMINISTER).contains(traits.permission())) {
            return;
        }
        FieldDescriptor field = Command.getDescriptor()
                .findFieldByNumber(operation.getNumber())
                .getMessageType()
                .findFieldByNumber(traits.nameField());
        Set<String> names = operation == Command.OperationCase.REGISTER_SERVICE
                ? Set.of("instance")
                : Set.of("name", "key", "prefix");
        assertThat(field.getName()).isIn(names);
    }
}
