package io.balsa.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.BalsaLock;
import io.balsa.spring.OneNodeTest;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.EclipseLinkJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("slow")
class EclipseLinkTest extends OneNodeTest {
    @Entity(name = "Wallet")
    public static class Wallet {
        @Id
        long id = 1;

        int balance;
    }

    @EnableTransactionManagement
    public static class Bank {
        @BalsaLock("wallet")
        @Transactional
        public void locked(Runnable body) {
            body.run();
        }
    }

    @Test
    void aStaleWriteFailsAndItsRetrySucceeds() {
        DriverManagerDataSource source = new DriverManagerDataSource("jdbc:h2:mem:eclipselink;DB_CLOSE_DELAY=-1");
        JdbcTemplate sql = new JdbcTemplate(source);
        sql.execute("CREATE TABLE Wallet (id BIGINT PRIMARY KEY, balance INT)");
        LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
        bean.setDataSource(source);
        bean.setJpaVendorAdapter(new EclipseLinkJpaVendorAdapter());
        bean.setManagedTypes(PersistenceManagedTypes.of(Wallet.class.getName()));
        bean.setJpaPropertyMap(Map.of("eclipselink.weaving", "false"));
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
                .withPropertyValues(
                        "balsa.mode=client", "balsa.nodes=" + node.clientAddress(), "balsa.wait-for-cluster=1m")
                .withBean(LocalContainerEntityManagerFactoryBean.class, () -> bean)
                .withBean(JpaTransactionManager.class)
                .withBean(Bank.class, Bank::new, definition -> definition.setLazyInit(true))
                .run(context -> {
                    Bank bank = context.getBean(Bank.class);
                    EntityManager manager = SharedEntityManagerCreator.createSharedEntityManager(bean.getObject());
                    TransactionTemplate outer = new TransactionTemplate(context.getBean(JpaTransactionManager.class));
                    Runnable deposit = () -> bank.locked(() -> manager.find(Wallet.class, 1L).balance++);
                    bank.locked(() -> manager.persist(new Wallet()));
                    Runnable otherHolder = () -> new JdbcTemplate(new DriverManagerDataSource(source.getUrl()))
                            .update("UPDATE Wallet SET balance = balance + 10");
                    Runnable fromSharedCache = () -> {
                        otherHolder.run();
                        deposit.run();
                    };
                    Runnable fromContext = () -> outer.executeWithoutResult(status -> {
                        manager.find(Wallet.class, 1L);
                        fromSharedCache.run();
                    });
                    for (Runnable stale : List.of(fromSharedCache, fromContext)) {
                        assertThatThrownBy(stale::run)
                                .isInstanceOf(OptimisticLockingFailureException.class)
                                .hasMessageContaining("newer 'balance'");
                        deposit.run();
                    }
                    bank.locked(() -> {
                        deposit.run();
                        manager.flush();
                        deposit.run();
                    });
                    bank.locked(() -> {
                        manager.find(Wallet.class, 1L);
                        sql.update("UPDATE Wallet SET balance = balance + 1");
                        deposit.run();
                    });
                    assertThat(sql.queryForObject("SELECT balance FROM Wallet", Integer.class))
                            .isEqualTo(25);
                });
    }
}
