/** Parses the addresses of Redis servers, without quoting their passwords. */
package io.balsa.backends.internal.redis;
