/** What the watches of sessions and of service discovery share. */
package io.balsa.statemachine.internal.watches;
