package io.balsa.spring.internal.advice;

import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.Permit;
import io.balsa.statemachine.session.Registration;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.ContextView;

/**
 * Guards methods that return a reactive type. Each subscription is admitted on its own, and only then calls the method. Spring's proxies turn
 * a Kotlin suspend function into a {@link Mono}, or a {@link Flux} if it returns a flow. Loaded only if the application has Reactor.
 */
// A cancellation does not wait for the release.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ReactiveCalls {
    /** The locks and leaderships of a subscription, innermost first. Also their key in the context. */
    private record Scope(List<Held> held) {}

    private ReactiveCalls() {}

    /**
     * Returns what the method would return, with the same type.
     *
     * @param stallTimeout after this long without demand, a subscriber loses its permit
     */
    static Object guard(MethodInvocation call, Admission admission, Optional<Duration> stallTimeout) {
        ReactiveAdapter adapter = adapterOf(call.getMethod());
        return adapted(
                adapter,
                Flux.deferContextual(context ->
                        subscription((ProxyMethodInvocation) call, adapter, admission, stallTimeout, context)));
    }

    /** Calls the method, and makes the commit of the transaction around its publisher depend on the guard's lease. */
    static Object keepForTransaction(MethodInvocation call, Guard guard) throws Throwable {
        ReactiveAdapter adapter = adapterOf(call.getMethod());
        Publisher<Object> work = adapter.toPublisher(call.proceed());
        return adapted(adapter, Flux.deferContextual(context -> {
            guard.ownAmong(scopeOf(context)).ifPresent(held -> CallersReactiveTransaction.keep(held, context));
            return work;
        }));
    }

    public static List<Held> scopeOf(ContextView context) {
        return context.getOrDefault(Scope.class, new Scope(List.of())).held();
    }

    private static ReactiveAdapter adapterOf(Method method) {
        return ReactiveAdapterRegistry.getSharedInstance()
                .getAdapter(
                        !ResultKind.isSuspending(method)
                                ? method.getReturnType()
                                : ResultKind.suspendsForFlow(method) ? Flux.class : Mono.class);
    }

    private static Object adapted(ReactiveAdapter adapter, Flux<Object> guarded) {
        // Mono.from would cancel the work after its value, and with it a transaction that is about to commit.
        return adapter.fromPublisher(adapter.isMultiValue() ? guarded : guarded.singleOrEmpty());
    }

    private static Flux<Object> subscription(
            ProxyMethodInvocation call,
            ReactiveAdapter adapter,
            Admission admission,
            Optional<Duration> stallTimeout,
            ContextView context) {
        List<Held> outer = Stream.of(
                        scopeOf(context),
                        HeldByThread.all(),
                        HeldByThread.HAS_TRANSACTIONS ? CallersReactiveTransaction.held(context) : List.<Held>of())
                .flatMap(List::stream)
                .distinct()
                .toList();
        CompletableFuture<Optional<Permit>> request = new CompletableFuture<>();
        Start start = new Start();
        Object[] arguments = call.getArguments().clone();
        Supplier<CompletableFuture<Void>> stopped = ResultKind.isSuspending(call.getMethod())
                ? CallCoroutines.observe(arguments)
                : () -> CompletableFuture.completedFuture(null);
        return Mono.<Optional<Permit>>create(sink -> {
                    request.whenComplete((admitted, failure) -> {
                        if (failure == null) {
                            sink.success(admitted);
                        } else if (!request.isCancelled()) {
                            sink.error(failure);
                        }
                    });
                    admission.request(outer, request);
                })
                .flatMapMany(admitted -> {
                    if (admitted.isEmpty()) {
                        return Mono.justOrEmpty(Skipped.value(call.getMethod()));
                    }
                    Permit permit = admitted.get();
                    if (HeldByThread.HAS_TRANSACTIONS) {
                        CallersReactiveTransaction.keep(permit.held(), context);
                    }
                    Flux<Object> work =
                            under(permit, outer, start.around(body(call, arguments, adapter, permit, outer)), stopped);
                    return stallTimeout
                            .map(timeout -> revokedIfStalled(work, permit, timeout))
                            .orElse(work);
                })
                .doFinally(signal -> {
                    request.cancel(false);
                    start.forbid()
                            .thenCompose(over -> stopped.get())
                            .thenCompose(over -> request)
                            .thenAccept(permit -> permit.ifPresent(Permit::release));
                });
    }

    private static Flux<Object> body(
            ProxyMethodInvocation call, Object[] arguments, ReactiveAdapter adapter, Permit permit, List<Held> outer) {
        return Flux.defer(() -> {
            try {
                // A copy, since each subscription passes the remaining interceptors again.
                return adapter.toPublisher(permit.proceed(call.invocableClone(arguments), outer));
            } catch (Throwable failure) {
                return Flux.error(failure);
            }
        });
    }

    /** The subscriber gets the terminal signal after the release, so that it finds the lock free, as after a blocking call. */
    private static Flux<Object> under(
            Permit permit, List<Held> outer, Flux<Object> work, Supplier<CompletableFuture<Void>> stopped) {
        LockLease lease = permit.held().leases().get(0);
        Scope scope = new Scope(
                Stream.concat(Stream.of(permit.held()), outer.stream()).toList());
        Registration loss =
                permit.held().onLost(() -> permit.revoke(permit.held().lost()));
        AtomicBoolean isComplete = new AtomicBoolean();
        AtomicReference<Object> last = new AtomicReference<>();
        return work.contextWrite(context -> context.put(Scope.class, scope).put(LockLease.class, lease))
                .doOnNext(last::set)
                .doOnComplete(() -> isComplete.set(true))
                // By a value: an error of the other publisher would not cancel the work.
                .takeUntilOther(Mono.fromFuture(permit.revoked(), true))
                .onErrorResume(failure -> end(permit, null, failure, stopped.get()))
                .concatWith(Mono.defer(() -> isComplete.get()
                        ? end(permit, last.get(), null, stopped.get())
                        : Mono.error(permit.revoked().join())))
                .doFinally(signal -> loss.close());
    }

    private static Flux<Object> revokedIfStalled(Flux<Object> work, Permit permit, Duration timeout) {
        Runnable revoke = () -> {
            LockLostException lost = new LockLostException(permit.held().lease().key());
            lost.initCause(new TimeoutException("the subscriber neither requested nor cancelled for "
                    + timeout.toMillis() + " ms, the lock's TTL; raise the ttl if it is only slow"));
            permit.revoke(lost);
        };
        Duration interval = timeout.dividedBy(StallWatch.CHECKS);
        return work.transform(Operators.<Object, Object>lift((source, subscriber) ->
                new StallWatch<>(subscriber, check -> ApplicationThreads.schedule(interval, check), revoke)));
    }

    /** @param stopped incomplete if the function has cancelled a call of another bean that still runs. The lock is then released later */
    private static Mono<Object> end(Permit permit, Object value, Throwable failure, CompletableFuture<Void> stopped) {
        Throwable outcome = permit.outcome(value, failure);
        Mono<Void> released = stopped.isDone() ? Mono.fromFuture(permit.release(), true) : Mono.empty();
        return released.then(outcome == null ? Mono.empty() : Mono.error(outcome));
    }

    /**
     * The part of the work that runs on the subscribing thread: the method, and operators such as {@code Mono.fromCallable}. A cancellation
     * can't stop it, so the lock is kept until it returns.
     */
    private static final class Start {
        private final CompletableFuture<Void> over = new CompletableFuture<>();
        private final AtomicBoolean isDecided = new AtomicBoolean();

        Flux<Object> around(Flux<Object> work) {
            Publisher<Object> once = subscriber -> {
                if (!isDecided.compareAndSet(false, true)) {
                    Flux.never().subscribe(subscriber);
                    return;
                }
                try {
                    work.subscribe(subscriber);
                } finally {
                    over.complete(null);
                }
            };
            return Flux.from(once);
        }

        /** Keeps the work from starting, and completes when it no longer runs on the subscribing thread. */
        CompletableFuture<Void> forbid() {
            if (isDecided.compareAndSet(false, true)) {
                over.complete(null);
            }
            return over;
        }
    }
}
