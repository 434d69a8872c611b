/** The first build of the ledger. */
package io.balsa.examples.ledger.v1;
