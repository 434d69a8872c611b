package io.balsa.testrules;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test that runs in a JVM of its own, where its one parameter, a {@link ThreadLimit}, keeps threads from starting.
 * That JVM calls only the constructor of the class and this method.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@Tag("slow")
@ExtendWith(ThreadLimitExtension.class)
public @interface AtThreadLimit {}
