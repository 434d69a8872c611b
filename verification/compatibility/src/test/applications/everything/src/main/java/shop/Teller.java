package shop;

import jakarta.persistence.EntityManager;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
public class Teller {
    private final Deposits deposits;
    private final EntityManager entities;

    Teller(Deposits deposits, EntityManager entities) {
        this.deposits = deposits;
        this.entities = entities;
    }

    @PostMapping("/deposits/{user}")
    void deposit(@PathVariable String user) {
        deposits.deposit(entities.find(Account.class, 2L).id, user);
    }

    @PostMapping("/bookings")
    void book() {
        deposits.book(1);
    }

    public boolean hasLedger(long id) {
        return entities.find(Ledger.class, id) != null;
    }
}
