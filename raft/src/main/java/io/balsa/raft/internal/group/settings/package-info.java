/** What the builders of groups have collected. Begin with {@code GroupSettings}. */
package io.balsa.raft.internal.group.settings;
