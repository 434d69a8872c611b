/** Records the stages of traced requests, and turns them into spans of OpenTelemetry. */
package io.balsa.statemachine.internal.tracing;
