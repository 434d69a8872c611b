/**
 * Tests the packaged jars with the versions of Java, Netty, Protobuf and Spring Boot that applications have. Begin with {@link
 * io.balsa.compatibility.VersionsIT}, which runs the program in {@code src/test/program}.
 */
package io.balsa.compatibility;
