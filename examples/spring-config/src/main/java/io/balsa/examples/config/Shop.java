package io.balsa.examples.config;

import io.balsa.spring.ConfigurationChangedEvent;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Prints its settings at startup, and after each change. */
@SpringBootApplication
public class Shop {
    private final Environment settings;

    Shop(Environment settings) {
        this.settings = settings;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @EventListener({ApplicationReadyEvent.class, ConfigurationChangedEvent.class})
    void print() {
        System.out.println(settings.resolvePlaceholders("${shop.greeting}! Prices are in ${shop.currency}."));
    }
}
