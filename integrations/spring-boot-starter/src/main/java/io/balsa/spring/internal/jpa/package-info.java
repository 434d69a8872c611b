/**
 * Keeps JPA entities that were read before a lock from losing updates. Only this package uses Hibernate and
 * EclipseLink, or sends queries of PostgreSQL's own. Begin with {@code PersistenceContexts}, which refreshes a thread's
 * entities when it gets a lock.
 *
 * <ul>
 *   <li>{@code EntityRefresh} merges one entity with its row, and {@code SessionStatements} knows which reads it can
 *       repeat.
 *   <li>{@code StaleWrites}, {@code DetachedEntities} and {@code EclipseLinkWrites} reject the write of a stale entity.
 *   <li>{@code OwnUpdates} tells the caller's own bulk updates from other writers, with evidence from {@code
 *       RowWriters}.
 *   <li>{@code RowState}, {@code AttributeValues} and {@code Rounding} compare values as the database stores them.
 *   <li>{@code CommitFlush} runs the flush of a commit before the last check of its lock.
 * </ul>
 */
package io.balsa.spring.internal.jpa;
