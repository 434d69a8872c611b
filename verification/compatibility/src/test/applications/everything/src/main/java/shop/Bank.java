package shop;

import io.balsa.spring.BalsaLock;
import io.balsa.spring.CurrentLock;
import io.balsa.spring.LeaderOnly;
import jakarta.validation.constraints.Positive;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;

/** Balsa's annotations beside those of Spring. */
@Service
@Validated
public class Bank {
    private final Accounts accounts;

    Bank(Accounts accounts) {
        this.accounts = accounts;
    }

    @BalsaLock(value = "account", ttl = "2m")
    @Transactional
    public void add(int amount, Runnable pause) {
        change(amount, pause);
    }

    @BalsaLock(value = "account", ttl = "2m")
    public void addByRepository(int amount, Runnable pause) {
        change(amount, pause);
    }

    @BalsaLock(value = "account", ttl = "2m", fence = "balsa_fence")
    @Transactional
    public void addFenced(int amount) {
        change(amount, () -> {});
    }

    @LeaderOnly
    @Transactional
    public void addAsLeader(int amount, Runnable pause) {
        change(amount, pause);
    }

    private void change(int amount, Runnable pause) {
        Account account = accounts.findById(1L).orElseThrow();
        pause.run();
        account.balance += amount;
        accounts.save(account);
    }

    @BalsaLock(value = "report", ttl = "2m", waitAtMost = "0s", ifHeld = BalsaLock.IfHeld.SKIP)
    @PreAuthorize("hasRole('ADMIN')")
    public void report() {}

    @LeaderOnly
    @PreAuthorize("hasRole('ADMIN')")
    public void purge() {}

    @BalsaLock(value = "report", ttl = "2m")
    @PreAuthorize("hasRole('ADMIN')")
    public CompletableFuture<String> later(Supplier<String> body) {
        return CompletableFuture.completedFuture(body.get());
    }

    @BalsaLock(value = "report", ttl = "2m")
    @Async
    public CompletableFuture<String> onExecutor() {
        return CompletableFuture.completedFuture(CurrentLock.lease().key());
    }

    @BalsaLock(value = "report", ttl = "2m")
    @Retryable(retryFor = IllegalStateException.class, backoff = @Backoff(delay = 1))
    @Transactional
    public void failOnce(List<Long> tokens) {
        tokens.add(CurrentLock.lease().token());
        if (tokens.size() == 1) {
            throw new IllegalStateException();
        }
    }

    @BalsaLock(value = "report", ttl = "2m", waitAtMost = "0s")
    @Cacheable("tokens")
    public long token(@Positive int id) {
        return CurrentLock.lease().token();
    }
}
