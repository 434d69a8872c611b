/**
 * A property test of the promise that a typed state comes back exactly, or is refused by name.
 *
 * <p>A {@link io.balsa.typed.generated.Shape} is the source of a class, with holes for random types. {@code
 * ProgramGenerator} makes a program of it, and {@code BuildCompiler} compiles all programs at once. {@code
 * StateProperties} and {@code UpgradeProperties} run them. Their oracle is {@code GraphMatcher}, which uses no code of
 * Balsa.
 */
package io.balsa.typed.generated;
