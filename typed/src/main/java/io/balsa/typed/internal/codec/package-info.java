/**
 * Writes and reads the values of an application's types as CBOR. {@link io.balsa.typed.internal.codec.TypeWalk} makes a
 * codec for each declared type, so no class is ever looked up by a name in the data.
 *
 * <p>There are two layouts. A <em>message</em> is a plain value whose members have names, since its reader may be
 * another build. A <em>snapshot</em> lists members by position, and records which mutable objects are shared, and the
 * class of each collection. {@link io.balsa.typed.internal.codec.ContentDigest} decides whether two values are equal,
 * and {@link io.balsa.typed.internal.codec.Conversion} brings a state into another schema.
 */
package io.balsa.typed.internal.codec;
