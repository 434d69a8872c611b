/** Leads a node through a partition: its mode, the requests that it rejects, and its findings. */
package io.balsa.cap.internal.manager;
