package io.balsa.cap.internal.detection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.detection.DetectionStrategy;
import io.balsa.cap.internal.detection.DetectionMessage.Kind;
import io.balsa.raft.core.NodeId;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DetectionCodecTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");

    /** Members of earlier versions write and read the same bytes. */
    @ParameterizedTest
    @CsvSource({
        "HEARTBEAT, 0, false, 01 0002 0161 0162",
        "QUESTION, 1, false, 02 0000000000000001 0002 0161 0000000000000007 00 0000 0162 0000000000000000 01 0001 0161",
        "ANSWER, 2, true, 03 0000000000000002 0162 0002 0161 0000000000000007 00 0000 0162 0000000000000000 01 0001 0161",
        "RELAYED_QUESTION, 3, true, 04 0000000000000003 0162 0002 0161 0000000000000007 00 0000 0162 0000000000000000 01 0001 0161",
        "NO_ANSWER, 4, false, 05 0000000000000004 0002 0161 0000000000000007 00 0000 0162 0000000000000000 01 0001 0161"
    })
    void messagesHaveTheirBytesAndDetectorsBearDamagedOnes(Kind kind, long number, boolean hasTarget, String hex) {
        List<MemberView> views = kind == Kind.HEARTBEAT
                ? List.of(MemberView.alive(A, 0), MemberView.alive(B, 0))
                : List.of(MemberView.alive(A, 7), MemberView.alive(B, 0).accusedBy(A));
        DetectionMessage message =
                new DetectionMessage(kind, number, hasTarget ? Optional.of(B) : Optional.empty(), views);
        byte[] bytes = HexFormat.of().parseHex(hex.replace(" ", ""));
        assertThat(DetectionCodec.encode(message)).isEqualTo(bytes);
        assertThat(DetectionCodec.decode(bytes)).contains(message);
        for (int length = 0; length < bytes.length; length++) {
            assertThat(DetectionCodec.decode(Arrays.copyOf(bytes, length))).isEmpty();
        }

        SplittableRandom random = new SplittableRandom(number);
        for (int i = 0; i < 5_000; i++) {
            byte[] damaged = bytes.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            DetectionCodec.decode(damaged).ifPresent(DetectionCodecTest::give);
        }
    }

    private static void give(DetectionMessage message) {
        for (DetectionStrategy strategy : DetectionStrategy.values()) {
            PartitionDetector detector = PartitionDetector.of(A, DetectionOptions.DEFAULT.with(strategy), 1);
            detector.setMembers(List.of(A, B));
            detector.tick(1);
            detector.receive(B, message);
            detector.tick(1_000);
            detector.takeMessages().forEach(outgoing -> DetectionCodec.encode(outgoing.message()));
        }
    }
}
