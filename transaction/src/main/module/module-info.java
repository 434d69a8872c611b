/** Transactions over several clusters or groups, and durable sagas over the services of an application. */
module io.balsa.transaction {
    requires com.google.protobuf;
    requires org.slf4j;
    requires transitive io.balsa.statemachine;
    // Only for the metrics of sagas.
    requires static micrometer.core;

    exports io.balsa.transaction.groups;
    exports io.balsa.transaction.saga;

    // For Balsa's own modules.
    exports io.balsa.transaction.internal.groups to
            io.balsa.simulation;

    // Protobuf calls the methods of generated classes by reflection.
    exports io.balsa.transaction.internal.proto to
            com.google.protobuf;
}
