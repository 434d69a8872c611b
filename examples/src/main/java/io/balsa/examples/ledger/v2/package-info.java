/** The second build of the ledger, which charges fees and limits transfers. */
package io.balsa.examples.ledger.v2;
