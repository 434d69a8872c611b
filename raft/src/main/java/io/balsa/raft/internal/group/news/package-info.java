/** What members announce to each other beside Raft: their election priorities and their application versions. */
package io.balsa.raft.internal.group.news;
