package io.balsa.spring.internal.advice;

import io.balsa.lock.LockLease;
import io.balsa.lock.LockLostException;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.Permit;
import io.balsa.spring.internal.held.Term;
import io.balsa.statemachine.session.Registration;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;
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
    /**
     * The locks and leaderships of a subscription, innermost first. Also their key in the context.
     *
     * @param isRevoked whether the work of this or an enclosing guarded method was told to stop
     */
    private record Scope(List<Held> held, BooleanSupplier isRevoked) {
        private static final Scope NONE = new Scope(List.of(), () -> false);

        static Scope of(ContextView context) {
            return context.getOrDefault(Scope.class, NONE);
        }
    }

    private ReactiveCalls() {}

    /**
     * Returns what the method would return, with the same type.
     *
     * @param ttl of the lock; empty for a leadership. A subscriber without demand loses its permit after this long, and
     *     so does a {@link Mono} that goes on after a cancellation
     */
    static Object guard(MethodInvocation call, Admission admission, Optional<Duration> ttl) {
        ReactiveAdapter adapter = adapterOf(call.getMethod());
        return adapted(
                adapter,
                Flux.deferContextual(
                        context -> subscription((ProxyMethodInvocation) call, adapter, admission, ttl, context)));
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
        return Scope.of(context).held();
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
            Optional<Duration> ttl,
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
        Flux<Object> guarded = Mono.<Optional<Permit>>create(sink -> {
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
                    Flux<Object> work = under(
                            permit,
                            outer,
                            Scope.of(context),
                            start.around(body(call, arguments, adapter, permit, outer)),
                            stopped);
                    return ttl.map(timeout -> revokedIfStalled(work, permit, timeout))
                            .orElse(work);
                })
                .doFinally(signal -> {
                    request.cancel(false);
                    start.forbid()
                            .thenCompose(over -> stopped.get())
                            .thenCompose(over -> request)
                            .thenAccept(permit -> permit.ifPresent(Permit::release));
                });
        if (ttl.isEmpty() || !mayOutliveCancel(call.getMethod(), outer, context)) {
            return guarded;
        }
        Supplier<Optional<Runnable>> deferral = () -> {
            // The work begins only after the request is complete, so the join below does not block.
            boolean mustStop = start.tryForbid()
                    || Scope.of(context).isRevoked().getAsBoolean()
                    || outer.stream().anyMatch(Held::isLost);
            return mustStop ? Optional.empty() : request.join().map(permit -> revokeAfter(ttl.get(), permit));
        };
        String method = GuardPostProcessor.nameOf(ClassUtils.getUserClass(call.getThis()), call.getMethod());
        return guarded.transform(
                Operators.<Object, Object>lift((_, subscriber) -> new DeferredCancel<>(subscriber, method, deferral)));
    }

    /**
     * A stream may have no end, and a coroutine keeps its lock until it has stopped. A cancellation also rolls back the
     * caller's transaction, and lets the next leader begin, so work under those must stop too.
     */
    private static boolean mayOutliveCancel(Method method, List<Held> outer, ContextView context) {
        return method.getReturnType() == Mono.class
                && outer.stream().noneMatch(Term.class::isInstance)
                && !(HeldByThread.HAS_TRANSACTIONS && CallersReactiveTransaction.isActive(context));
    }

    /** Returns what cancels the timer. */
    private static Runnable revokeAfter(Duration ttl, Permit permit) {
        return ApplicationThreads.schedule(
                ttl,
                () -> permit.revoke(new CancellationException("the work under lock '"
                        + permit.held().lease().key() + "' was cancelled " + ttl.toMillis()
                        + " ms after its subscriber, which is the lock's TTL; raise the ttl if it is only slow")));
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
            Permit permit,
            List<Held> outer,
            Scope enclosing,
            Flux<Object> work,
            Supplier<CompletableFuture<Void>> stopped) {
        LockLease lease = permit.held().leases().get(0);
        Scope scope = new Scope(
                Stream.concat(Stream.of(permit.held()), outer.stream()).toList(),
                () -> permit.revoked().isDone() || enclosing.isRevoked().getAsBoolean());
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
            tryForbid();
            return over;
        }

        /** Keeps the work from starting. Returns false if that was decided before. */
        boolean tryForbid() {
            return isDecided.compareAndSet(false, true) && over.complete(null);
        }
    }
}
