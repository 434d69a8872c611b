/** What differs between the file systems of Linux, macOS and Windows. Internal. */
package io.balsa.raft.internal.platform.files;
