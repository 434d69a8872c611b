package io.balsa.simulation.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.simulation.history.Counterexample;
import io.balsa.simulation.history.History;
import io.balsa.simulation.history.LinearizabilityChecker;
import io.balsa.simulation.history.Verdict;
import java.io.IOException;
import java.io.StringReader;
import org.junit.jupiter.api.Test;

/** Anomalies of transactions, each as a history in a file. */
class TransactionModelTest {
    @Test
    void aTransactionIsAllOrNothing() throws IOException {
        String transfer = op(1, 4, "txn", "[[],[['put','a','1'],['put','b','1']]]", "[true,[null,null],5]");
        assertThat(isRight(transfer, get(5, 6, "a", "['1',5]"), get(7, 8, "b", "['1',5]")))
                .isTrue();
        assertThat(isRight(transfer, get(5, 6, "a", "['1',5]"), get(7, 8, "b", "null")))
                .isFalse();
        // A read while it is under way may see all of it or nothing, but not half of it.
        assertThat(isRight(transfer, op(2, 3, "txn", "[[],[['get','a'],['get','b']]]", "[true,[null,null]]")))
                .isTrue();
        assertThat(isRight(transfer, op(2, 3, "txn", "[[],[['get','a'],['get','b']]]", "[true,['1',null]]")))
                .isFalse();
    }

    @Test
    void aTransactionReadsWhatItHasWrittenBefore() throws IOException {
        String args = "[[],[['put','a','1'],['get','a']]]";
        assertThat(isRight(op(1, 2, "txn", args, "[true,[null,'1'],5]"))).isTrue();
        assertThat(isRight(op(1, 2, "txn", args, "[true,[null,['1',5]],5]"))).isTrue();
        assertThat(isRight(op(1, 2, "txn", args, "[true,[null,null],5]"))).isFalse();
    }

    @Test
    void aLostUpdateIsFound() throws IOException {
        assertThat(isRight(
                        op(1, 9, "txn", "[[],[['get','a'],['put','a','x']]]", "[true,[null,null],2]"),
                        op(2, 8, "txn", "[[],[['get','a'],['put','a','y']]]", "[true,[null,null],3]")))
                .isFalse();
    }

    @Test
    void writeSkewIsFound() throws IOException {
        assertThat(isRight(
                        op(1, 9, "txn", "[[],[['get','a'],['put','b','x']]]", "[true,[null,null],2]"),
                        op(2, 8, "txn", "[[],[['get','b'],['put','a','y']]]", "[true,[null,null],3]")))
                .isFalse();
        assertThat(isRight(
                        op(1, 9, "txn", "[[],[['list','a/'],['put','a/1','x']]]", "[true,[[],null],2]"),
                        op(2, 8, "txn", "[[],[['list','a/'],['put','a/2','y']]]", "[true,[[],null],3]")))
                .isFalse();
    }

    @Test
    void whatWasTrueBeforeTheCallDoesNotCount() throws IOException {
        String put = put(1, 2, "a", "1", "4");
        assertThat(isRight(put, op(3, 4, "txn", "[[],[['get','a']]]", "[true,[null],3]")))
                .isFalse();
        assertThat(isRight(put, op(2, 4, "txn", "[[],[['get','a']]]", "[true,[null],3]")))
                .isTrue();
    }

    @Test
    void aWrongRevisionIsFoundAlthoughAllValuesAreRight() throws IOException {
        String one = put(1, 2, "a", "1", "4");
        assertThat(isRight(one, put(3, 4, "b", "2", "5"))).isTrue();
        assertThat(isRight(one, put(3, 4, "b", "2", "3"))).isFalse();
        assertThat(isRight(one, get(3, 4, "a", "['1',5]"))).isFalse();
        String unknown = "{'client':'c','op':'put','key':'b','args':['2'],'call':3,'status':'info'}";
        String next = put(5, 6, "c", "3", "7");
        assertThat(isRight(one, unknown, next, get(7, 8, "b", "['2',6]"))).isTrue();
        assertThat(isRight(one, unknown, next, get(7, 8, "b", "['2',4]"))).isFalse();
        assertThat(isRight(one, unknown, next, get(7, 8, "b", "['2',7]"))).isFalse();
    }

    @Test
    void theConditionsDecideWhichActionsAreCarriedOut() throws IOException {
        String put = put(1, 2, "a", "1", "4");
        for (String condition : new String[] {
            "['value','a','1']", "['revision','a',4]", "['version','a',1]", "['value','b',null]", "['at-least','n',0]"
        }) {
            String args = "[[" + condition + "],[['add','n',2]],[['count','n']]]";
            assertThat(isRight(put, op(3, 4, "txn", args, "[true,[2],5]"))).isTrue();
            assertThat(isRight(put, op(3, 4, "txn", args, "[false,[0],5]"))).isFalse();
        }
        for (String condition : new String[] {
            "['value','a','2']", "['revision','a',3]", "['version','a',2]", "['value','a',null]", "['count','n',1]"
        }) {
            String args = "[[" + condition + "],[['add','n',2]],[['count','n']]]";
            assertThat(isRight(put, op(3, 4, "txn", args, "[true,[2],5]"))).isFalse();
            assertThat(isRight(put, op(3, 4, "txn", args, "[false,[0],5]"))).isTrue();
        }
    }

    @Test
    void aViolationIsExplainedByTheOperationsThatMatter() throws IOException {
        Verdict verdict = check(
                put(1, 2, "x", "1", "1"),
                op(3, 9, "txn", "[[],[['get','a'],['put','b','x']]]", "[true,[null,null],2]"),
                op(4, 8, "txn", "[[],[['get','b'],['put','a','y']]]", "[true,[null,null],3]"),
                get(10, 11, "x", "['1',1]"));
        Counterexample part = verdict.counterexample().orElseThrow();
        assertThat(part.part()).hasSize(2);
        assertThat(String.join("\n", CounterexampleText.lines(part)))
                .contains("c: txn [] [[\"get\", \"b\"], [\"put\", \"a\", \"y\"]], then it is a=\"y\"");
    }

    @Test
    void aWrongFormIsRefused() {
        assertThatThrownBy(() -> check(op(1, 2, "txn", "[[['when','a',1]],[]]", "[true,[]]")))
                .hasMessageContaining("args[0] is a list of conditions");
        assertThatThrownBy(() -> check(op(1, 2, "txn", "[[],[['put','a']]]", "[true,[null]]")))
                .hasMessageContaining("args[1] is a list of actions");
        assertThatThrownBy(() -> check(op(1, 2, "txn", "[[],[['get','a']]]", "[true,[]]")))
                .hasMessageContaining("one answer for each action");
        assertThatThrownBy(() -> check(op(1, 2, "swap", "[]", "null")))
                .hasMessageContaining("the model txn knows txn [");
    }

    private static String put(long call, long end, String key, String value, String revision) {
        return line(call, end, "put", key, "['" + value + "']", revision);
    }

    private static String get(long call, long end, String key, String output) {
        return line(call, end, "get", key, "[]", output);
    }

    private static String op(long call, long end, String op, String args, String output) {
        return line(call, end, op, null, args, output);
    }

    private static String line(long call, long end, String op, String key, String args, String output) {
        return "{'client':'c','op':'" + op + "','key':" + (key == null ? null : "'" + key + "'") + ",'args':" + args
                + ",'call':" + call + ",'return':" + end + ",'status':'ok','output':" + output + "}";
    }

    private static boolean isRight(String... lines) throws IOException {
        Verdict verdict = check(lines);
        assertThat(verdict.outcome()).isNotEqualTo(Verdict.Outcome.UNKNOWN);
        return verdict.isLinearizable();
    }

    private static Verdict check(String... lines) throws IOException {
        History history = HistoryReader.read(
                "test", new StringReader(String.join("\n", lines).replace('\'', '"')));
        return new LinearizabilityChecker().check(KnownModel.TXN.model(), history);
    }
}
