package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TlsWarmUpTest {
    private static final List<String> GET = List.of("kv", "get", "a");

    @Test
    void aCommandInPlaintextDoesNotPayForIt() {
        assertThat(TlsWarmUp.isLikely(GET, Map.of("BALSA_CLUSTER", "db1:7201", "BALSA_CLUSTER_KEY", "")))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"BALSA_CLUSTER_KEY", "BALSA_TLS_CA", "BALSA_TLS_AUTHORITY"})
    void eachVariableThatEnablesTlsStartsIt(String variable) {
        assertThat(TlsWarmUp.isLikely(GET, Map.of(variable, "file"))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cluster-key", "--cluster-key=file", "--tls-ca", "--tls-authority=file"})
    void eachOptionThatEnablesTlsStartsIt(String option) {
        assertThat(TlsWarmUp.isLikely(List.of("status", option), Map.of())).isTrue();
    }
}
