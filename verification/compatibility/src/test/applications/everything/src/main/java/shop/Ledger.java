package shop;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.Version;
import java.util.Set;

/** The kinds of attributes whose refresh needs Hibernate's SPI, which differs between its versions. */
@Entity
public class Ledger {
    @Embeddable
    public record Total(int amount) {}

    @Id
    long id;

    @Version
    int version;

    Total total;

    @ElementCollection(fetch = FetchType.EAGER)
    Set<Integer> entries;
}
