package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

/** Which nodes a training run starts as configured. {@code TrainingSetupTest} starts such runs. */
class TrainingChoiceTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            true  | in-memory=true
            true  | mode=auto
            true  | data-directory=unused
            false | in-memory=false
            false | nodes.n2=127.0.0.1:7102
            false | join=true
            false | node-id=${POD}
            false | nodes.n1=${HOST}:7101
            false | bind-address=${HOST}
            false | cluster.key=missing.key
            false | encryption.key=${KEY}
            """)
    void aNodeInMemoryStaysRealIfItIsAloneAndLacksNothing(boolean staysReal, String property) {
        String[] change = property.split("=", 2);
        MockEnvironment environment = new MockEnvironment()
                .withProperty("balsa.node-id", "n1")
                .withProperty("balsa.nodes.n1", "127.0.0.1:7101")
                .withProperty("balsa.in-memory", "true")
                .withProperty("balsa." + change[0], change[1]);

        assertThat(TrainingSetup.propertiesOfRealStart(Binder.get(environment)).isPresent())
                .isEqualTo(staysReal);
    }
}
