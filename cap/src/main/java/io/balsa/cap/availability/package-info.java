/** How nodes keep answering under overload or failures: limits of requests, and weaker reads while requests fail. */
package io.balsa.cap.availability;
