package io.balsa.typed;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Announces the removal of a command, migration, field, record component, enum constant or subtype of a sealed type.
 * Once all members run this build, the group drops it from its schema, and the next build may delete it.
 *
 * <p>A retired field loses its data, and a command that uses something retired is not applied. A constant or subtype
 * stays in the schema while the state still holds it. Keep the code of a retired command, since the log may have it.
 *
 * <p>A {@link Migration} of the same build runs before the drop, so it can copy a retired field, or replace a retired
 * constant. Until then, commands must keep such a field up to date. A retired migration never runs.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.FIELD})
public @interface Retired {}
