package bank;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Changes accounts with Spring Data JPA, with and without locks, and prints what the database then has. */
@SpringBootApplication
public class Bank {
    private final Accounts accounts;
    private final Teller teller;
    private final EntityManagerFactory factory;
    private final JdbcTemplate jdbc;

    Bank(Accounts accounts, Teller teller, EntityManagerFactory factory, JdbcTemplate jdbc) {
        this.accounts = accounts;
        this.teller = teller;
        this.factory = factory;
        this.jdbc = jdbc;
    }

    /** Arguments: a directory, three free ports, and the URL of the database. */
    public static void main(String[] args) throws Exception {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Bank.class,
                "--balsa.node-id=n1",
                "--balsa.nodes.n1=127.0.0.1:" + args[1],
                "--balsa.in-memory=true",
                "--balsa.wait-for-cluster=1m",
                "--spring.datasource.url=" + args[4],
                "--spring.jpa.hibernate.ddl-auto=create",
                "--logging.level.root=warn")) {
            context.getBean(Bank.class).run();
        }
    }

    void run() throws Exception {
        print("bulk update without a lock", balanceAfter(accounts::addBonus));
        print("bulk update with a version", factory.callInTransaction(entities -> {
            entities.persist(new Card());
            return entities.createQuery("update versioned Card set blocked = true").executeUpdate();
        }));
        print("bulk update under the lock", balanceAfter(teller::addBonus));
        print("deposit after an own bulk update", balanceAfter(id -> {
            accounts.addBonus(id);
            teller.deposit(id);
        }));
        print("deposit after another writer", balanceAfter(id -> {
            jdbc.update("update account set balance = 100 where id = ?", id);
            teller.deposit(id);
        }));
        print("stale detached entity", saveStaleAccount());
        print("concurrent deposits", depositConcurrently());
    }

    private int balanceAfter(LongConsumer action) {
        long id = accounts.save(new Account()).id;
        request(id, action);
        return balanceOf(id);
    }

    private String saveStaleAccount() {
        long id = accounts.save(new Account()).id;
        Account detached = accounts.findById(id).orElseThrow();
        request(id, teller::addBonus);
        try {
            teller.depositInto(id, detached);
            return "saved, " + balanceOf(id);
        } catch (OptimisticLockingFailureException e) {
            return "rejected, " + balanceOf(id);
        }
    }

    private int depositConcurrently() throws Exception {
        long id = accounts.save(new Account()).id;
        Callable<Object> deposit = Executors.callable(() -> request(id, teller::deposit));
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (Future<Object> result : threads.invokeAll(Collections.nCopies(40, deposit))) {
                result.get();
            }
        } finally {
            threads.shutdown();
        }
        return balanceOf(id);
    }

    /** Reads the account first, in a persistence context that stays open, as a controller does with {@code open-in-view}. */
    private void request(long id, LongConsumer action) {
        try (EntityManager entities = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(entities));
            accounts.findById(id).orElseThrow();
            action.accept(id);
        } finally {
            TransactionSynchronizationManager.unbindResource(factory);
        }
    }

    private int balanceOf(long id) {
        return jdbc.queryForObject("select balance from account where id = ?", Integer.class, id);
    }

    private static void print(String scenario, Object result) {
        System.out.println("> " + scenario + ": " + result);
    }
}
