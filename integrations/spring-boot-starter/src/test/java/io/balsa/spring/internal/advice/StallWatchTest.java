package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;

class StallWatchTest {
    private final Queue<Runnable> timer = new ArrayDeque<>();
    private final AtomicInteger stalls = new AtomicInteger();
    private Runnable onElement = () -> {};
    private final BaseSubscriber<Integer> subscriber = new BaseSubscriber<>() {
        @Override
        protected void hookOnSubscribe(Subscription subscription) {}

        @Override
        protected void hookOnNext(Integer value) {
            onElement.run();
        }
    };

    private void watch(Flux<Integer> source) {
        source.subscribe(new StallWatch<>(
                subscriber,
                check -> {
                    timer.add(check);
                    return () -> timer.remove(check);
                },
                stalls::incrementAndGet));
    }

    private void passTimeouts(int count) {
        for (int i = 0; i < count * StallWatch.CHECKS && !timer.isEmpty(); i++) {
            timer.remove().run();
        }
    }

    @Test
    void eachRequestRestartsTheTimeout() {
        watch(Flux.range(0, 100));
        for (int i = 0; i < 5; i++) {
            passTimeouts(1);
            subscriber.request(2);
        }
        assertThat(stalls).hasValue(0);
        passTimeouts(2);
        assertThat(stalls).hasValue(1);
    }

    @Test
    void waitingForThePublisherOrHandlingAnElementIsNoStall() {
        onElement = () -> passTimeouts(5);
        watch(Flux.just(1, 2).concatWith(Flux.never()));
        subscriber.request(1);
        subscriber.request(2);
        passTimeouts(5);
        assertThat(stalls).hasValue(0);
        subscriber.cancel();
        assertThat(timer).isEmpty();
    }
}
