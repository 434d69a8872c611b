package io.balsa.typed.internal.codec;

/**
 * One fact of a schema, such as {@code Bank.fees: long}. Builds compare their schemas by these texts.
 *
 * @param id its number within this build's schema, counted from 0
 */
public record SchemaLine(int id, String text) {}
