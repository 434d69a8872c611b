package shop;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
public class Shop {
    public static void main(String[] arguments) {
        try (var application = SpringApplication.run(Shop.class, arguments);
                LockLease lease = application
                        .getBean(DistributedLock.class)
                        .acquire("orders", Duration.ofSeconds(30), Duration.ofSeconds(30))) {
            System.out.println("locked, valid: " + lease.isValid());
        }
    }
}
