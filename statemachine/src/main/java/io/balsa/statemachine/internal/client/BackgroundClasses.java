package io.balsa.statemachine.internal.client;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.client.FailureCode;
import io.balsa.statemachine.internal.client.engine.BlockingCall;
import io.balsa.statemachine.internal.client.features.SessionLocks;
import io.balsa.statemachine.internal.client.reads.PartialList;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.LockWire;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.operation.ErrorReasons;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.AwaitedLock;
import io.balsa.statemachine.internal.proto.CancelAcquire;
import io.balsa.statemachine.internal.proto.Chunk;
import io.balsa.statemachine.internal.proto.CloseSession;
import io.balsa.statemachine.internal.proto.Compacted;
import io.balsa.statemachine.internal.proto.Done;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetSession;
import io.balsa.statemachine.internal.proto.KeepAlive;
import io.balsa.statemachine.internal.proto.KeyEvent;
import io.balsa.statemachine.internal.proto.KeyEvents;
import io.balsa.statemachine.internal.proto.KeyList;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.ListedKey;
import io.balsa.statemachine.internal.proto.LockGranted;
import io.balsa.statemachine.internal.proto.LockHolder;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.LockReleased;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.LockWaiter;
import io.balsa.statemachine.internal.proto.NotHolder;
import io.balsa.statemachine.internal.proto.Progress;
import io.balsa.statemachine.internal.proto.RegisteredService;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.internal.proto.ServiceEvents;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.SessionState;
import io.balsa.statemachine.internal.proto.WatchKey;
import io.balsa.statemachine.internal.proto.WatchKeys;
import io.balsa.statemachine.internal.proto.WatchLock;
import io.balsa.statemachine.internal.proto.WatchServices;
import io.balsa.statemachine.session.KeyChange;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.ServiceStatus;

/** The classes with static initializers that a session first uses in the background, perhaps when the heap is full. {@code FullHeapIT} looks for more. */
final class BackgroundClasses {
    static {
        // Keep-alives, and the loss of a session.
        FullHeap.prepare(
                KeepAlive.class,
                Done.class,
                GetSession.class,
                SessionState.class,
                CloseSession.class,
                Result.class,
                Answer.class,
                Error.class);
        // Renewals and waits.
        FullHeap.prepare(
                BlockingCall.class,
                RenewLock.class,
                ReleaseLock.class,
                CancelAcquire.class,
                LockGranted.class,
                LockReleased.class,
                NotHolder.class,
                AwaitedLock.class);
        // Watches.
        FullHeap.prepare(
                Progress.class,
                Compacted.class,
                Chunk.class,
                WatchKey.class,
                WatchKeys.class,
                KeyEvents.class,
                KeyEvent.class,
                KeyState.class,
                KeyList.class,
                ListedKey.class,
                WatchLock.class,
                LockState.class,
                LockMode.class,
                LockHolder.class,
                LockWaiter.class,
                WatchServices.class,
                ServiceEvents.class,
                ServiceEvent.class,
                RegisteredService.class,
                ServiceInstance.class);
        FullHeap.prepare(
                PartialList.class,
                KeyChange.class,
                KeyChanges.class,
                io.balsa.statemachine.session.ServiceEvent.class,
                io.balsa.statemachine.session.LockMode.class,
                ServiceStatus.class);
        // Their switches over the kinds of results.
        FullHeap.prepare(
                SessionLocks.class, Wire.class, LockWire.class, Failures.class, ErrorReasons.class, FailureCode.class);
    }

    private BackgroundClasses() {}
}
