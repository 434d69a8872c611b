/**
 * A replicated ledger that is a plain class: {@code ./balsa example ledger}. Begin with {@link
 * io.balsa.examples.ledger.v1.Ledger}, and compare it with {@link io.balsa.examples.ledger.v2.Ledger}. In your
 * application these would be two releases of one file. Here they have a package each, so that one jar holds both.
 */
package io.balsa.examples.ledger;
