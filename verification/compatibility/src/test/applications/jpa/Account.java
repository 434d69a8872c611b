package bank;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;

/** Has no version, so only the starter protects it. */
@Entity
class Account {
    @Id
    @GeneratedValue
    Long id;

    int balance;
}
