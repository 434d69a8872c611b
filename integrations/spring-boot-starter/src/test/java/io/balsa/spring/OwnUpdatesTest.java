package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a literal is sent to the database again, even if a user's text was taken for an assignment. */
class OwnUpdatesTest {
    private static String assigned(String value) {
        return SqlText.withEscapedStrings("update job set state = " + value + " where id = 1")
                .assignedTo("state");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'it''s'",
                "('-5'::int4)",
                "('1.5'::double precision)",
                "cast(('1970-01-01') as timestamp(6) with time zone)",
                "(NULL)"
            })
    void aLiteralWithCastsIsAConstant(String value) {
        assertThat(assigned(value)).matches(OwnUpdates.CONSTANT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1::int or true", "1::int and pg_sleep(9)", "now()", "'cut off"})
    void anExpressionIsNone(String value) {
        assertThat(assigned(value)).doesNotMatch(OwnUpdates.CONSTANT);
    }
}
