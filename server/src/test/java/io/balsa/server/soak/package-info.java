/** An endurance test of three server processes under mixed load, run on demand. Begin with {@link io.balsa.server.soak.Soak}. */
package io.balsa.server.soak;
