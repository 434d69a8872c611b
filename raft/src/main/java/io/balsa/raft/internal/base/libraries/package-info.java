/**
 * Copes with what the application's build has picked: the versions of libraries, and which jars are on the module path.
 */
package io.balsa.raft.internal.base.libraries;
