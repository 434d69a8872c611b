/** The part of a typed group that is not replicated: it compares the members' builds, and decides when to adopt one. */
package io.balsa.typed.internal.member;
