/** A choice between consistency and availability: replicated maps, detection of partitions, recovery, levels, and limits of requests. */
module io.balsa.cap {
    requires com.fasterxml.jackson.core;
    requires com.google.protobuf;
    requires org.slf4j;
    requires transitive io.balsa.discovery;
    requires transitive io.balsa.statemachine;
    // Of compressed synchronization: applications that use one require its library.
    requires static com.github.luben.zstd_jni;
    requires static org.lz4.java;

    exports io.balsa.cap;
    exports io.balsa.cap.availability;
    exports io.balsa.cap.detection;
    exports io.balsa.cap.gossip;
    exports io.balsa.cap.gossip.core;
    exports io.balsa.cap.map;
    exports io.balsa.cap.map.registry;

    // For Balsa's own modules.
    exports io.balsa.cap.internal.service to
            io.balsa.spring;

    // Protobuf calls the methods of generated classes by reflection.
    exports io.balsa.cap.internal.proto to
            com.google.protobuf;
}
