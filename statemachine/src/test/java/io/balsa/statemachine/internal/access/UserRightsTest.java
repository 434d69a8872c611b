package io.balsa.statemachine.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class UserRightsTest {
    private static final Demand STATUS = new Demand("status", "", Set.of());

    private final UserRights shop = UserRights.of(
            "shop", List.of("seller"), List.of(new Grant(Right.LOCK, "jobs/"), new Grant(Right.READ, "config/")));

    private static Demand demand(String name, Right... rights) {
        return new Demand("any", name, Set.of(rights));
    }

    @Test
    void aRightCountsForNamesWithItsBeginning() {
        assertThat(shop.allow(demand("config/a", Right.READ, Right.WRITE))).isTrue();
        assertThat(shop.allow(demand("config/", Right.READ))).isTrue();
        assertThat(shop.allow(demand("config", Right.READ))).isFalse();
        assertThat(shop.allow(demand("", Right.READ))).as("a list of all names").isFalse();
        assertThat(shop.allow(demand("config/a", Right.WRITE))).isFalse();
        assertThat(shop.allow(demand("jobs/1", Right.LOCK))).isTrue();
        assertThat(shop.allow(demand("", Right.ADMINISTER))).isFalse();
        assertThat(shop.allow(STATUS)).isTrue();
    }

    @Test
    void anAdministratorMayDoEverythingAndAnUnknownClientNothing() {
        UserRights admin = UserRights.of("root", List.of(), List.of(Grant.administer()));
        for (Right right : Right.values()) {
            assertThat(admin.allow(demand("any", right))).isTrue();
            assertThat(UserRights.NOTHING.allow(demand("any", right))).isFalse();
        }
        assertThat(UserRights.NOTHING.allow(STATUS)).isFalse();
    }

    @Test
    void aRefusalNamesTheUserTheRightAndTheWayOut() {
        assertThat(shop.refusalOf(demand("config/a", Right.WRITE)))
                .isEqualTo(
                        "user shop may not write 'config/a': it has read config/, lock jobs/; an administrator can run: balsa"
                                + " role grant seller --write config/a");
        assertThat(shop.refusalOf(demand("it's", Right.LOCK, Right.READ)))
                .endsWith("balsa role grant seller --read 'it'\\''s'");
        assertThat(shop.refusalOf(demand("", Right.READ, Right.REGISTER))).contains("may not read all names: ");
        assertThat(shop.refusalOf(new Demand("member change", "", Set.of(Right.ADMINISTER))))
                .isEqualTo(
                        "user shop may not administer the cluster, which 'member change' needs: it has read config/, lock"
                                + " jobs/; an administrator can run: balsa user grant shop admin");
        assertThat(UserRights.of("new", List.of(), List.of()).refusalOf(demand("a", Right.READ)))
                .isEqualTo(
                        "user new may not read 'a': it has no rights; an administrator can run: balsa role add ROLE --read"
                                + " a, and balsa user grant new ROLE");
        assertThat(UserRights.NOTHING.refusalOf(STATUS))
                .contains("this cluster has users")
                .contains("log in");
    }

    @Test
    @Tag("slow")
    void secretsMatchOnlyTheirHash() {
        var hash = Secrets.hash("päss");
        assertThat(Secrets.matches(hash, "päss")).isTrue();
        assertThat(Secrets.matches(hash, "pass")).isFalse();
        assertThat(Secrets.matches(Secrets.hashOfNoPassword(), "päss")).isFalse();
        assertThat(Secrets.hash("päss")).isNotEqualTo(hash);
        assertThat(Secrets.newToken()).matches("balsa_[\\w-]{43}").isNotEqualTo(Secrets.newToken());
    }

    @Test
    void aTransactionNeedsAllOfItsParts() {
        Demand mine = demand("config/a", Right.READ);
        Demand others = demand("stock/a", Right.WRITE);

        assertThat(shop.allow(new Demand("txn", "", Set.of(), List.of(mine, mine))))
                .isTrue();
        Demand both = new Demand("txn", "", Set.of(), List.of(mine, others));
        assertThat(shop.allow(both)).isFalse();
        assertThat(shop.deniedIn(both)).isEqualTo(others);
        assertThat(shop.refusalOf(both)).startsWith("user shop may not write 'stock/a'");
        assertThat(both.isChange()).isTrue();
        assertThat(UserRights.NOTHING.allow(new Demand("txn", "", Set.of(), List.of())))
                .isFalse();
    }
}
