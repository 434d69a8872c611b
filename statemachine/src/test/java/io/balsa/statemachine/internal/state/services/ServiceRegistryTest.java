package io.balsa.statemachine.internal.state.services;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.operation.ServiceDigest;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.ListServices;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.RegisteredService;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.internal.proto.ServiceEvents;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.ServiceList;
import io.balsa.statemachine.internal.proto.ServiceStatus;
import io.balsa.statemachine.internal.proto.WatchServices;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ServiceRegistryTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");
    private final TestSession bob = replica.open("bob");

    @Test
    void registeredInstancesAreListed() {
        ServiceInstance instance = ServiceInstance.newBuilder()
                .setName("shop")
                .setId("a")
                .setAddress("10.0.0.1")
                .setPort(80)
                .putMetadata("zone", "west")
                .setVersion("1.2")
                .setStatus(ServiceStatus.SERVICE_STATUS_HEALTHY)
                .build();

        long index = alice.registers(instance).getServiceRegistered().getRegistrationIndex();

        RegisteredService registered = replica.services("shop").getServiceList().getServices(0);
        assertThat(registered.getInstance()).isEqualTo(instance);
        assertThat(registered.getSession()).isEqualTo(alice.id());
        assertThat(registered.getRegistrationIndex()).isEqualTo(index).isEqualTo(replica.lastIndex());
        assertThat(replica.services("shop").getServiceList().getIndex()).isEqualTo(replica.lastIndex());
    }

    @Test
    void eachResponseHasTheCurrentDigestOfItsSession() {
        assertThat(alice.keepsAlive().getServiceDigest()).isEqualTo(ServiceDigest.NONE);
        alice.registers("shop", "a", "10.0.0.1");
        long both = alice.registers("shop", "b", "10.0.0.1").getServiceDigest();
        assertThat(both).isEqualTo(ServiceDigest.of("shop", "a") + ServiceDigest.of("shop", "b"));
        assertThat(alice.on(replica.restored()).keepsAlive().getServiceDigest()).isEqualTo(both);
        assertThat(alice.puts("key", "value").getServiceDigest()).isEqualTo(both);

        bob.registers("shop", "a", "10.0.0.2");
        assertThat(alice.retries().getServiceDigest()).isEqualTo(ServiceDigest.of("shop", "b"));
        bob.deregisters("shop", "b");
        assertThat(alice.keepsAlive().getServiceDigest()).isEqualTo(ServiceDigest.NONE);
    }

    /** Servers of all versions must have the same state, and clients of all versions the same digest. */
    @Test
    void theDigestIsFixedAndIsNotStored() {
        assertThat(ServiceDigest.of("shop", "a")).isEqualTo(7075680647731878059L);
        alice.registers("shop", "a", "10.0.0.1");
        byte[] digest = ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(ServiceDigest.of("shop", "a"))
                .array();
        assertThat(HexFormat.of().formatHex(replica.snapshot()))
                .doesNotContain(HexFormat.of().formatHex(digest));
    }

    @Test
    void listsAreOfOneServiceOrOfAllInOrder() {
        alice.registers("shop", "b", "10.0.0.2");
        alice.registers("shop", "a", "10.0.0.1");
        alice.registers("shopping", "a", "10.0.0.3");
        alice.registers("bank", "a", "10.0.0.4");

        assertThat(addresses(replica.services("shop"))).containsExactly("10.0.0.1", "10.0.0.2");
        assertThat(addresses(replica.services(""))).containsExactly("10.0.0.4", "10.0.0.1", "10.0.0.2", "10.0.0.3");
        assertThat(addresses(replica.services("sho"))).isEmpty();
    }

    @Test
    @Tag("case-77")
    void theInstancesOfAnEndedSessionAreRemoved() {
        TestSession mortal = replica.open("mortal", 5_000);
        mortal.registers("shop", "b", "10.0.0.2");
        mortal.registers("shop", "a", "10.0.0.1");
        alice.registers("shop", "c", "10.0.0.3");
        long seen = replica.lastIndex();

        replica.passes(5_000);

        assertThat(addresses(replica.services("shop"))).containsExactly("10.0.0.3");
        CompletableFuture<byte[]> watch = replica.watches("", seen);
        assertThat(told(watch)).containsExactly("EXPIRED shop/a", "EXPIRED shop/b");
        assertThat(events(watch)).extracting(ServiceEvent::getIndex).containsOnly(replica.lastIndex());
    }

    @Test
    @Tag("case-78")
    void registeringAgainReplacesWithoutGapOrDuplicate() {
        alice.registers("shop", "a", "10.0.0.1");
        long seen = replica.lastIndex();

        // The same instance, by a new session, before the old one ends.
        bob.registers("shop", "a", "10.0.0.9");
        assertThat(addresses(replica.services("shop"))).containsExactly("10.0.0.9");
        alice.closes();

        assertThat(addresses(replica.services("shop"))).containsExactly("10.0.0.9");
        assertThat(told(replica.watches("shop", seen))).containsExactly("UPDATED shop/a");
    }

    @Test
    @Tag("case-79")
    void aConditionalRegistrationReplacesOnlyInstancesOfItsClient() {
        ServiceInstance ours = instance("10.0.0.1");
        ServiceInstance theirs = instance("10.0.0.9");
        assertThat(alice.registersUnlessTaken(ours).hasServiceRegistered()).isTrue();
        long taken = bob.registers(theirs).getServiceRegistered().getRegistrationIndex();
        long seen = replica.lastIndex();

        Result refused = alice.registersUnlessTaken(ours);
        assertThat(refused.getServiceTaken().getSession()).isEqualTo(bob.id());
        assertThat(refused.getServiceTaken().getRegistrationIndex()).isEqualTo(taken);
        assertThat(addresses(replica.services("shop"))).containsExactly("10.0.0.9");
        assertThat(replica.watches("shop", seen)).as("nothing has changed").isNotDone();

        // The client of both sessions.
        assertThat(alice.registersUnlessTaken(ours, 7L, bob.id()).hasServiceRegistered())
                .isTrue();
        assertThat(alice.registersUnlessTaken(ours).hasServiceRegistered()).isTrue();
        assertThat(bob.registersUnlessTaken(theirs).hasServiceTaken()).isTrue();
        alice.closes();
        assertThat(bob.registersUnlessTaken(theirs).hasServiceRegistered()).isTrue();
    }

    /** Older servers ignore the condition, so all servers must ignore it in such a command. */
    @Test
    @Tag("case-93")
    void aRegistrationOfAnOlderFormatHasNoCondition() {
        bob.registers(instance("10.0.0.9"));
        RegisterService conditional = RegisterService.newBuilder()
                .setInstance(instance("10.0.0.1"))
                .setKeepOthers(true)
                .build();
        Command.Builder command = alice.next().setRegisterService(conditional);
        assertThat(FormatVersions.neededBy(command)).isEqualTo(3);
        assertThat(FormatVersions.neededBy(
                        alice.next().setRegisterService(conditional.toBuilder().setKeepOthers(false))))
                .isEqualTo(1);
        assertThat(alice.send(command.setVersion(2)).hasServiceRegistered()).isTrue();
        assertThat(addresses(replica.services("shop"))).containsExactly("10.0.0.1");
    }

    @Test
    @Tag("case-57")
    void aSnapshotWithARefusedRegistrationCanBeReadByOlderServers() {
        bob.registers(instance("10.0.0.9"));
        Result refused = alice.registersUnlessTaken(instance("10.0.0.1"));
        assertThat(refused.hasServiceTaken()).isTrue();

        assertThat(replica.snapshot()[11]).as("the format").isEqualTo((byte) 1);
        TestReplica restored = replica.restored();
        assertThat(restored.snapshot()).isEqualTo(replica.snapshot());
        bob.on(restored).closes();
        Command again = alice.lastCommand().orElseThrow();
        assertThat(restored.execute(again)).as("a retry").isEqualTo(refused);
    }

    private static ServiceInstance instance(String address) {
        return ServiceInstance.newBuilder()
                .setName("shop")
                .setId("a")
                .setAddress(address)
                .build();
    }

    @Test
    @Tag("case-79")
    void aLateDeregistrationDoesNotRemoveANewerRegistration() {
        long old =
                alice.registers("shop", "a", "10.0.0.1").getServiceRegistered().getRegistrationIndex();
        long current =
                bob.registers("shop", "a", "10.0.0.9").getServiceRegistered().getRegistrationIndex();

        assertThat(existed(alice.deregisters("shop", "a", old))).isFalse();
        assertThat(addresses(replica.services("shop"))).containsExactly("10.0.0.9");
        assertThat(existed(bob.deregisters("shop", "a", current))).isTrue();
        assertThat(addresses(replica.services("shop"))).isEmpty();
    }

    @Test
    @Tag("case-79")
    void aDeregisteredInstanceIsNotListed() {
        alice.registers("shop", "a", "10.0.0.1");

        assertThat(existed(bob.deregisters("shop", "a"))).isTrue();
        assertThat(existed(bob.deregisters("shop", "a"))).isFalse();
        long seen = replica.lastIndex();
        alice.closes();

        assertThat(addresses(replica.services(""))).isEmpty();
        assertThat(replica.watches("", seen)).isNotDone();
    }

    @Test
    @Tag("case-81")
    void aWatchTellsEveryChangeOnceAndInOrder() {
        long seen = replica.lastIndex();
        CompletableFuture<byte[]> watch = replica.watches("shop", seen);
        assertThat(watch).isNotDone();

        bob.registers("bank", "a", "10.0.0.7");
        assertThat(watch).isNotDone();
        alice.registers("shop", "a", "10.0.0.1");
        ServiceEvents first = answer(watch).getServiceEvents();
        assertThat(told(watch)).containsExactly("REGISTERED shop/a");
        assertThat(first.getThroughIndex()).isEqualTo(replica.lastIndex());

        alice.registers("shop", "a", "10.0.0.2");
        alice.deregisters("shop", "a");
        CompletableFuture<byte[]> next = replica.watches("shop", first.getThroughIndex());
        assertThat(told(next)).containsExactly("UPDATED shop/a", "DEREGISTERED shop/a");
        ServiceEvents second = answer(next).getServiceEvents();
        assertThat(second.getEvents(0).getService().getInstance().getAddress()).isEqualTo("10.0.0.2");
        assertThat(replica.watches("shop", second.getThroughIndex())).isNotDone();
    }

    @Test
    @Tag("case-81")
    void aWatchResumesOnAnotherReplica() {
        alice.registers("shop", "a", "10.0.0.1");
        long seen = replica.lastIndex();
        TestReplica behind = replica.restored();
        TestReplica ahead = replica.restored();
        alice.on(ahead).registers("shop", "b", "10.0.0.2");

        // The replica is behind the client, so it has no event to report yet.
        assertThat(behind.watches("shop", seen + 10)).isNotDone();
        assertThat(told(ahead.watches("shop", seen))).containsExactly("REGISTERED shop/b");
        assertThat(told(ahead.watches("shop", 0))).containsExactly("REGISTERED shop/a", "REGISTERED shop/b");
    }

    @Test
    @Tag("case-81")
    void anAnswerToAWatchNeverSplitsTheEventsOfAnIndex() {
        TestSession mortal = replica.open("mortal", 5_000);
        mortal.registers("shop", "a", "10.0.0.1");
        mortal.registers("shop", "b", "10.0.0.2");
        mortal.registers("shop", "c", "10.0.0.3");
        long listed = replica.lastIndex();
        replica.passes(5_000);
        alice.registers("shop", "d", "10.0.0.4");

        ServiceEvents first = answer(replica.watches("shop", listed, 2)).getServiceEvents();
        assertThat(first.getEventsCount()).isEqualTo(3);
        assertThat(told(replica.watches("shop", first.getThroughIndex(), 2))).containsExactly("REGISTERED shop/d");

        ServiceEvents one = answer(replica.watches("shop", 0, 1)).getServiceEvents();
        assertThat(one.getEventsCount()).isEqualTo(1);
        assertThat(one.getThroughIndex()).isEqualTo(one.getEvents(0).getIndex());
    }

    @Test
    @Tag("case-82")
    void aWatchFromBeforeTheHistoryMustListAgain() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.EVENTS, 2));
        TestSession session = small.open("alice");
        long seen = small.lastIndex();
        session.registers("shop", "a", "10.0.0.1");
        session.deregisters("shop", "a");
        session.registers("shop", "b", "10.0.0.2");

        Answer answer = answer(small.watches("shop", seen));
        assertThat(answer.hasCompacted()).isTrue();
        long available = answer.getCompacted().getFirstAvailableIndex();
        assertThat(events(small.watches("shop", available - 1))).hasSize(2);
        assertThat(answer(small.watches("shop", available - 2)).hasCompacted()).isTrue();

        long listed = small.services("shop").getServiceList().getIndex();
        assertThat(small.watches("shop", listed)).isNotDone();
        assertThat(small.tables().history().size()).isEqualTo(2);
    }

    @Test
    @Tag("case-82")
    void anEntryWithMoreEventsThanTheHistoryStillReachesItsWatch() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.EVENTS, 2));
        TestSession mortal = small.open("mortal");
        for (String id : List.of("a", "b", "c", "d")) {
            mortal.registers("shop", id, "10.0.0.1");
        }
        CompletableFuture<byte[]> watch = small.watches("shop", small.lastIndex());

        mortal.closes();

        assertThat(answer(watch).getServiceEvents().getEventsList()).hasSize(4);
        assertThat(small.tables().history().size()).isZero();
        assertThat(addresses(small.services("shop"))).isEmpty();
    }

    @Test
    @Tag("case-82")
    void theHistoryIsLimitedByBytes() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.EVENT_BYTES, 200));
        TestSession session = small.open("alice");

        for (int i = 0; i < 100; i++) {
            session.registers("shop", "a", "10.0.0." + i);
            assertThat(small.tables().history().bytes()).isBetween(1L, 200L);
        }
    }

    @Test
    @Tag("case-82")
    void aWaitingWatchMissesNothingWhenEventsOfOthersAreDropped() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.EVENTS, 2));
        TestSession session = small.open("alice");
        CompletableFuture<byte[]> watch = small.watches("shop", small.lastIndex());
        for (int i = 0; i < 10; i++) {
            session.registers("bank", "a", "10.0.0." + i);
        }
        assertThat(watch).isNotDone();

        session.registers("shop", "a", "10.0.0.1");

        assertThat(told(watch)).containsExactly("REGISTERED shop/a");
    }

    @Test
    @Tag("case-83")
    void parkedReadsAreLimitedAndRemoved() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.PARKED_READS, 2));
        CompletableFuture<byte[]> first = small.watches("shop", 0);
        CompletableFuture<byte[]> second = small.watches("", 0);
        CompletableFuture<byte[]> third = small.watches("shop", 0);

        assertThat(answer(third).getError().getCode()).isEqualTo(Error.Code.LIMIT);
        first.completeExceptionally(new IllegalStateException("its time is over"));
        assertThat(small.parkedReadCount()).isEqualTo(1);
        assertThat(small.watches("shop", 0)).isNotDone();

        small.open("alice").registers("shop", "a", "10.0.0.1");
        assertThat(events(second)).hasSize(1);
        assertThat(small.parkedReadCount()).isZero();
    }

    @Test
    void aCompletedReadIsNotParked() {
        CompletableFuture<byte[]> cancelled = new CompletableFuture<>();
        cancelled.cancel(false);

        replica.machine()
                .read(
                        TestReplica.query()
                                .setWatchServices(WatchServices.getDefaultInstance())
                                .build()
                                .toByteArray(),
                        cancelled);

        assertThat(replica.parkedReadCount()).isZero();
    }

    @Test
    void aReplyMayReadAgain() {
        CompletableFuture<byte[]> next = replica.watches("shop", 0)
                .thenCompose(reply -> replica.watches(
                        "shop",
                        answer(CompletableFuture.completedFuture(reply))
                                .getServiceEvents()
                                .getThroughIndex()));

        alice.registers("shop", "a", "10.0.0.1");
        assertThat(next).isNotDone();
        alice.registers("shop", "b", "10.0.0.2");

        assertThat(events(next)).hasSize(1);
    }

    @Test
    void aLongListComesInPartsWithWhatChangedMeanwhile() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.ANSWER_BYTES, 150));
        TestSession session = small.open("alice");
        for (String id : List.of("a", "b", "c", "d", "e", "f")) {
            session.registers("shop", id, "10.0.0.1");
        }
        ListServices.Builder query = ListServices.newBuilder().setName("shop").setInParts(true);
        ServiceList first = part(small, query);
        assertThat(first.getHasMore()).isTrue();
        assertThat(first.getServicesCount()).isBetween(1, 5);
        session.registers("shop", "a", "10.0.0.2");
        session.registers("other", "a", "10.0.0.2");

        Set<String> seen = new TreeSet<>();
        ServiceList last = first;
        while (last.getHasMore()) {
            last.getServicesList()
                    .forEach(service -> seen.add(service.getInstance().getId()));
            last = part(
                    small,
                    query.setAfterName("shop")
                            .setAfterId(last.getServices(last.getServicesCount() - 1)
                                    .getInstance()
                                    .getId())
                            .setSinceIndex(first.getIndex()));
        }
        last.getServicesList().forEach(service -> seen.add(service.getInstance().getId()));
        assertThat(seen).containsExactly("a", "b", "c", "d", "e", "f");
        assertThat(last.getChangesList()).singleElement().satisfies(change -> assertThat(
                        change.getService().getInstance().getAddress())
                .isEqualTo("10.0.0.2"));
        assertThat(small.ask(TestReplica.query()
                                .setListServices(query.setAfterName("another"))
                                .build())
                        .getError()
                        .getCode())
                .isEqualTo(Error.Code.INVALID);
    }

    @Test
    void oneInstanceCanBeAskedFor() {
        alice.registers("shop", "a", "10.0.0.1");
        alice.registers("shop", "b", "10.0.0.2");
        ListServices.Builder query = ListServices.newBuilder().setName("shop");

        assertThat(part(replica, query.setOnlyId("b")).getServicesList())
                .singleElement()
                .satisfies(only -> assertThat(only.getInstance().getAddress()).isEqualTo("10.0.0.2"));
        assertThat(part(replica, query.setOnlyId("c")).getServicesList()).isEmpty();
    }

    private static ServiceList part(TestReplica replica, ListServices.Builder query) {
        return replica.ask(TestReplica.query().setListServices(query).build()).getServiceList();
    }

    @Test
    void answersAreLimitedByBytes() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.ANSWER_BYTES, 150));
        TestSession session = small.open("alice");
        long seen = small.lastIndex();
        for (String id : List.of("a", "b", "c", "d", "e", "f")) {
            session.registers("shop", id, "10.0.0.1");
        }

        ServiceEvents part = answer(small.watches("shop", seen)).getServiceEvents();
        assertThat(part.getEventsCount()).isBetween(1, 5);
        assertThat(part.getThroughIndex())
                .isEqualTo(part.getEvents(part.getEventsCount() - 1).getIndex());
        assertThat(small.services("shop").getError().getCode()).isEqualTo(Error.Code.LIMIT);

        long listed = small.lastIndex();
        session.closes();
        // All events of one index, too many for one answer.
        ServiceEvents chunk = answer(small.watches("shop", listed)).getServiceEvents();
        assertThat(chunk.getEventsCount()).isBetween(1, 5);
        assertThat(chunk.hasChunk()).isTrue();
        assertThat(chunk.getChunk().getIsLast()).isFalse();
        assertThat(chunk.getThroughIndex()).isEqualTo(listed);
    }

    @Test
    void invalidValuesAreRefused() {
        ServiceInstance good =
                ServiceInstance.newBuilder().setName("shop").setId("a").build();

        assertAllRefused(
                Error.Code.INVALID,
                alice.registers(good.toBuilder().setName("").build()),
                alice.registers(good.toBuilder().setId("").build()),
                alice.registers(good.toBuilder().setPort(65_536).build()),
                alice.registers(good.toBuilder().setPort(-1).build()),
                alice.registers(good.toBuilder()
                        .putMetadata("key", "x".repeat(64 << 10))
                        .build()),
                alice.deregisters("", "a"),
                alice.deregisters("shop", ""));
        assertThat(answer(replica.watches("shop", -1)).getError().getCode()).isEqualTo(Error.Code.INVALID);
        assertThat(answer(replica.watches("shop", 0, -1)).getError().getCode()).isEqualTo(Error.Code.INVALID);
        assertThat(replica.services("x".repeat(513)).getError().getCode()).isEqualTo(Error.Code.INVALID);
    }

    @Test
    void instancesAreLimitedByNumberAndBytes() {
        TestReplica small = new TestReplica(
                StateMachineLimits.DEFAULT.with(StateLimit.INSTANCES, 2).with(StateLimit.ALL_INSTANCE_BYTES, 60));
        TestSession session = small.open("alice");
        session.registers("shop", "a", "10.0.0.1");

        assertThat(error(session.registers("shop", "b", "x".repeat(60)))).isEqualTo(Error.Code.LIMIT);
        assertThat(session.registers("shop", "b", "10.0.0.2").hasServiceRegistered())
                .isTrue();
        assertThat(error(session.registers("shop", "c", "x"))).isEqualTo(Error.Code.LIMIT);
        assertThat(session.registers("shop", "b", "10.0.0.3").hasServiceRegistered())
                .isTrue();
    }

    @Test
    void theReasonOfAFailingCheckIsStoredOnlyWhenAllServersDoSo() {
        ServiceInstance checked = ServiceInstance.newBuilder()
                .setName("shop")
                .setId("a")
                .putMetadata("check", "tcp")
                .build();
        long index = alice.registers(checked).getServiceRegistered().getRegistrationIndex();
        assertThat(alice.reports("shop", "a", index, true, "x".repeat(513)).hasCheckReported())
                .isTrue();
        assertThat(checkReason()).isEmpty();

        replica.uses(FormatVersions.EIGHTH);
        assertThat(error(alice.reports("shop", "a", index, true, "x".repeat(513))))
                .isEqualTo(Error.Code.INVALID);
        alice.reports("shop", "a", index, true, "refused");
        index = alice.registers(checked).getServiceRegistered().getRegistrationIndex();
        assertThat(checkReason()).isEqualTo("refused");
        alice.reports("shop", "a", index, false, "it has no check");
        assertThat(checkReason()).isEmpty();
    }

    private String checkReason() {
        return replica.services("shop").getServiceList().getServices(0).getCheckReason();
    }

    private boolean failsAfter(ServiceInstance before, ServiceInstance after) {
        long index = alice.registers(before).getServiceRegistered().getRegistrationIndex();
        alice.reports("shop", "a", index, true);
        alice.registers(after);
        return replica.services("shop").getServiceList().getServices(0).getIsFailingCheck();
    }

    /** An instance without a check is not checked, so an old result would stay forever. */
    @Test
    void aNewRegistrationKeepsTheResultOnlyOfTheSameCheckOfTheSameAddress() {
        ServiceInstance checked = ServiceInstance.newBuilder()
                .setName("shop")
                .setId("a")
                .setAddress("10.0.0.1")
                .setPort(80)
                .putMetadata("check", "tcp")
                .build();

        assertThat(failsAfter(checked, checked.toBuilder().setVersion("2").build()))
                .isTrue();
        assertThat(failsAfter(checked, checked.toBuilder().clearMetadata().build()))
                .isFalse();
        assertThat(failsAfter(
                        checked,
                        checked.toBuilder().putMetadata("check", "http").build()))
                .isFalse();
        assertThat(failsAfter(checked, checked.toBuilder().setPort(81).build())).isFalse();
        ServiceInstance unchecked = checked.toBuilder().clearMetadata().build();
        assertThat(failsAfter(unchecked, unchecked)).isFalse();
    }

    private static List<String> addresses(Answer list) {
        return list.getServiceList().getServicesList().stream()
                .map(service -> service.getInstance().getAddress())
                .toList();
    }

    private static boolean existed(Result deregistration) {
        return deregistration.getServiceDeregistered().getExisted();
    }

    /** The kinds and instances of the events. */
    private static List<String> told(CompletableFuture<byte[]> watch) {
        return events(watch).stream()
                .map(event -> {
                    ServiceInstance instance = event.getService().getInstance();
                    return event.getKind() + " " + instance.getName() + "/" + instance.getId();
                })
                .toList();
    }

    private static List<ServiceEvent> events(CompletableFuture<byte[]> watch) {
        return answer(watch).getServiceEvents().getEventsList();
    }
}
