package shop;

import io.balsa.spring.BalsaLock;
import jakarta.persistence.EntityManager;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Its entities are read before the lock: by the security expressions, and the account also by the controller. */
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

    @PreAuthorize("@teller.hasLedger(#id)")
    @BalsaLock(value = "ledger", ttl = "2m", waitAtMost = "2m")
    @Transactional
    public void book(long id) {
        Ledger ledger = entities.find(Ledger.class, id);
        ledger.total = new Ledger.Total(ledger.total.amount() + 1);
        ledger.entries.add(ledger.entries.size());
    }
}
