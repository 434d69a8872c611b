package io.balsa.raft.internal.storage.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.files.Syncer;
import io.balsa.raft.internal.storage.log.SharedGroupLogs;
import io.balsa.raft.internal.storage.metadata.KnownPeers.Verdict;
import io.balsa.raft.port.StorageException;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class KnownPeersTest {
    private static final NodeId B = NodeId.of("b");
    private static final byte[] STORE = NodeIdentity.randomId();
    private static final byte[] OTHER_STORE = NodeIdentity.randomId();
    private static final Lineage FIRST = Lineage.NONE.next(1);

    @TempDir
    Path temporary;

    private Path file() {
        return temporary.resolve("known-peers");
    }

    private Path lineages() {
        return temporary.resolve("known-peers-lineages");
    }

    private static Introduction introduction(byte[] storeId, Lineage lineage) {
        return new Introduction(storeId, lineage, false);
    }

    private static Verdict meet(KnownPeers known, NodeId peer, byte[] storeId) {
        return known.meet(peer, introduction(storeId, Lineage.NONE), false, true);
    }

    private static Verdict meet(KnownPeers known, Lineage lineage) {
        return known.meet(B, introduction(STORE, lineage), false, true);
    }

    @Test
    @Tag("case-38")
    @Tag("case-91")
    void theFirstDirectoryUnderANameIsTheOneForEver() {
        assertThat(meet(KnownPeers.open(file()), B, STORE)).isEqualTo(Verdict.KNOWN);
        KnownPeers again = KnownPeers.open(file());
        assertThat(meet(again, B, OTHER_STORE)).isEqualTo(Verdict.OTHER_DIRECTORY);
        assertThat(meet(again, B, STORE)).isEqualTo(Verdict.KNOWN);
        assertThat(meet(again, NodeId.of("c"), OTHER_STORE)).isEqualTo(Verdict.KNOWN);
        assertThat(meet(KnownPeers.open(file()), NodeId.of("c"), STORE)).isEqualTo(Verdict.OTHER_DIRECTORY);
    }

    @Test
    @Tag("case-91")
    void anOldCopyOfADirectoryIsRefusedAlsoAfterARestartAndHoweverOftenItIsStarted() {
        Lineage second = FIRST.next(2);
        assertThat(meet(KnownPeers.open(file()), FIRST)).isEqualTo(Verdict.KNOWN);
        assertThat(meet(KnownPeers.open(file()), second)).isEqualTo(Verdict.KNOWN);
        KnownPeers known = KnownPeers.open(file());
        Lineage copy = FIRST.next(3);
        for (int start = 0; start < 5; start++) {
            assertThat(meet(known, copy)).isEqualTo(Verdict.OLD_DIRECTORY);
            copy = copy.next(start);
        }
        assertThat(meet(known, second.next(4))).isEqualTo(Verdict.KNOWN);
        assertThat(meet(known, Lineage.NONE)).as("an older version of Balsa").isEqualTo(Verdict.KNOWN);
        assertThat(meet(known, second)).isEqualTo(Verdict.OLD_DIRECTORY);
    }

    /** A copy that is made while a node runs has all starts of the directory, but not the marks that it got since. */
    @Test
    @Tag("case-91")
    void aCopyThatWasMadeWhileTheNodeRanIsRefused() {
        Lineage marked = FIRST.next(2).next(3);
        KnownPeers known = KnownPeers.open(file());
        assertThat(meet(known, FIRST)).isEqualTo(Verdict.KNOWN);
        known.hear(B, STORE, FIRST.next(2).latest(), true);
        known.hear(B, STORE, marked.latest(), true);
        known.save();
        KnownPeers again = KnownPeers.open(file());
        assertThat(meet(again, FIRST.next(9))).isEqualTo(Verdict.OLD_DIRECTORY);
        assertThat(meet(again, FIRST))
                .as("a machine that was set back with its memory")
                .isEqualTo(Verdict.OLD_DIRECTORY);
        assertThat(meet(again, marked.next(4))).isEqualTo(Verdict.KNOWN);
    }

    @Test
    @Tag("case-91")
    void aStateThatOtherServersHaveMetCountsToo() {
        Lineage copy = FIRST.next(3);
        KnownPeers known = KnownPeers.open(file());
        assertThat(meet(known, FIRST)).isEqualTo(Verdict.KNOWN);
        known.hear(B, STORE, FIRST.next(2).latest(), false);
        known.hear(B, OTHER_STORE, FIRST.next(8).latest(), false);
        known.save();
        assertThat(meet(KnownPeers.open(file()), copy)).isEqualTo(Verdict.OLD_DIRECTORY);
        assertThat(meet(KnownPeers.open(file()), FIRST.next(2).next(4))).isEqualTo(Verdict.KNOWN);

        // A copy that was accepted before others reported the conflict can't remove their reports.
        KnownPeers deceived = KnownPeers.inMemory();
        assertThat(meet(deceived, copy)).isEqualTo(Verdict.KNOWN);
        deceived.hear(B, STORE, FIRST.next(2).latest(), false);
        deceived.hear(B, STORE, copy.next(5).latest(), true);
        assertThat(meet(deceived, copy.next(5).next(6))).isEqualTo(Verdict.DIVIDED_DIRECTORY);
    }

    @Test
    void anOldCopyIsRejectedByAServerThatOnlyHeardOfTheDirectory() {
        Lineage latest = FIRST.next(2);
        Introduction copy = introduction(STORE, FIRST.next(3));
        KnownPeers told = KnownPeers.open(file());
        assertThat(told.hear(B, STORE, latest.latest(), false)).isTrue();
        assertThat(told.hear(B, STORE, latest.latest(), false)).isFalse();
        told.save();
        KnownPeers secondHand = KnownPeers.inMemory();
        told.forEachLatest((peer, storeId, mark) -> secondHand.hear(peer, storeId, mark, false));

        for (KnownPeers known : List.of(told, KnownPeers.open(file()), secondHand)) {
            assertThat(known.meet(B, copy, false, true)).isEqualTo(Verdict.OLD_DIRECTORY);
            assertThat(known.reach(B, copy, false, true)).isEqualTo(Verdict.OLD_DIRECTORY);
            assertThat(known.hasMet(B)).isFalse();
            assertThat(known.accepted()).isEmpty();

            assertThat(known.reach(B, introduction(STORE, latest), false, true)).isEqualTo(Verdict.KNOWN);
            assertThat(known.meet(B, copy, false, true)).isEqualTo(Verdict.OLD_DIRECTORY);
            assertThat(meet(known, latest.next(4))).isEqualTo(Verdict.KNOWN);
        }
    }

    @Test
    void aReportOfAnotherDirectoryRejectsNobodyAndHidesNoOtherReport() {
        KnownPeers known = KnownPeers.inMemory();
        known.hear(B, OTHER_STORE, FIRST.next(8).next(9).latest(), false);
        known.hear(B, STORE, FIRST.next(2).latest(), false);
        assertThat(known.isStranger(B, NodeIdentity.randomId())).isFalse();
        assertThat(meet(known, FIRST.next(3))).isEqualTo(Verdict.OLD_DIRECTORY);
        assertThat(meet(known, FIRST.next(2))).isEqualTo(Verdict.KNOWN);

        for (boolean founding : List.of(false, true)) {
            KnownPeers other = KnownPeers.inMemory();
            other.onExchange(peer -> {
                throw new AssertionError("no directory was known");
            });
            other.hear(B, OTHER_STORE, FIRST.next(8).latest(), false);
            assertThat(other.meet(B, introduction(STORE, FIRST), founding, true))
                    .isEqualTo(Verdict.KNOWN);
        }
    }

    @Test
    void aReportedServerRejoinsUnderANewIdAndItsReportsGoWithItsRemoval() {
        KnownPeers known = KnownPeers.open(file());
        known.hear(B, STORE, FIRST.next(2).latest(), false);
        known.save();
        NodeId rejoined = B.onNewDisk(HexFormat.of().formatHex(OTHER_STORE)).orElseThrow();
        assertThat(known.meet(rejoined, new Introduction(OTHER_STORE, FIRST, true), false, false))
                .isEqualTo(Verdict.KNOWN);

        known.forgetMarks(List.of(B));
        known.save();
        assertThat(KnownPeers.open(file()).marksOf(B)).isEmpty();
    }

    @Test
    void aDirectoryThatTheHostsAgreedOnKeepsItsReports() {
        KnownPeers known = KnownPeers.inMemory();
        known.hear(B, STORE, FIRST.next(2).latest(), false);
        known.replace(B, HexFormat.of().formatHex(STORE));
        known.save();
        assertThat(meet(known, FIRST.next(3))).isEqualTo(Verdict.OLD_DIRECTORY);
    }

    @Test
    void reportsFollowADirectoryThatOnlyOthersHearFrom() {
        KnownPeers known = KnownPeers.inMemory();
        Lineage copy = FIRST;
        for (int mark = 2; mark < 20; mark++) {
            copy = copy.next(mark);
            known.hear(B, STORE, copy.latest(), false);
        }
        known.hear(B, STORE, copy.next(20).latest(), false);
        assertThat(known.marksOf(B)).hasSize(5);
        assertThat(meet(known, copy.next(21))).isEqualTo(Verdict.OLD_DIRECTORY);
        assertThat(meet(known, copy.next(20))).isEqualTo(Verdict.KNOWN);
    }

    @Test
    void reportsAreBoundedAndKeepNobodyOut() throws IOException {
        KnownPeers known = KnownPeers.open(file());
        known.hear(NodeId.of("huge"), new byte[1000], FIRST, false);
        for (int i = 0; i < 3 * 1100; i++) {
            known.hear(NodeId.of("x" + i / 3), NodeIdentity.randomId(), FIRST, false);
        }
        known.save();
        assertThat(Files.readAllLines(lineages())).hasSize(2 + 2 * 1024).noneMatch(line -> line.startsWith("huge"));

        KnownPeers again = KnownPeers.open(file());
        assertThat(again.hear(B, STORE, FIRST, false)).isFalse();
        again.exempt(List.of(B));
        assertThat(again.hear(B, STORE, FIRST, false)).as("a member").isTrue();
        assertThat(meet(again, NodeId.of("c"), STORE)).isEqualTo(Verdict.KNOWN);
    }

    /**
     * After a downgrade, a line in the first file would count as a meeting, and a line of another form as corruption.
     */
    @Test
    void reportsAreOrdinaryLinesOfTheSecondFile() throws IOException {
        KnownPeers known = KnownPeers.open(file());
        known.hear(B, STORE, FIRST, false);
        known.save();
        assertThat(file()).doesNotExist();
        assertThat(Files.readAllLines(lineages()))
                .hasSize(3)
                .startsWith("balsa-known-lineages 1", "b " + HexFormat.of().formatHex(STORE) + " " + FIRST.encode());
    }

    /** The latest directory is then refused too, so the error must not advise to look for it. */
    @Test
    @Tag("case-91")
    void afterOneServerAcceptedACopyBothCopiesAreRefusedAsDivided() {
        Lineage latest = FIRST.next(2);
        Lineage copy = FIRST.next(3);
        KnownPeers upToDate = KnownPeers.inMemory();
        assertThat(meet(upToDate, latest)).isEqualTo(Verdict.KNOWN);
        assertThat(meet(upToDate, copy)).as("an old copy, and no more").isEqualTo(Verdict.OLD_DIRECTORY);
        KnownPeers cutOff = KnownPeers.inMemory();
        assertThat(meet(cutOff, FIRST)).isEqualTo(Verdict.KNOWN);
        assertThat(meet(cutOff, copy)).isEqualTo(Verdict.KNOWN);

        upToDate.forEachLatest((peer, storeId, mark) -> cutOff.hear(peer, storeId, mark, false));
        cutOff.forEachLatest((peer, storeId, mark) -> upToDate.hear(peer, storeId, mark, false));
        for (KnownPeers known : List.of(upToDate, cutOff)) {
            assertThat(meet(known, latest.next(4))).isEqualTo(Verdict.DIVIDED_DIRECTORY);
            assertThat(meet(known, copy.next(5))).isEqualTo(Verdict.DIVIDED_DIRECTORY);
        }
    }

    @Test
    @Tag("case-91")
    void anOldCopyIsNotReportedAsDivided() {
        KnownPeers known = KnownPeers.inMemory();
        assertThat(meet(known, FIRST)).isEqualTo(Verdict.KNOWN);
        known.hear(B, STORE, FIRST.next(2).next(3).latest(), false);
        assertThat(meet(known, FIRST.next(4))).isEqualTo(Verdict.OLD_DIRECTORY);
        assertThat(meet(known, FIRST.next(2).next(3).next(5))).isEqualTo(Verdict.KNOWN);
    }

    /** The thread that receives marks also sends the leader's heartbeats, so it must not wait for the disk. */
    @Test
    @Timeout(TestTimeouts.TEST_SECONDS)
    void marksAreReceivedAndPassedOnWhileTheDiskHangs() throws InterruptedException {
        AtomicReference<CountDownLatch> busy = new AtomicReference<>(new CountDownLatch(0));
        CountDownLatch writes = new CountDownLatch(1);
        KnownPeers known = KnownPeers.open(file(), (channel, file) -> {
            if (busy.get().getCount() > 0) {
                writes.countDown();
            }
            try {
                busy.get().await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        });
        assertThat(meet(known, FIRST)).isEqualTo(Verdict.KNOWN);
        busy.set(new CountDownLatch(1));
        known.hear(B, STORE, FIRST.next(2).latest(), true);
        Thread saving = new Thread(known::save);
        saving.start();
        writes.await();
        known.hear(B, STORE, FIRST.next(2).next(3).latest(), true);
        List<Lineage> told = new ArrayList<>();
        known.forEachLatest((peer, storeId, latest) -> told.add(latest));
        assertThat(told).containsExactly(FIRST.next(2).next(3).latest());
        busy.get().countDown();
        saving.join();
        assertThat(meet(KnownPeers.open(file()), FIRST.next(4))).isEqualTo(Verdict.OLD_DIRECTORY);
        known.save();
        assertThat(meet(KnownPeers.open(file()), FIRST.next(2).next(4))).isEqualTo(Verdict.OLD_DIRECTORY);
    }

    /** The process at a peer's address may run on a copy, while the real peer is elsewhere. */
    @Test
    @Tag("case-91")
    void onlyTheMarksOfAPeerThatConnectsAreRemembered() {
        KnownPeers known = KnownPeers.inMemory();
        assertThat(known.reach(B, introduction(STORE, FIRST), false, true)).isEqualTo(Verdict.KNOWN);
        assertThat(meet(known, FIRST)).isEqualTo(Verdict.KNOWN);
        assertThat(known.reach(B, introduction(STORE, FIRST.next(3)), false, true))
                .isEqualTo(Verdict.KNOWN);
        assertThat(meet(known, FIRST.next(2))).isEqualTo(Verdict.KNOWN);
        assertThat(known.reach(B, introduction(STORE, FIRST.next(3)), false, true))
                .isEqualTo(Verdict.OLD_DIRECTORY);
        assertThat(known.reach(B, introduction(OTHER_STORE, FIRST), false, true))
                .isEqualTo(Verdict.OTHER_DIRECTORY);
    }

    @Test
    void whileAGroupWaitsToBeFoundedADirectoryMayBeReplaced() {
        KnownPeers known = KnownPeers.open(file());
        assertThat(meet(known, B, STORE)).isEqualTo(Verdict.KNOWN);
        assertThat(known.meet(B, introduction(OTHER_STORE, FIRST), true, true)).isEqualTo(Verdict.KNOWN);
        assertThat(meet(KnownPeers.open(file()), B, STORE)).isEqualTo(Verdict.OTHER_DIRECTORY);
    }

    /**
     * A voter had data when it was promoted. A server that comes without data under its name has lost them, also if this
     * server never met it.
     */
    @Test
    @Tag("case-38")
    void aWipedVoterThatJoinsAgainIsRefusedByServersThatNeverMetIt() {
        Introduction joining = new Introduction(STORE, FIRST, true);
        KnownPeers known = KnownPeers.inMemory();
        assertThat(known.meet(B, joining, false, true)).isEqualTo(Verdict.OTHER_DIRECTORY);
        assertThat(known.reach(B, joining, false, true)).isEqualTo(Verdict.OTHER_DIRECTORY);
        assertThat(known.meet(B, joining, false, false)).as("a learner").isEqualTo(Verdict.KNOWN);
        assertThat(known.meet(B, joining, false, true)).as("promoted since").isEqualTo(Verdict.KNOWN);
    }

    @Test
    void aServerThatWasGivenUpIsRefused() {
        KnownPeers.open(file()).giveUp(B);
        assertThat(meet(KnownPeers.open(file()), B, STORE)).isEqualTo(Verdict.GIVEN_UP);
    }

    @Test
    void manyStrangersDoNotFillTheDisk() {
        KnownPeers known = KnownPeers.inMemory();
        for (int i = 0; i < 1024; i++) {
            assertThat(meet(known, NodeId.of("x" + i), STORE)).isEqualTo(Verdict.KNOWN);
        }
        assertThat(meet(known, B, STORE)).isEqualTo(Verdict.TOO_MANY);
        assertThat(meet(known, NodeId.of("x7"), STORE)).isEqualTo(Verdict.KNOWN);
    }

    @Test
    void serversFromBeforeTheStartDoNotCountAndStayKnown() {
        KnownPeers before = KnownPeers.open(file());
        for (int i = 0; i < 1024; i++) {
            before.replace(NodeId.of("x" + i), "00");
        }
        before.save();

        KnownPeers known = KnownPeers.open(file());
        assertThat(meet(known, B, STORE)).isEqualTo(Verdict.KNOWN);
        assertThat(meet(known, NodeId.of("x7"), STORE)).isEqualTo(Verdict.OTHER_DIRECTORY);
    }

    @Test
    void aRemovedServerLosesItsMarksButNotItsDirectory() {
        KnownPeers known = KnownPeers.open(file());
        meet(known, FIRST);
        known.forgetMarks(List.of(B));
        known.save();

        assertThat(lineages()).content().doesNotContain(FIRST.encode());
        assertThat(meet(KnownPeers.open(file()), B, OTHER_STORE)).isEqualTo(Verdict.OTHER_DIRECTORY);
    }

    @Test
    void everyFlippedBitIsRefused() throws IOException {
        meet(KnownPeers.open(file()), FIRST);
        for (Path file : List.of(file(), lineages())) {
            byte[] content = Files.readAllBytes(file);
            for (int bit = 0; bit < content.length * 8; bit++) {
                byte[] flipped = content.clone();
                flipped[bit / 8] ^= (byte) (1 << (bit % 8));
                Files.write(file, flipped);
                assertThatThrownBy(() -> KnownPeers.open(file()))
                        .as("bit %d", bit)
                        .isInstanceOf(StorageException.class)
                        .hasMessageContaining(file.toString());
            }
            Files.write(file, content);
        }
    }

    /** The identity is made as in the documentation's example of many groups. */
    @Test
    @Tag("case-91")
    void anIdentityOfADirectoryTellsItFromItsOldCopy() {
        KnownPeers known = KnownPeers.inMemory();
        Path place = temporary.resolve("place");
        try (DataDirectory directory = DataDirectory.open(place, "shop", B);
                SharedGroupLogs logs = directory.openSharedLogs()) {
            assertThat(logs.storeId()).isEqualTo(directory.storeId());
            NodeIdentity copied = NodeIdentity.ofThisRun("shop", B, directory, "");
            NodeIdentity latest = NodeIdentity.ofThisRun("shop", B, directory, "");
            assertThat(meet(known, B, latest)).isEqualTo(Verdict.KNOWN);
            assertThat(meet(known, B, copied)).isEqualTo(Verdict.OLD_DIRECTORY);
        }
    }

    private static Verdict meet(KnownPeers known, NodeId peer, NodeIdentity identity) {
        return known.meet(peer, introduction(identity.storeId(), identity.lineage()), false, true);
    }

    /** Older versions read the first file after a downgrade. Data that they do not know is in the second. */
    @Test
    void olderVersionsReadTheFile() throws IOException {
        meet(KnownPeers.open(file()), FIRST);
        assertThat(Files.readAllLines(file())).hasSize(3).first().isEqualTo("balsa-known-peers 1");
        Files.delete(lineages());
        assertThat(meet(KnownPeers.open(file()), B, OTHER_STORE)).isEqualTo(Verdict.OTHER_DIRECTORY);
    }

    @Test
    void aDirectoryThatCannotBeSavedIsNotAccepted() {
        boolean[] fails = {true};
        Syncer failing = (channel, file) -> {
            if (fails[0]) {
                throw new IOException("Input/output error");
            }
        };
        KnownPeers known = KnownPeers.open(file(), failing);
        assertThat(meet(known, B, STORE)).isEqualTo(Verdict.NOT_SAVED);
        assertThat(known.whyNotSaved()).contains(file().toString(), "Input/output error");
        fails[0] = false;
        assertThat(meet(known, B, OTHER_STORE)).isEqualTo(Verdict.KNOWN);
        fails[0] = true;
        assertThat(known.meet(B, introduction(OTHER_STORE, FIRST), false, true)).isEqualTo(Verdict.NOT_SAVED);
    }

    @Test
    void theFormatsOfPeersAreRememberedUnlessTheirFileIsDamaged() throws IOException {
        KnownPeers known = KnownPeers.open(file());
        assertThat(known.formats().of(B)).isZero();
        assertThat(known.formats().hear(B, 3)).isTrue();
        assertThat(known.formats().hear(B, 3)).isFalse();
        known.formats().save();
        assertThat(KnownPeers.open(file()).formats().of(B)).isEqualTo(3);

        known.formats().hear(B, 2);
        known.formats().save();
        assertThat(KnownPeers.open(file()).formats().of(B))
                .as("of an older version")
                .isEqualTo(2);

        Files.writeString(temporary.resolve("known-peers-formats"), "damaged");
        assertThat(KnownPeers.open(file()).formats().of(B)).isZero();
    }
}
