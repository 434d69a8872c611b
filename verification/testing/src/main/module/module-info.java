/** A cluster within the JVM, for the tests of applications. */
module io.balsa.testing {
    requires transitive io.balsa.lock;
    requires static org.junit.jupiter.api;
    requires static org.junit.platform.commons;
    // Only for tests of a typed state.
    requires static io.balsa.typed;
    // Only for tests with Spring.
    requires static spring.beans;
    requires static spring.boot;
    requires static spring.context;
    requires static spring.core;
    requires static spring.test;

    exports io.balsa.testing;
    // They create objects of the classes that the annotation and spring.factories name.
    opens io.balsa.testing to
            org.junit.platform.commons,
            spring.core;
}
