package shop;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.balsa.testing.BalsaCluster;
import io.balsa.testing.TestGroup;
import org.junit.jupiter.api.Test;

@BalsaCluster
class GroupTest {
    @Test
    void appliesACommand(TestGroup<Counter> group) {
        assertArrayEquals(
                new byte[] {1},
                group.member(group.leader()).propose(new byte[1]).join());
    }
}
