/** What all codecs stand on: CBOR streams, reflection, time zones, and the two ways in which a value can fail. */
package io.balsa.typed.internal.base;
