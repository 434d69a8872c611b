/**
 * What any package may need, and which needs no other: {@code logging}, surviving a full {@code heap}, and the check of
 * the application's {@code libraries}.
 */
package io.balsa.raft.internal.base;
