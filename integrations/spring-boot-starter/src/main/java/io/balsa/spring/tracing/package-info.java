/** Traces of Balsa's requests, for applications with OpenTelemetry. */
package io.balsa.spring.tracing;
