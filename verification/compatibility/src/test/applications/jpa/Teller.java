package bank;

import io.balsa.spring.BalsaLock;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
@Transactional
class Teller {
    private final Accounts accounts;

    Teller(Accounts accounts) {
        this.accounts = accounts;
    }

    @BalsaLock(value = "account-#{#id}", waitAtMost = "1m")
    public void deposit(long id) {
        accounts.findById(id).orElseThrow().balance++;
    }

    @BalsaLock("account-#{#id}")
    public void depositInto(long id, Account detached) {
        detached.balance++;
        accounts.save(detached);
    }

    @BalsaLock("account-#{#id}")
    public void addBonus(long id) {
        accounts.addBonus(id);
    }
}
