/** Reads the clients' keys from a node's configuration file. Internal. */
package io.balsa.discovery.internal.config;
