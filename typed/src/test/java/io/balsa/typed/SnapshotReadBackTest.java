package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.typed.Shop.Add;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a member does with the snapshots of a typed state. {@code LayeredStateTest} has the rules of a trial. */
class SnapshotReadBackTest {
    @TempDir
    Path directory;

    /** Its comparator reads a field that no snapshot has. */
    static final class Game {
        final transient Map<String, Integer> points = new HashMap<>();
        final TreeSet<String> ranking = new TreeSet<>(Comparator.comparing(name -> points.get(name)));
        final List<String> notes = new ArrayList<>();
    }

    record Score(String name) implements Command<Game, Void> {
        @Override
        public Void apply(Game game) {
            game.points.putIfAbsent(name, game.points.size());
            game.ranking.add(name);
            return null;
        }
    }

    record Note(int length) implements Command<Game, Void> {
        @Override
        public Void apply(Game game) {
            game.notes.add("x".repeat(length));
            return null;
        }
    }

    @Test
    void anUnreadableSnapshotOfSeveralMegabytesIsDroppedAndTheMemberStartsAgain() {
        Schema<Game> schema = Schema.of(Game::new, Note.class, Score.class);
        try (TypedMembers members = new TypedMembers(directory, 1)) {
            Replicated<Game> game = members.start(1, schema);
            game.call(new Note(5 << 20));
            game.group().snapshotNow().join();
            game.call(new Score("ann"));

            assertThatThrownBy(game.group().snapshotNow()::join)
                    .hasMessageContainingAll("the log is kept", "Game.ranking");

            Replicated<Game> again = members.start(1, schema);
            assertThat(again.<String>read(it -> it.ranking.first())).isEqualTo("ann");
            assertThat(directory.resolve("n1/failed-trial")).content().contains("Game.ranking");
        }
    }

    @Tag("slow")
    @Test
    void aRestartedMemberKnowsItsSchemaBeforeItAppliesAnEntry() {
        try (TypedMembers members = new TypedMembers(directory, 2)) {
            List<Replicated<Shop>> both = members.startAll(Shop.SCHEMA);
            both.getFirst().call(new Add("tea", 5));
            members.stop(1);
            members.stop(2);

            assertThat(members.start(1, Shop.SCHEMA).pendingChanges()).isEmpty();
        }
    }
}
