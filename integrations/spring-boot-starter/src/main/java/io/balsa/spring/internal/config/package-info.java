/**
 * Imports properties from the cluster, for {@code spring.config.import=balsa:…}, and follows their changes. Begin with
 * {@code ConfigImportListener}, which leads an {@code ImportedConfiguration} through the application's life.
 *
 * <p>A {@code KeyLayout} turns keys into properties, and {@code BoundBeans} tries each change before it applies. The
 * imports are read before there are beans, so this package starts the node and sets up logging if it needs them.
 */
package io.balsa.spring.internal.config;
