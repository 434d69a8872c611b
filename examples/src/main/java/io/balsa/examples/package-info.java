/**
 * Programs that show Balsa at work, each started by {@code ./balsa example NAME}. Begin with {@link io.balsa.examples.Examples}, which has
 * their names. {@link io.balsa.examples.Sandbox} runs their processes and deletes their files.
 * The package {@code migration} has no program: it is code to copy, which its tests run.
 */
package io.balsa.examples;
