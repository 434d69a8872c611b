/** Tests of what is delivered: the jar, the archive, and the launcher of an installation. */
package io.balsa.server.distribution;
