/** What a library needs in order to replicate an application's plain object, as the module {@code typed} does. */
package io.balsa.raft.internal.group.layer;
