/** Tests of the whole program with TLS, users, secrets and encryption at rest. */
package io.balsa.server.security;
