/** What the watches of sessions and of service discovery share. Not API. */
package io.balsa.statemachine.internal.watches;
