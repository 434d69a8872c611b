/**
 * The subjects of the replicated state, one per package below this one. This package has what they all use: {@link
 * StateLimit} and {@link FormatVersions}.
 */
package io.balsa.statemachine.internal.state;
