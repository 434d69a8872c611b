package io.balsa.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spring.BalsaLock;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.TestApplications;
import java.io.OutputStream;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;

/** Only a call that certainly runs without its guard fails the start. */
class SelfCallsTest {
    private final LockGuardedMethods locked = new LockGuardedMethods(new DefaultListableBeanFactory());
    private final LeaderGuardedMethods leading = new LeaderGuardedMethods(new DefaultListableBeanFactory());

    private static List<String> callers(GuardedMethods<?> methods, Class<?> type, boolean isUnguarded) {
        return SelfCalls.of(type, methods.of(type).keySet()).stream()
                .filter(call -> call.isUnguarded() == isUnguarded)
                .map(call -> call.text().replaceAll(" calls .*", "").replace(type.getSimpleName() + ".", ""))
                .toList();
    }

    static class Orders {
        Orders self;
        long total;

        Orders() {
            charge(0);
        }

        @BalsaLock("a")
        public void charge(long id) {}

        @BalsaLock("a")
        public void merge(Object other) {}

        public void direct() {
            charge(1);
        }

        protected void withComputedArguments(long[] ids, int i, double rate) {
            charge(i > 0 && rate < 2 ? (ids[i] += total++) << i : (long) (-rate * ids.length));
            merge(new Object[] {this, "order " + i, new int[i][2]});
        }

        void besideTheProxy(List<Long> ids) {
            self.charge(1);
            for (long id : ids) {
                try {
                    total += id;
                } catch (RuntimeException e) {
                    charge(
                            switch ((int) id) {
                                case 1 -> 2;
                                default -> total;
                            });
                }
            }
        }

        public void otherReceivers(Orders other, boolean isOwn) {
            self.charge(total);
            other.merge(this);
            (isOwn ? this : other).charge(1);
            (isOwn ? other : this).charge(1);
            proxy().charge(1);
        }

        Orders proxy() {
            return self;
        }

        /** As Kotlin's stub for default arguments, which gets the proxy. */
        public static void charge$default(Orders receiver, long id, int mask, Object marker) {
            receiver.charge(id);
        }

        @BalsaLock("b")
        public void guarded() {
            helper();
            charge(1);
        }

        @LeaderOnly("jobs")
        public void asLeader() {
            charge(1);
        }

        private void helper() {
            charge(1);
        }

        public final void onTheProxy() {
            charge(1);
        }

        LongConsumer byReference() {
            return this::charge;
        }

        Runnable byLambda() {
            return () -> charge(1);
        }
    }

    @Test
    void theReceiverAndTheCallerDecide() {
        assertThat(callers(locked, Orders.class, true))
                .containsExactlyInAnyOrder(
                        "The constructor of Orders",
                        "direct",
                        "withComputedArguments",
                        "withComputedArguments",
                        "besideTheProxy");
        assertThat(callers(locked, Orders.class, false))
                .containsExactlyInAnyOrder("guarded", "asLeader", "helper", "onTheProxy", "byReference", "byLambda");
    }

    abstract static class Template<T> implements Consumer<T> {
        public void run(T value) {
            accept(value);
        }

        public void replaced(T value) {
            accept(value);
        }
    }

    static class Job extends Template<String> {
        @Override
        @BalsaLock("a")
        public void accept(String value) {}

        @Override
        public void replaced(String value) {}
    }

    static class LaterJob extends Job {
        @Override
        public void accept(String value) {
            super.accept(value);
        }
    }

    @Test
    void inheritedCallersCountButBridgesAndCallsOfSuperDoNot() {
        for (Class<?> type : List.of(Job.class, LaterJob.class)) {
            assertThat(callers(locked, type, true)).containsExactly("Template.run");
            assertThat(callers(locked, type, false)).isEmpty();
        }
    }

    static class Numbers implements Iterator<Integer> {
        @Override
        public boolean hasNext() {
            return true;
        }

        @Override
        @BalsaLock("a")
        public Integer next() {
            return 1;
        }
    }

    static class Listing extends AbstractList<String> {
        @Override
        public String get(int index) {
            return "";
        }

        @Override
        public int size() {
            return 0;
        }

        @Override
        @BalsaLock("a")
        protected void removeRange(int from, int to) {}
    }

    static class Sink extends OutputStream {
        @Override
        @BalsaLock("a")
        public void write(int value) {}
    }

    @Test
    void aCallerFromALibraryProvesAMistakeOnlyIfTheMethodHasNoOther() {
        assertThat(callers(locked, Numbers.class, true)).isEmpty();
        assertThat(callers(locked, Numbers.class, false)).containsExactly("Iterator.forEachRemaining");
        assertThat(callers(locked, Sink.class, true)).isEmpty();
        assertThat(callers(locked, Sink.class, false)).containsExactly("OutputStream.write");
        assertThat(callers(locked, Listing.class, true)).containsExactly("AbstractList.clear");
    }

    static class Invoices {
        @BalsaLock("a")
        public void chargeAll(List<Long> ids) {
            ids.forEach(id -> prepare(id));
        }

        public void prepare(long id) {
            chargeOnce(id);
        }

        void chargeOnce(long id) {
            charge(id);
        }

        @BalsaLock("a")
        public void charge(long id) {}

        public void charge() {
            charge(1);
        }
    }

    @Test
    void theHelpersOfAGuardedMethodMayHaveNoOtherCaller() {
        assertThat(callers(locked, Invoices.class, true)).containsExactly("charge");
        assertThat(callers(locked, Invoices.class, false)).containsExactly("chargeOnce");
    }

    @LeaderOnly("jobs")
    static class Cleanup {
        Cleanup() {
            setLimit(1);
        }

        public void setLimit(int limit) {}

        @Scheduled(cron = "0 0 3 * * *")
        public void run() {
            setLimit(deleteOld());
        }

        public int deleteOld() {
            delete();
            return 1;
        }

        void delete() {}
    }

    @LeaderOnly("jobs")
    static class Reports {
        @Scheduled(cron = "0 0 3 * * *")
        public void send() {}

        public void sendAll() {
            send();
        }

        public int count() {
            send();
            return 1;
        }

        void refresh() {}

        public int size() {
            refresh();
            return 1;
        }
    }

    @Test
    void leaderOnlyAtAClassGuardsOnlyItsJobs() {
        assertThat(callers(leading, Reports.class, true)).containsExactly("count");
        assertThat(callers(leading, Reports.class, false)).containsExactlyInAnyOrder("sendAll", "size");
    }

    @Test
    void theSettersAndHelpersOfSuchAClassGetNoWarning() {
        assertThat(SelfCalls.of(Cleanup.class, leading.of(Cleanup.class).keySet()))
                .isEmpty();
    }

    static class CatchingUp {
        @LeaderOnly("jobs")
        public void send() {}

        @EventListener
        public void onElected(LeadershipGainedEvent event) {
            send();
        }

        @EventListener(LeadershipGainedEvent.class)
        public void onElected() {
            send();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void proofFailsEachCreationOfTheBeanAndDoubtOnlyWarns(CapturedOutput log) {
        TestApplications.single()
                .withBean(CatchingUp.class)
                .withBean(Cleanup.class)
                .withBean(Numbers.class)
                .withBean(Sink.class)
                .withBean("orders", Orders.class, Orders::new, definition -> definition.setLazyInit(true))
                .withBean("reports", Reports.class, Reports::new, definition -> definition.setLazyInit(true))
                .run(context -> {
                    assertThat(log).contains("CatchingUp.onElected calls CatchingUp.send, which has @LeaderOnly");
                    for (String name : List.of("orders", "reports", "orders")) {
                        assertThatThrownBy(() -> context.getBean(name))
                                .hasMessageContainingAll(
                                        "does not go through Spring", "move one of the two methods to another bean");
                    }
                });
    }
}
