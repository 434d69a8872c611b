package shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Account {
    @Id
    long id = 1;

    int balance = 100;
}
