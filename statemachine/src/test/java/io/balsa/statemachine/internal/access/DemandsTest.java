package io.balsa.statemachine.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.ChangeAccess;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.Transact;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Each request of the protocol has its right here. A new one must be added, or a test fails. */
class DemandsTest {
    private static final String NAME = "some/name";

    private static final Map<String, String> COMMANDS = Map.ofEntries(
            Map.entry("open_session", "session open: each user"),
            Map.entry("keep_alive", "session renew: each user"),
            Map.entry("close_session", "session close: each user"),
            Map.entry("acquire_lock", "lock acquire some/name: LOCK"),
            Map.entry("renew_lock", "lock renew some/name: LOCK"),
            Map.entry("release_lock", "lock release some/name: LOCK"),
            Map.entry("cancel_acquire", "lock cancel some/name: LOCK"),
            Map.entry("register_service", "service register some/name: REGISTER"),
            Map.entry("deregister_service", "service deregister some/name: REGISTER"),
            Map.entry("report_check", "service check some/name: REGISTER"),
            Map.entry("put", "kv put some/name: WRITE"),
            Map.entry("delete", "kv delete some/name: WRITE"),
            Map.entry("compare_and_set", "kv cas some/name: WRITE"),
            Map.entry("delete_keys", "kv delete some/name: WRITE"),
            Map.entry("transact", "txn: each user"),
            Map.entry("prepare_part", "txn prepare: each user"),
            Map.entry("commit_parts", "txn commit: each user"),
            Map.entry("finish_parts", "txn finish: each user"),
            Map.entry("settle_transaction", "txn settle: each user"),
            Map.entry("forget_transactions", "txn forget: each user"),
            Map.entry("identify_group", "txn identify: each user"),
            Map.entry("use_format", "unknown command: ADMINISTER"),
            Map.entry("update_counter", "counter change some/name: WRITE"),
            Map.entry("arrive_at_barrier", "barrier arrive some/name: WRITE"),
            Map.entry("leave_barrier", "barrier leave some/name: WRITE"),
            Map.entry("change_access", "unknown command: ADMINISTER"));

    private static final Map<String, String> QUERIES = Map.ofEntries(
            Map.entry("get_lock", "lock show some/name: LOCK or READ"),
            Map.entry("await_lock", "lock await some/name: LOCK or READ"),
            Map.entry("list_locks", "lock list some/name: LOCK or READ"),
            Map.entry("watch_lock", "lock watch some/name: LOCK or READ"),
            Map.entry("list_services", "service list some/name: READ or REGISTER"),
            Map.entry("watch_services", "service watch some/name: READ or REGISTER"),
            Map.entry("get_key", "kv get some/name: READ or WRITE"),
            Map.entry("list_keys", "kv list some/name: READ or WRITE"),
            Map.entry("watch_key", "kv watch some/name: READ or WRITE"),
            Map.entry("watch_keys", "kv watch some/name: READ or WRITE"),
            Map.entry("get_session", "session show: each user"),
            Map.entry("get_counter", "counter get some/name: READ or WRITE"),
            Map.entry("await_counter", "counter await some/name: READ or WRITE"),
            Map.entry("get_barrier", "barrier show some/name: READ or WRITE"),
            Map.entry("await_barrier", "barrier await some/name: READ or WRITE"),
            Map.entry("list_parts", "txn list: each user"),
            Map.entry("list_access", "user list: ADMINISTER"));

    private static final Map<String, String> CHANGES = Map.ofEntries(
            Map.entry("add_user", "user add some/name: ADMINISTER"),
            Map.entry("prepare_user", "user add --prepare some/name: ADMINISTER"),
            Map.entry("set_password", "user passwd some/name: ADMINISTER"),
            Map.entry("remove_user", "user remove some/name: ADMINISTER"),
            Map.entry("grant_roles", "user grant some/name: ADMINISTER"),
            Map.entry("revoke_roles", "user revoke some/name: ADMINISTER"),
            Map.entry("add_token", "user token some/name: ADMINISTER"),
            Map.entry("remove_token", "user revoke-token 0: ADMINISTER"),
            Map.entry("add_role", "role add some/name: ADMINISTER"),
            Map.entry("remove_role", "role remove some/name: ADMINISTER"),
            Map.entry("grant_rights", "role grant some/name: ADMINISTER"),
            Map.entry("revoke_rights", "role revoke some/name: ADMINISTER"));

    private static String text(Demand demand) {
        String rights = demand.rights().isEmpty()
                ? "each user"
                : demand.rights().stream().map(Right::name).sorted().collect(Collectors.joining(" or "));
        return demand.operation() + (demand.name().isEmpty() ? "" : " " + demand.name()) + ": " + rights;
    }

    /** Fills each text of an operation with the name, so that no other field can be taken for it by chance. */
    private static Message withName(Message prototype, String operation) {
        FieldDescriptor field = prototype.getDescriptorForType().findFieldByName(operation);
        Message.Builder builder = prototype.newBuilderForType();
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return builder.setField(field, field.getJavaType() == FieldDescriptor.JavaType.STRING ? NAME : 0L)
                    .build();
        }
        Message.Builder content = builder.newBuilderForField(field);
        for (FieldDescriptor inner : field.getMessageType().getFields()) {
            if (List.of("name", "key", "prefix", "user").contains(inner.getName())) {
                content.setField(inner, NAME);
            } else if (inner.getName().equals("instance")) {
                content.setField(
                        inner, ServiceInstance.newBuilder().setName(NAME).build());
            }
        }
        return builder.setField(field, content.build()).build();
    }

    private static List<String> operationsOf(Message prototype) {
        return prototype.getDescriptorForType().getOneofs().get(0).getFields().stream()
                .map(FieldDescriptor::getName)
                .toList();
    }

    @Test
    void eachCommandNeedsTheListedRight() {
        assertThat(operationsOf(Command.getDefaultInstance())).containsExactlyInAnyOrderElementsOf(COMMANDS.keySet());
        COMMANDS.forEach((operation, expected) -> assertThat(text(Demands.ofCommand(
                        withName(Command.getDefaultInstance(), operation).toByteArray())))
                .isEqualTo(expected));
    }

    /** A condition needs the right to read what it compares. */
    @Test
    void aTransactionNeedsTheRightOfEachPart() {
        Map<String, String> parts = new TreeMap<>();
        for (String condition : operationsOf(Condition.getDefaultInstance())) {
            Condition part = (Condition) withName(Condition.getDefaultInstance(), condition);
            parts.put(condition, partOf(Transact.newBuilder().addConditions(part)));
        }
        for (String action : operationsOf(Action.getDefaultInstance())) {
            Action part = (Action) withName(Action.getDefaultInstance(), action);
            String needs = partOf(Transact.newBuilder().addThen(part));
            assertThat(partOf(Transact.newBuilder().addOtherwise(part))).isEqualTo(needs);
            assertThat(needs).isEqualTo(action.startsWith("get") ? QUERIES.get(action) : COMMANDS.get(action));
        }

        assertThat(parts)
                .isEqualTo(Map.of(
                        "key", "kv get some/name: READ or WRITE",
                        "keys", "kv list some/name: READ or WRITE",
                        "lock", "lock show some/name: LOCK or READ",
                        "counter", "counter get some/name: READ or WRITE",
                        "service", "service list some/name: READ or REGISTER"));
        assertThat(partOf(Transact.newBuilder().addThen(Action.getDefaultInstance())))
                .isEqualTo("unknown command: ADMINISTER");
    }

    /** Until the transaction ends, other clients can't write what a part compares. */
    @Test
    void aPreparedPartNeedsTheRightToWriteWhatItReads() {
        Transact.Builder part =
                Transact.newBuilder().addConditions((Condition) withName(Condition.getDefaultInstance(), "key"));
        Demand demand = Demands.ofCommand(Command.newBuilder()
                .setPreparePart(PreparePart.newBuilder().setPart(part))
                .build()
                .toByteArray());
        assertThat(text(demand.parts().get(0))).isEqualTo("kv get some/name: WRITE");
    }

    private static String partOf(Transact.Builder transact) {
        Demand demand = Demands.ofCommand(
                Command.newBuilder().setTransact(transact).build().toByteArray());
        assertThat(demand.parts()).hasSize(1);
        return text(demand.parts().get(0));
    }

    @Test
    void eachQueryNeedsTheListedRight() {
        assertThat(operationsOf(Query.getDefaultInstance())).containsExactlyInAnyOrderElementsOf(QUERIES.keySet());
        QUERIES.forEach((operation, expected) -> assertThat(text(Demands.ofQuery(
                        withName(Query.getDefaultInstance(), operation).toByteArray())))
                .isEqualTo(expected));
    }

    @Test
    void eachChangeOfUsersNeedsTheRightToAdminister() {
        assertThat(operationsOf(ChangeAccess.getDefaultInstance()))
                .containsExactlyInAnyOrderElementsOf(CHANGES.keySet());
        CHANGES.forEach((change, expected) -> assertThat(text(Demands.ofCommand(Command.newBuilder()
                        .setChangeAccess((ChangeAccess) withName(ChangeAccess.getDefaultInstance(), change))
                        .build()
                        .toByteArray())))
                .isEqualTo(expected));
    }

    @Test
    void eachOtherRequestNeedsTheListedRight() {
        Map<Class<?>, String> expected = Map.of(
                ClientRequest.Propose.class, "unknown command: ADMINISTER",
                ClientRequest.Read.class, "unknown query: ADMINISTER",
                ClientRequest.Status.class, "status: each user",
                // The client port unwraps it before any check.
                ClientRequest.Forward.class, "unknown: ADMINISTER",
                ClientRequest.ForPart.class, "unknown: ADMINISTER",
                ClientRequest.SnapshotPart.class, "backup save: ADMINISTER",
                ClientRequest.ChangeMembership.class, "member change: ADMINISTER",
                ClientRequest.TransferLeadership.class, "leader transfer: ADMINISTER");
        List<ClientRequest> requests = List.of(
                new ClientRequest.Propose(new byte[0]),
                new ClientRequest.Read(ReadConsistency.LOCAL, 0, new byte[0], 1),
                new ClientRequest.Status(),
                new ClientRequest.ForPart("maps", new byte[0], false, 1),
                new ClientRequest.Forward(new ClientRequest.Status()),
                ClientRequest.SnapshotPart.FIRST,
                new ClientRequest.ChangeMembership(new MembershipChange.Remove(NodeId.of("n1"))),
                new ClientRequest.TransferLeadership(Optional.empty()));

        assertThat(ClientRequest.class.getPermittedSubclasses()).containsExactlyInAnyOrderElementsOf(expected.keySet());
        assertThat(requests).allSatisfy(request -> assertThat(text(Demands.of(request)))
                .isEqualTo(expected.get(request.getClass())));
    }

    /** Protobuf takes the last operation, or merges two of the same kind. So a right for one name could be used for another one. */
    @Test
    void aSecondOperationOrNameNeedsTheRightToAdminister() {
        byte[] allowed = put("mine/a");
        byte[] other = put("yours/a");
        assertThat(Demands.ofCommand(joined(allowed, other)).rights()).isEqualTo(Set.of(Right.ADMINISTER));
        assertThat(Demands.ofCommand(joined(allowed, new byte[] {(byte) 0xfa, 1, 0}))
                        .rights())
                .as("with an operation of a newer version")
                .isEqualTo(Set.of(Right.ADMINISTER));

        ByteString twoKeys = Put.newBuilder()
                .setKey("mine/a")
                .build()
                .toByteString()
                .concat(Put.newBuilder().setKey("yours/a").build().toByteString());
        assertThat(Demands.ofCommand(field(Command.PUT_FIELD_NUMBER, twoKeys)).rights())
                .isEqualTo(Set.of(Right.ADMINISTER));

        ByteString instance = RegisterService.newBuilder()
                .setInstance(ServiceInstance.newBuilder().setName("mine"))
                .build()
                .toByteString();
        assertThat(Demands.ofCommand(field(Command.REGISTER_SERVICE_FIELD_NUMBER, instance.concat(instance)))
                        .rights())
                .isEqualTo(Set.of(Right.ADMINISTER));
    }

    /** The state machine takes the last user, which is that of the server. */
    @Test
    void theUserOfACommandCannotBeForged() throws Exception {
        UserRights shop = UserRights.of("shop", List.of(), List.of());
        byte[] forged = Command.newBuilder()
                .setUser("admin")
                .setPut(Put.newBuilder().setKey("a"))
                .build()
                .toByteArray();
        Command marked = Command.parseFrom(shop.mark(forged));
        assertThat(marked.getUser()).isEqualTo("shop");
        assertThat(marked.getPut().getKey()).isEqualTo("a");
        assertThat(text(Demands.ofCommand(shop.mark(forged)))).isEqualTo("kv put a: WRITE");
    }

    private static byte[] put(String key) {
        return Command.newBuilder()
                .setVersion(1)
                .setPut(Put.newBuilder().setKey(key))
                .build()
                .toByteArray();
    }

    private static byte[] field(int number, ByteString content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int tag = number << 3 | 2; tag != 0; tag >>>= 7) {
            bytes.write(tag > 0x7f ? (tag & 0x7f) | 0x80 : tag);
        }
        bytes.write(content.size());
        bytes.writeBytes(content.toByteArray());
        return bytes.toByteArray();
    }

    private static byte[] joined(byte[]... parts) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ArrayList<>(Arrays.asList(parts)).forEach(bytes::writeBytes);
        return bytes.toByteArray();
    }
}
