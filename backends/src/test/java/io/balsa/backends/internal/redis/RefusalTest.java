package io.balsa.backends.internal.redis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors in the words of Redis 6, which wraps those of scripts, and of Redis 7. */
class RefusalTest {
    private static final String IN_SCRIPT_OF_6 =
            "ERR Error running script (call to f_5fa1d7d9f4b1): @user_script:17: @user_script: 17: ";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    OF_REPLICA | READONLY You can't write against a read only replica.
                    OF_REPLICA | READONLY You can't write against a read only replica. script: 5fa1d7d9f4b1, on @user_script:17.
                    OF_REPLICA | MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.
                    OF_REPLICA | 6: -READONLY You can't write against a read only replica.
                    PASSING    | NOREPLICAS Not enough good replicas to write. script: 5fa1d7d9f4b1, on @user_script:17.
                    PASSING    | LOADING Redis is loading the dataset in memory
                    PASSING    | BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.
                    PASSING    | CLUSTERDOWN The cluster is down
                    PASSING    | TRYAGAIN Multiple keys request during rehashing of slot
                    PASSING    | ERR Script attempted to execute a command while the cluster is down script: 5fa1d7, on @user_script:17.
                    PASSING    | 6: Lua script attempted to execute a command while the cluster is down
                    PASSING    | 6: -NOREPLICAS Not enough good replicas to write.
                    PASSING    | 6: -OOM command not allowed when used memory > 'maxmemory'.
                    PASSING    | 6: -MISCONF Errors writing to the AOF file: No space left on device
                    LASTING    | WRONGTYPE Operation against a key holding the wrong kind of value
                    LASTING    | NOPERM this user has no permissions to run the 'evalsha' command
                    LASTING    | NOAUTH Authentication required.
                    LASTING    | ERR unknown command 'EVALSHA'
                    LASTING    | ''
                    LASTING    | 6: WRONGTYPE Operation against a key holding the wrong kind of value
                    LASTING    | 6: The user executing the script can't run this command or subcommand
                    """)
    void tellsWhatBecomesOfTheRequest(Refusal refusal, String message) {
        assertThat(Refusal.of(message.replaceFirst("^6: ", IN_SCRIPT_OF_6))).isEqualTo(refusal);
    }

    @Test
    void saysWhatToDoAboutAServerOfACluster() {
        assertThat(Refusal.advice("MOVED 1234 10.0.0.7:6379")).contains("RedisClusterClient");
    }
}
