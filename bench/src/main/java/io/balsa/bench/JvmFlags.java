package io.balsa.bench;

/** Flags for the JVMs that are measured. */
public final class JvmFlags {
    public static final String NO_ANALYTICS = "-Dchronicle.analytics.disable=true";
    public static final String SMALL_MIN_HEAP = "-Xms256m";
    public static final String SMALL_MAX_HEAP = "-Xmx256m";
    /** For 300 nodes, or a million objects. */
    public static final String LARGE_MIN_HEAP = "-Xms3g";

    public static final String LARGE_MAX_HEAP = "-Xmx3g";
    /** The usual collector, whatever the JVM would choose for this machine. */
    public static final String COLLECTOR = "-XX:+UseG1GC";

    private JvmFlags() {}
}
