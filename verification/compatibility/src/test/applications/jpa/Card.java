package bank;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.Version;

@Entity
class Card {
    @Id
    @GeneratedValue
    Long id;

    @Version
    int version;

    boolean blocked;
}
