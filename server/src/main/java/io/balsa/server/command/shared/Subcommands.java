package io.balsa.server.command.shared;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the commands of a group in the order of its help. A command is a static method of the group, or one of {@link #classes}.
 *
 * <p>picocli would sort the methods, and read all commands each time. {@code CommandTree} reads only the one that runs.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Subcommands {
    String[] value();

    /** The commands that have a class of their own. */
    Class<?>[] classes() default {};
}
