/** Explains why a start fails with the version of a library that the application's build has picked. */
package io.balsa.raft.internal.base.libraries;
