package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftGroups;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.testrules.TestTimeouts;
import io.balsa.typed.BankBuilds.Book;
import io.balsa.typed.BankBuilds.Put;
import io.balsa.typed.BankBuilds.WithField;
import io.balsa.typed.Shop.Add;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Typed states on the hosts of {@link RaftGroups}. */
class ManyTypedGroupsTest {
    private final List<Integer> ports = LocalPorts.free(2);

    @TempDir
    Path directory;

    private RaftGroups.Builder host(int number, int hosts) {
        RaftGroups.Builder builder = RaftGroups.builder("n" + number).dataDirectory(directory.resolve("n" + number));
        for (int i = 1; i <= hosts; i++) {
            builder.member("n" + i, "127.0.0.1:" + ports.get(i - 1));
        }
        return builder;
    }

    private static Replicated<Shop> shopOn(RaftGroups host) {
        return host.group("eu", Shop.class).map(Shop.SCHEMA::attach).orElseThrow();
    }

    @Test
    void aGroupIsCreatedSavedAndRestored() throws IOException {
        Path backups = Files.createDirectory(directory.resolve("backups"));
        try (RaftGroups host = host(1, 1).eachGroup(Shop.SCHEMA::setUp).open()) {
            host.create("eu", List.of("n1")).join();
            shopOn(host).call(new Add("tea", 5));
            host.backup(backups).join();
            shopOn(host).call(new Add("tea", 100));

            host.restore("eu", backups.resolve("eu.backup")).join();

            assertThat(shopOn(host).call(new Add("tea", 1))).isEqualTo(6);
            assertThatThrownBy(() -> BankBuilds.first().attach(shopOn(host).group()))
                    .hasMessageContaining("no typed state of");
        }
    }

    @Tag("slow")
    @Test
    void eachGroupOfAHostAdoptsItsOwnSchema() {
        Schema<Book> next = BankBuilds.withState(WithField::new);
        try (RaftGroups first = host(1, 2).open();
                RaftGroups second = host(2, 2).open()) {
            Replicated<Shop> shop = Shop.SCHEMA.start(first, "eu");
            Shop.SCHEMA.start(second, "eu");
            Replicated<Book> old = BankBuilds.first().start(first, "bank");
            Replicated<Book> other = BankBuilds.first().start(second, "bank");
            old.call(new Put("ann", true, 500), TestTimeouts.DEFAULT);

            other.close();
            Replicated<Book> upgraded = next.start(second, "bank");
            upgraded.call(new Put("bob", true, 20), TestTimeouts.DEFAULT);
            assertThat(upgraded.pendingChanges()).containsExactly("+ Bank.fees: long");
            old.close();
            next.start(first, "bank");

            await().until(() -> upgraded.pendingChanges().isEmpty());
            assertThat((long) upgraded.read(Book::total)).isEqualTo(520);
            assertThat(shop.call(new Add("tea", 5))).isEqualTo(5);
        }
    }
}
