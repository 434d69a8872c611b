package io.balsa.raft.internal.base.libraries;

import java.net.URL;

/**
 * A library that another dependency of the application may bring in a version that lacks what Balsa needs. The JVM
 * would notice that only at the first use, perhaps in a running cluster. So each node and client tries at its start
 * what it needs. Version numbers decide nothing, since parts of Balsa work with versions that others don't.
 */
public enum RequiredLibrary {
    PROTOBUF("com.google.protobuf:protobuf-java", "com/google/protobuf/ByteString.class", "3.25, or 4.27.4 or later"),
    AGRONA("org.agrona:agrona", "org/agrona/BitUtil.class", "1.15.1 or later"),
    CBOR(
            "tools.jackson.dataformat:jackson-dataformat-cbor",
            "tools/jackson/dataformat/cbor/CBORFactory.class",
            "3.1 or later, and the same as tools.jackson.core:jackson-core");

    private final String artifact;
    /** A file that all versions of the library have. */
    private final String resource;

    private final String versions;

    RequiredLibrary(String artifact, String resource, String versions) {
        this.artifact = artifact;
        this.resource = resource;
        this.versions = versions;
    }

    /**
     * Runs code that uses what the caller needs of this library.
     *
     * @throws IllegalStateException with the dependency to declare, if the library lacks a class or a method
     */
    public void require(Runnable use) {
        try {
            use.run();
        } catch (LinkageError e) {
            URL found = RequiredLibrary.class.getClassLoader().getResource(resource);
            String problem = found == null
                    ? "Balsa needs " + artifact
                    : "Balsa does not work with " + jarOf(found) + ", which another dependency may have brought";
            String cause = e.toString().lines().findFirst().orElseThrow();
            throw new IllegalStateException(
                    problem + " (" + cause + "); declare " + artifact + " as a dependency, in version " + versions, e);
        }
    }

    private String jarOf(URL file) {
        return file.getPath().replace(resource, "").replaceFirst("!?/$", "").replaceFirst(".*/", "");
    }
}
