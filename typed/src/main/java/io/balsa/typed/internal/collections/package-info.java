/**
 * What Balsa knows about the JDK's collections: which ones can come back exactly, how to look into them, and how to
 * fill one whose order depends on the application's code. Nothing here knows a schema or a format.
 */
package io.balsa.typed.internal.collections;
