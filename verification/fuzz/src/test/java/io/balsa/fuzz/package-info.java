/**
 * Fuzzes every decoder of foreign bytes with Jazzer. Begin with {@link io.balsa.fuzz.DecoderFuzzTest}. {@link io.balsa.fuzz.Target} lists the
 * decoders, which are in the packages of the classes that they test.
 */
package io.balsa.fuzz;
