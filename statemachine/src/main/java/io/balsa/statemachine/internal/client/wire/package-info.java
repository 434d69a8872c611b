/**
 * Validation of requests, and conversion between the API and Protobuf. It has no state. Not exported.
 */
package io.balsa.statemachine.internal.client.wire;
