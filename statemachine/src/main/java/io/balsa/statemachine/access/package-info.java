/** The permissions of users, and the audit log of their requests. */
package io.balsa.statemachine.access;
