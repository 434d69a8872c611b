/** The second build of the ledger, which charges fees. */
package io.balsa.examples.ledger.v2;
