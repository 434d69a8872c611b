package shop;

import io.balsa.spring.BalsaLock;
import jakarta.persistence.EntityManager;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Its entities are read before the lock: the account by the security expression, and the ledger by the controller. */
@Service
public class Deposits {
    private final EntityManager entities;

    Deposits(EntityManager entities) {
        this.entities = entities;
    }

    @PreAuthorize("@accounts.findById(#id).isPresent() and #user == 'alice'")
    @BalsaLock(value = "account", ttl = "2m", waitAtMost = "2m")
    @Transactional
    public void deposit(long id, String user) {
        entities.find(Account.class, id).balance++;
    }

    @BalsaLock(value = "ledger", ttl = "2m", waitAtMost = "2m")
    @Transactional
    public void book(Ledger ledger) {
        ledger.total = new Ledger.Total(ledger.total.amount() + 1);
        ledger.entries.add(ledger.entries.size());
    }
}
