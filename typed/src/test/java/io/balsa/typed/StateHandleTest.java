package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroupClient;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members and clients have the same calls, and neither hands out a field of the live state. */
class StateHandleTest {
    static final class Player {
        int points;

        @Override
        public String toString() {
            return points + " points";
        }
    }

    record Rounds(List<String> names) {}

    static final class Game {
        final Map<String, Player> players = new LinkedHashMap<>();
        final Map<String, Integer> byName = new TreeMap<>(Comparator.reverseOrder());
        final Set<String> ranking = new TreeSet<>(Comparator.comparingInt(name -> -players.get(name).points));
        Deque<String> turns = new ArrayDeque<>();
        Player best = new Player();
        Rounds rounds = new Rounds(new ArrayList<>());
        Optional<List<String>> winners = Optional.of(new ArrayList<>());
        List<String> view = List.of("unchangeable");
    }

    record Join(String name, int points) implements Command<Game, Integer> {
        @Override
        public Integer apply(Game game) {
            game.players.computeIfAbsent(name, _ -> new Player()).points = points;
            game.byName.put(name, points);
            game.ranking.add(name);
            game.turns.addFirst(name);
            game.best.points = Math.max(game.best.points, points);
            game.rounds.names().add(name);
            game.winners.orElseThrow().add(name);
            return game.players.size();
        }
    }

    record StoreView() implements Command<Game, Void> {
        @Override
        public Void apply(Game game) {
            game.view = Collections.synchronizedList(new ArrayList<>());
            return null;
        }
    }

    record Find(String name) implements Query<Game, Player> {
        @Override
        public Player read(Game game) {
            if (name.isEmpty()) {
                throw new RejectedException("no name");
            }
            return game.players.get(name);
        }
    }

    private static final Schema<Game> SCHEMA = Schema.of(Game::new, Join.class, StoreView.class, Find.class);

    @TempDir
    Path directory;

    private TypedMembers members;
    private Replicated<Game> member;

    @BeforeEach
    void start() {
        members = new TypedMembers(directory, 1);
        member = members.start(1, SCHEMA);
        member.call(new Join("bob", 3));
        member.call(new Join("ann", 5));
    }

    @AfterEach
    void stop() {
        members.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSameCodeRunsOnAMemberAndInAClient(boolean isClient) {
        try (StateHandle<Game> game = isClient
                ? SCHEMA.connect(RaftGroupClient.builder(members.address(1)).open())
                : member) {
            assertThat(game.call(new Join("eve", 1))).isEqualTo(3);
            assertThat(game.propose(new Join("joe", 2)).join()).isEqualTo(4);
            game.ask(new Find("eve")).points = 100;

            assertThat(game.query(new Find("eve")).join().points).isEqualTo(1);
            assertThat(game.ask(ReadConsistency.SESSION, TestTimeouts.DEFAULT, new Find("joe")).points)
                    .isEqualTo(2);
            assertThat(game.query(ReadConsistency.LOCAL, TestTimeouts.DEFAULT, new Find("nobody"))
                            .join())
                    .isNull();
            assertThatThrownBy(() -> game.ask(new Find(""))).isInstanceOf(RejectedException.class);
            assertThatThrownBy(() -> game.ask(new Find(null)))
                    .isInstanceOf(MalformedRequestException.class)
                    .hasMessageContaining("NullPointerException");
            assertThatThrownBy(game.query(new Find(null))::join).hasCauseInstanceOf(MalformedRequestException.class);
            assertThatThrownBy(() -> game.ask(_ -> 1)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    static Stream<Named<Function<Game, Object>>> fields() {
        return Stream.of(
                Named.of("a linked map of objects", game -> game.players),
                Named.of("a map in reverse order", game -> game.byName),
                Named.of("a set whose comparator reads another field", game -> game.ranking),
                Named.of("a field that is not final", game -> game.turns),
                Named.of("an object", game -> game.best),
                Named.of("a record with a list", game -> game.rounds),
                Named.of("an optional list", game -> game.winners));
    }

    @ParameterizedTest
    @MethodSource("fields")
    void aReadThatReturnsAFieldGetsADeepCopyWithItsClassAndOrder(Function<Game, Object> field) {
        String before = member.read(field.andThen(Object::toString));

        Object copy = member.read(field);
        member.call(new Join("eve", 9));

        assertThat(copy).hasToString(before);
        assertThat(member.<Class<?>>read(field.andThen(Object::getClass))).isEqualTo(copy.getClass());
        assertThat(member.<String>read(field.andThen(Object::toString))).isNotEqualTo(before);
    }

    @Test
    void theObjectsInACopyAreCopiesToo() {
        member.read(game -> game.players).get("ann").points = 100;

        assertThat(member.ask(new Find("ann")).points).isEqualTo(5);
    }

    @Test
    void anyOtherResultStaysAsItIs() {
        Object own = new Object();

        assertThat(member.<Object>read(_ -> own)).isSameAs(own);
        assertThat(member.<Object>read(game -> game.view)).isSameAs(member.read(game -> game.view));
    }

    @Test
    void aFieldThatNoSnapshotCanHoldFailsOnlyItsOwnReads() {
        member.call(new StoreView());

        assertThatThrownBy(() -> member.read(game -> game.view))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("Game.view", "Return a copy of your own");
        assertThat(member.<Deque<String>>read(game -> game.turns)).containsExactly("ann", "bob");
    }
}
