/** Stands between a node and its clients: enforces the strategy and the rate, and serves maps and services. */
package io.balsa.cap.internal.service;
