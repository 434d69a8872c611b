/** What the simulator needs of transactions over several groups, beyond their API. */
package io.balsa.transaction.internal.groups;
