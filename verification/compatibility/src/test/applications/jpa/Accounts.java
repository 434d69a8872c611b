package bank;

import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.transaction.annotation.Transactional;

interface Accounts extends JpaRepository<Account, Long> {
    @Modifying
    @Transactional
    @Query("update Account a set a.balance = a.balance + 100 where a.id = :id")
    void addBonus(long id);
}
