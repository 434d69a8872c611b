package io.balsa.statemachine.internal.state;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.balsa.statemachine.internal.operation.OperationTraits;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CommandOrBuilder;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.RegisterService;
import java.io.IOException;
import java.util.Optional;

/** The formats of commands, queries and snapshots that this version of Balsa knows. */
public final class FormatVersions {
    /** The newest format of commands, the highest value of {@code Command.version}. */
    public static final int COMMAND = 12;

    /** The format of queries, the value of {@code Query.version}. */
    public static final int QUERY = 1;

    /** The newest format of snapshots. */
    public static final int SNAPSHOT = 10;

    /** The first format of commands and snapshots. Its only locks are exclusive ones; it has no counters and no barriers. */
    public static final int FIRST = 1;

    /** Adds shared locks, semaphores, counters and barriers. */
    public static final int SECOND = 2;

    /** The newest format of commands that every released version knows. */
    public static final int KNOWN_EVERYWHERE = SECOND;

    /** Adds results of health checks, and registrations that do not replace instances of other clients. */
    public static final int THIRD = 3;

    /** The format of commands that belong to no session. */
    public static final int WITHOUT_SESSION = 4;

    /** The format of commands that change users, roles and tokens. */
    public static final int WITH_USERS = 5;

    /** The format of commands that make transactions, delete keys by prefix, or write values that end by themselves. */
    public static final int WITH_TRANSACTIONS = 6;

    /** The format of commands that open their session, or end it with the release of its lock. */
    public static final int WITH_LEASES = 7;

    /** Changes what commands and deadlines do, once the cluster has used it. docs/internals/formats.md lists the changes. */
    public static final int EIGHTH = 8;

    /** Once the cluster has used it, it has a generation, and checks the order of commands and the identity of their sessions. */
    public static final int WITH_ORDER = 9;

    /** Once the cluster has used it, a lock skips the waiters of a client that has fallen silent. */
    public static final int WITH_SILENT_WAITERS = 10;

    /** The format of commands that prepare a user, which leaves authentication off. */
    public static final int WITH_PREPARED_USERS = 11;

    /** Once the cluster has used it, keys may be longer than names. */
    public static final int WITH_LONG_KEYS = 11;

    /** The format of commands that write a key and keep its lifetime. */
    public static final int WITH_KEPT_LIFETIMES = 12;

    /** The format of snapshots of a cluster that has used {@link #WITH_KEPT_LIFETIMES}. */
    public static final int SNAPSHOT_WITH_KEPT_LIFETIMES = 10;

    /** The format of snapshots of a cluster that has used {@link #WITH_PREPARED_USERS}. */
    public static final int SNAPSHOT_WITH_PREPARED_USERS = 9;

    /** The format of snapshots of a cluster that has used {@link #WITH_SILENT_WAITERS}. */
    public static final int SNAPSHOT_WITH_SILENT_WAITERS = 8;

    /** The format of snapshots of a cluster that has used {@link #WITH_ORDER}. */
    public static final int SNAPSHOT_WITH_ORDER = 7;

    /** The format of snapshots of a cluster that has used {@link #EIGHTH}. A server that restored one without knowing it would diverge. */
    public static final int SNAPSHOT_OF_EIGHTH = 6;

    /** The format of snapshots of a cluster that has used {@link #WITH_TRANSACTIONS}. */
    public static final int SNAPSHOT_WITH_VERSIONS = 5;

    /** The format of snapshots with users, roles and tokens, or with a session that belongs to a user. */
    public static final int SNAPSHOT_WITH_USERS = 4;

    /** The format of bytes that are not a command. */
    private static final long NO_COMMAND = -1;

    private FormatVersions() {}

    /**
     * Checks the format of a command before it is proposed. A committed command of a newer format halts every server that
     * does not know the format. Only the version field is checked.
     *
     * @return why the command must not be proposed; empty if it may be
     */
    public static Optional<String> refusalOf(byte[] command) {
        return refusalOf(of(command));
    }

    /** Like {@link #refusalOf(byte[])}, for a command whose format is known. */
    public static Optional<String> refusalOf(long format) {
        if (format == NO_COMMAND) {
            return Optional.of("not a command");
        }
        return format > COMMAND
                ? Optional.of("the command has format " + format + ", and this server knows formats up to " + COMMAND
                        + "; update the server")
                : Optional.empty();
    }

    /** The version field of a command; negative for bytes that are not a command. */
    public static long of(byte[] command) {
        int version = 0;
        try {
            CodedInputStream input = CodedInputStream.newInstance(command);
            int tag = input.readTag();
            while (tag != 0) {
                if (tag == WireFormat.WIRETYPE_VARINT + (Command.VERSION_FIELD_NUMBER << 3)) {
                    version = input.readUInt32();
                } else {
                    input.skipField(tag);
                }
                tag = input.readTag();
            }
        } catch (IOException e) {
            return NO_COMMAND;
        }
        return Integer.toUnsignedLong(version);
    }

    /**
     * The oldest format that has all fields of this command, and allows its keys. Clients write this version into the
     * command: so servers of older versions accept all commands that they understand.
     */
    public static int neededBy(CommandOrBuilder command) {
        return Math.max(neededByFields(command), LongKeys.areIn(command) ? WITH_LONG_KEYS : FIRST);
    }

    /** Whether a command needs {@link #WITH_LONG_KEYS} for its keys. */
    public static boolean hasLongKeys(CommandOrBuilder command) {
        return LongKeys.areIn(command);
    }

    /** Whether a command needs {@link #WITH_KEPT_LIFETIMES}. */
    public static boolean keepsLifetime(CommandOrBuilder command) {
        return KeptLifetimes.areIn(command);
    }

    private static int neededByFields(CommandOrBuilder command) {
        if (KeptLifetimes.areIn(command)) {
            return WITH_KEPT_LIFETIMES;
        }
        if (command.hasChangeAccess() && command.getChangeAccess().hasPrepareUser()) {
            return WITH_PREPARED_USERS;
        }
        if (command.hasInNewSession() || command.getReleaseLock().getEndsSession()) {
            return WITH_LEASES;
        }
        if ((command.hasPut() && command.getPut().hasLifetime())
                || (command.hasCompareAndSet() && command.getCompareAndSet().hasLifetime())) {
            return WITH_TRANSACTIONS;
        }
        if (command.hasRegisterService() && isNewerThanFirst(command.getRegisterService())) {
            return THIRD;
        }
        if (command.hasAcquireLock() && isNewerThanFirst(command.getAcquireLock())) {
            return SECOND;
        }
        return OperationTraits.of(command.getOperationCase()).format();
    }

    private static boolean isNewerThanFirst(AcquireLock acquire) {
        return acquire.getModeValue() != LockMode.LOCK_MODE_EXCLUSIVE_VALUE
                || acquire.getPermits() != 0
                || acquire.getCapacity() != 0
                || !acquire.getData().isEmpty();
    }

    private static boolean isNewerThanFirst(RegisterService register) {
        return register.getKeepOthers() || register.getOwnSessionsCount() > 0;
    }

    /**
     * Removes the fields that are newer than the version of the command. A server that knows only that version ignores them,
     * and the command must have the same effect on all servers.
     */
    public static Command asOfItsFormat(Command command) {
        if (command.getVersion() >= neededByFields(command)) {
            return command;
        }
        if (KeptLifetimes.areIn(command)) {
            return asOfItsFormat(KeptLifetimes.removedFrom(command));
        }
        if (command.getChangeAccess().hasPrepareUser()) {
            return asOfItsFormat(command.toBuilder()
                    .setChangeAccess(command.getChangeAccess().toBuilder().clearPrepareUser())
                    .build());
        }
        if (command.hasInNewSession()) {
            return asOfItsFormat(command.toBuilder().clearInNewSession().build());
        }
        if (command.hasReleaseLock()) {
            return command.toBuilder()
                    .setReleaseLock(command.getReleaseLock().toBuilder().clearEndsSession())
                    .build();
        }
        if (command.hasRegisterService()) {
            RegisterService.Builder register =
                    command.getRegisterService().toBuilder().clearKeepOthers().clearOwnSessions();
            return command.toBuilder().setRegisterService(register).build();
        }
        if (command.hasPut()) {
            return command.toBuilder()
                    .setPut(command.getPut().toBuilder().clearLifetime())
                    .build();
        }
        if (command.hasCompareAndSet()) {
            return command.toBuilder()
                    .setCompareAndSet(command.getCompareAndSet().toBuilder().clearLifetime())
                    .build();
        }
        if (!command.hasAcquireLock()) {
            return command.toBuilder().clearOperation().build();
        }
        AcquireLock.Builder acquire = command.getAcquireLock().toBuilder()
                .clearMode()
                .clearPermits()
                .clearCapacity()
                .clearData();
        return command.toBuilder().setAcquireLock(acquire).build();
    }

    public static boolean isNewer(int version, int known) {
        return Integer.compareUnsigned(version, known) > 0;
    }
}
