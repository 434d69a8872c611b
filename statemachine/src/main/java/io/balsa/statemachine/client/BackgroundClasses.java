package io.balsa.statemachine.client;

import io.balsa.raft.heap.FullHeap;
import io.balsa.statemachine.client.engine.BlockingCall;
import io.balsa.statemachine.client.features.PartialList;
import io.balsa.statemachine.client.features.SessionLocks;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.client.wire.LockWire;
import io.balsa.statemachine.client.wire.Wire;
import io.balsa.statemachine.proto.Answer;
import io.balsa.statemachine.proto.AwaitedLock;
import io.balsa.statemachine.proto.CancelAcquire;
import io.balsa.statemachine.proto.Chunk;
import io.balsa.statemachine.proto.CloseSession;
import io.balsa.statemachine.proto.Compacted;
import io.balsa.statemachine.proto.Done;
import io.balsa.statemachine.proto.Error;
import io.balsa.statemachine.proto.GetSession;
import io.balsa.statemachine.proto.KeepAlive;
import io.balsa.statemachine.proto.KeyEvent;
import io.balsa.statemachine.proto.KeyEvents;
import io.balsa.statemachine.proto.KeyList;
import io.balsa.statemachine.proto.KeyState;
import io.balsa.statemachine.proto.ListedKey;
import io.balsa.statemachine.proto.LockGranted;
import io.balsa.statemachine.proto.LockHolder;
import io.balsa.statemachine.proto.LockMode;
import io.balsa.statemachine.proto.LockReleased;
import io.balsa.statemachine.proto.LockState;
import io.balsa.statemachine.proto.LockWaiter;
import io.balsa.statemachine.proto.NotHolder;
import io.balsa.statemachine.proto.Progress;
import io.balsa.statemachine.proto.RegisteredService;
import io.balsa.statemachine.proto.ReleaseLock;
import io.balsa.statemachine.proto.RenewLock;
import io.balsa.statemachine.proto.Result;
import io.balsa.statemachine.proto.ServiceEvent;
import io.balsa.statemachine.proto.ServiceEvents;
import io.balsa.statemachine.proto.ServiceInstance;
import io.balsa.statemachine.proto.SessionState;
import io.balsa.statemachine.proto.WatchKey;
import io.balsa.statemachine.proto.WatchKeys;
import io.balsa.statemachine.proto.WatchLock;
import io.balsa.statemachine.proto.WatchServices;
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
        FullHeap.prepare(SessionLocks.class, Wire.class, LockWire.class, Failures.class);
    }

    private BackgroundClasses() {}
}
