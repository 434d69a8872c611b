/** How locks and service discovery reach Consul. */
package io.balsa.backends.internal.consul;
