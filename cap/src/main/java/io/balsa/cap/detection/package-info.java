/** How a node finds out which members it can reach, and what it knows of each. */
package io.balsa.cap.detection;
