package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.balsa.raft.core.EntryType;
import io.balsa.statemachine.internal.access.UserRights;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.ChangeAccess;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.FinishParts;
import io.balsa.statemachine.internal.proto.Grant;
import io.balsa.statemachine.internal.proto.IdentifyGroup;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Right;
import io.balsa.statemachine.internal.proto.Role;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.TransactionId;
import io.balsa.statemachine.internal.proto.UseFormat;
import io.balsa.statemachine.internal.proto.User;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.NewerFormatException;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Commands that are read in place have the same results and effects as those that Protobuf parses. */
class PlainCommandTest {
    private static final int STEPS = 1_500;
    private static final int SEEDS_FOR_COVERAGE = 4;

    /** Changes nothing for Protobuf, but makes {@link PlainCommand} decline the command. */
    private static final ByteString UNKNOWN_FIELD = UnknownFieldSet.newBuilder()
            .addField(9, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build()
            .toByteString();

    private static final StateMachineLimits LIMITS = StateMachineLimits.DEFAULT
            .with(StateLimit.NAME_BYTES, 12)
            .with(StateLimit.KEY_BYTES, 16)
            .with(StateLimit.VALUE_BYTES, 2_000)
            .with(StateLimit.KEYS, 5)
            .with(StateLimit.LOCKS, 3)
            .with(StateLimit.KEY_CHANGES, 50)
            .with(StateLimit.SESSION_RESULTS, 6)
            .with(StateLimit.PIPELINED_SESSION_RESULTS, 9)
            .with(StateLimit.SESSION_RESULT_BYTES, 100);

    private static final List<String> NAMES = List.of("a/1", "a/2", "a/é", "a/😀", "b/1", "", "a/éééééé");
    private static final List<String> USERS = List.of("alice", "zoë", "", UserRights.NO_USER, "nobody");
    private static final List<Integer> VALUE_BYTES = List.of(0, 1, 1, 100, 100, 1_024, 1_025, 2_001);

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("slow")
    @Tag("random")
    void agreesWithTheGeneralPathOnRandomAndMalformedCommands(long seed) {
        new Comparison(seed).run();
    }

    @Test
    void theComparisonReachesEachOutcomeWithCommandsThatAreReadInPlace() {
        Set<Object> outcomes = new HashSet<>();
        for (int seed = 1; seed <= SEEDS_FOR_COVERAGE; seed++) {
            outcomes.addAll(new Comparison(seed).run());
        }

        assertThat(outcomes)
                .contains(
                        Result.OutcomeCase.WRITTEN,
                        Result.OutcomeCase.LOCK_GRANTED,
                        Result.OutcomeCase.LOCK_QUEUED,
                        Result.OutcomeCase.LOCK_HELD,
                        Result.OutcomeCase.LOCK_RELEASED,
                        Result.OutcomeCase.NOT_HOLDER,
                        Error.Code.SESSION_EXPIRED,
                        Error.Code.ALREADY_ACKNOWLEDGED,
                        Error.Code.TOO_MANY_OUTSTANDING,
                        Error.Code.INVALID,
                        Error.Code.LIMIT,
                        Error.Code.DENIED,
                        Error.Code.LOCKED);
    }

    @Test
    void overwritingAKeyAllocatesLittle() {
        TestReplica replica = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.KEY_CHANGES, 1_000));
        long session = replica.open("writer").id();
        List<byte[]> commands = new ArrayList<>();
        for (int sequence = 1; sequence <= 4_000; sequence++) {
            commands.add(UserRights.UNCHECKED.mark(Command.newBuilder()
                    .setVersion(1)
                    .setSession(session)
                    .setSequence(sequence)
                    .setAcknowledged(sequence - 1)
                    .setPut(Put.newBuilder().setKey("key").setValue(ByteString.copyFrom(new byte[1_000])))
                    .build()
                    .toByteArray()));
        }
        commands.subList(0, 2_000).forEach(command -> replica.append(EntryType.COMMAND, command));

        long bytes = Allocations.of(
                () -> commands.subList(2_000, 4_000).forEach(command -> replica.append(EntryType.COMMAND, command)));

        assertThat(bytes / 2_000).isLessThan(600);
        assertThat(replica.machine().state().keyValues().find("key").revision()).isEqualTo(replica.lastIndex());
    }

    private static final class Client {
        long session;
        String user = "";
        long sequence;
        long acknowledged;
        final Map<String, Long> tokens = new HashMap<>();
    }

    /** Two replicas with the same log, but for a field that keeps one of them on the general path. */
    private static final class Comparison {
        private final SplittableRandom random;
        private final TestReplica inPlace = new TestReplica(LIMITS);
        private final TestReplica general = new TestReplica(LIMITS);
        private final PlainCommand reader = new PlainCommand();
        private final List<Client> clients = List.of(new Client(), new Client(), new Client());
        private final List<byte[]> sent = new ArrayList<>();
        private final Set<Object> outcomes = new HashSet<>();
        private String group;

        Comparison(long seed) {
            random = new SplittableRandom(seed);
        }

        /** Returns the outcomes of the commands that were read in place. */
        Set<Object> run() {
            group = byServer(Command.newBuilder()
                            .setIdentifyGroup(IdentifyGroup.newBuilder().setId("a".repeat(32))))
                    .getGroupIdentified()
                    .getId();
            for (int step = 0; step < STEPS; step++) {
                if (step == STEPS / 4) {
                    execute(Command.newBuilder()
                            .setVersion(FormatVersions.COMMAND)
                            .setUseFormat(UseFormat.newBuilder().setFormat(FormatVersions.COMMAND))
                            .build()
                            .toByteArray());
                } else if (step == STEPS / 2) {
                    addUsers();
                } else if (step == STEPS * 7 / 8) {
                    change(ChangeAccess.newBuilder().setRemoveUser("zoë"));
                }
                long millis = random.nextInt(200) == 0 ? 3_000 : random.nextInt(3);
                inPlace.later(millis);
                general.later(millis);
                step(pick(clients));
                assertThat(inPlace.machine().heapUse())
                        .isEqualTo(general.machine().heapUse());
                assertThat(inPlace.machine().nextDeadlineMillis())
                        .isEqualTo(general.machine().nextDeadlineMillis());
                if (step % 50 == 49) {
                    assertThat(inPlace.machine().stateHash())
                            .as("after step %d", step)
                            .isEqualTo(general.machine().stateHash());
                }
            }
            return outcomes;
        }

        private void step(Client client) {
            int dice = random.nextInt(100);
            if (client.session == 0 || dice < 2) {
                open(client);
            } else if (dice < 4) {
                prepareOrUndo(client);
            } else if (dice < 10 && !sent.isEmpty()) {
                execute(sent.get(sent.size() - 1 - random.nextInt(Math.min(sent.size(), 20))));
            } else {
                Command command = operation(client, header(client)).build();
                // Servers append the user, so it is not in the order of the fields.
                ByteString bytes = command.toByteString()
                        .concat(Command.newBuilder()
                                .setUser(random.nextInt(10) == 0 ? pick(USERS) : client.user)
                                .build()
                                .toByteString());
                sent.add(dice < 35 ? malformed(bytes, client) : bytes.toByteArray());
                Result result = execute(sent.get(sent.size() - 1));
                if (result.hasLockGranted()) {
                    client.tokens.put(
                            command.getAcquireLock().getName(),
                            result.getLockGranted().getToken());
                }
            }
        }

        private void open(Client client) {
            client.user = USERS.get(random.nextInt(3));
            client.session = execute(TestReplica.openCommand("client", 5_000, inPlace.nonce()).toBuilder()
                            .setUser(client.user)
                            .build()
                            .toByteArray())
                    .getSessionOpened()
                    .getSession();
            client.sequence = 0;
            client.acknowledged = 0;
        }

        private Command.Builder header(Client client) {
            if (random.nextInt(5) == 0) {
                client.acknowledged = client.sequence;
            }
            client.sequence++;
            return Command.newBuilder()
                    .setVersion(random.nextInt(300) == 0 ? random.nextInt(FormatVersions.COMMAND + 2) : 1)
                    .setSession(client.session)
                    .setSequence(mostly(client.sequence))
                    .setAcknowledged(mostly(client.acknowledged));
        }

        private Command.Builder operation(Client client, Command.Builder command) {
            String name = pick(NAMES);
            int dice = random.nextInt(20);
            if (dice == 0) {
                return command.setDelete(Delete.newBuilder().setKey(name));
            }
            if (dice < 8) {
                byte[] value = new byte[pick(VALUE_BYTES)];
                random.nextBytes(value);
                Put.Builder put = Put.newBuilder().setKey(name).setValue(ByteString.copyFrom(value));
                return dice == 1
                        ? command.setVersion(FormatVersions.WITH_TRANSACTIONS)
                                .setPut(put.setLifetime(Lifetime.newBuilder().setTtlMillis(100)))
                        : command.setPut(put);
            }
            if (dice < 14) {
                return command.setAcquireLock(AcquireLock.newBuilder()
                        .setName(name)
                        .setMaxSilenceMillis(dice % 3 * 1_000)
                        .setHolder(mostly(1))
                        .setTtlMillis(mostly(2_000))
                        .setWaitMillis(mostly(random.nextInt(2) * 500L))
                        .setMode(dice == 8 ? LockMode.LOCK_MODE_SHARED : LockMode.LOCK_MODE_EXCLUSIVE));
            }
            Client owner = dice == 14 ? pick(clients) : client;
            return command.setReleaseLock(ReleaseLock.newBuilder()
                    .setName(name)
                    .setOwnerSession(dice == 14 ? owner.session : 0)
                    .setHolder(mostly(1))
                    .setToken(mostly(owner.tokens.getOrDefault(name, 0L)))
                    .setEndsSession(dice == 15));
        }

        private long mostly(long value) {
            return random.nextInt(40) > 0 ? value : pick(List.of(0L, value - 1, value + 3, Long.MAX_VALUE, -1L));
        }

        /** Bytes that no client of Balsa sends. Protobuf accepts many of them. */
        private byte[] malformed(ByteString command, Client client) {
            byte[] bytes = command.toByteArray();
            int at = random.nextInt(Math.min(bytes.length, 30));
            switch (random.nextInt(8)) {
                case 0 -> bytes = Arrays.copyOf(bytes, random.nextBoolean() ? at : bytes.length - 1);
                case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
                // Within a name or the user, this is invalid UTF-8.
                case 2 -> bytes[random.nextBoolean() ? at : bytes.length - 1] = (byte) (0x80 | random.nextInt(0x80));
                case 3 ->
                    bytes = command.concat(operation(client, Command.newBuilder())
                                    .build()
                                    .toByteString())
                            .toByteArray();
                case 4 ->
                    bytes = command.concat(
                                    header(client).setUser(pick(USERS)).build().toByteString())
                            .toByteArray();
                case 5 -> bytes = withRepeatedFields(client);
                default -> bytes = command.concat(oddField()).toByteArray();
            }
            return bytes;
        }

        private ByteString oddField() {
            return ByteString.copyFrom(HexFormat.of()
                    .parseHex(pick(List.of(
                            "088100", // a padded version
                            "880001", // a padded tag
                            "088180808010", // a version whose low 32 bits are 1
                            "888080801001", // a tag whose low 32 bits are those of the version
                            "0a0101", // the version as bytes
                            "2a00", // an empty user
                            "2a02c0802a00", // an overlong NUL in a user that is then replaced
                            "2a03eda080", // a surrogate
                            "2affffffffffffffff7f", // a length beyond 32 bits
                            "c20200", // an empty put
                            "4801", // an unknown field
                            "0c", // the end of a group that has not begun
                            "0000"))));
        }

        /** One operation that has its fields twice, or also those of another one. */
        private byte[] withRepeatedFields(Client client) {
            Command first = operation(client, Command.newBuilder()).build();
            ByteString fields = fieldsOf(first)
                    .concat(fieldsOf(operation(client, Command.newBuilder()).build()));
            return header(client)
                    .setUser(client.user)
                    .setUnknownFields(UnknownFieldSet.newBuilder()
                            .addField(
                                    first.getOperationCase().getNumber(),
                                    UnknownFieldSet.Field.newBuilder()
                                            .addLengthDelimited(fields)
                                            .build())
                            .build())
                    .build()
                    .toByteArray();
        }

        private static ByteString fieldsOf(Command command) {
            return command.getPut()
                    .toByteString()
                    .concat(command.getAcquireLock().toByteString())
                    .concat(command.getReleaseLock().toByteString());
        }

        private void prepareOrUndo(Client client) {
            TransactionId id = TransactionId.newBuilder()
                    .setGroup("b".repeat(32))
                    .setSession(1)
                    .setNumber(1)
                    .build();
            if (inPlace.machine().state().parts().size() > 0) {
                byServer(Command.newBuilder()
                        .setFinishParts(FinishParts.newBuilder().addUndone(id).setParticipant(group)));
                return;
            }
            Action put =
                    Action.newBuilder().setPut(Put.newBuilder().setKey("a/1")).build();
            execute(header(client)
                    .setVersion(FormatVersions.WITH_TRANSACTIONS)
                    .setUser(client.user)
                    .setPreparePart(PreparePart.newBuilder()
                            .setId(id)
                            .setParticipant(group)
                            .setPart(Transact.newBuilder().addThen(put)))
                    .build()
                    .toByteArray());
        }

        private void addUsers() {
            change(ChangeAccess.newBuilder()
                    .setAddRole(Role.newBuilder()
                            .setName("some")
                            .addGrants(Grant.newBuilder()
                                    .setRight(Right.RIGHT_WRITE)
                                    .setPrefix("a/"))
                            .addGrants(Grant.newBuilder()
                                    .setRight(Right.RIGHT_LOCK)
                                    .setPrefix("b/"))));
            change(ChangeAccess.newBuilder()
                    .setAddUser(User.newBuilder()
                            .setName("alice")
                            .setByCertificate(true)
                            .addRoles("admin")));
            change(ChangeAccess.newBuilder()
                    .setAddUser(User.newBuilder()
                            .setName("zoë")
                            .setByCertificate(true)
                            .addRoles("some")));
        }

        private void change(ChangeAccess.Builder change) {
            byServer(Command.newBuilder().setChangeAccess(change));
        }

        private Result byServer(Command.Builder command) {
            Result result = execute(
                    command.setVersion(FormatVersions.WITH_TRANSACTIONS).build().toByteArray());
            assertThat(result.getError().getMessage()).isEmpty();
            return result;
        }

        private Result execute(byte[] command) {
            boolean isPlain = reader.read(command);
            byte[] declined =
                    isPlain ? UNKNOWN_FIELD.concat(ByteString.copyFrom(command)).toByteArray() : command;
            assertThat(reader.read(declined)).isFalse();

            byte[] bytes = resultOf(inPlace, command);

            assertThat(bytes).as(() -> HexFormat.of().formatHex(command)).isEqualTo(resultOf(general, declined));
            try {
                Result result = Result.parseFrom(bytes);
                if (isPlain) {
                    outcomes.add(result.hasError() ? result.getError().getCode() : result.getOutcomeCase());
                }
                return result;
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError("not a result", e);
            }
        }

        /** Empty if a real server would halt. */
        private static byte[] resultOf(TestReplica replica, byte[] command) {
            try {
                return replica.append(EntryType.COMMAND, command);
            } catch (NewerFormatException e) {
                return new byte[0];
            }
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }
    }
}
