package io.balsa.statemachine.internal.state.services;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.statemachine.internal.proto.ServiceEvent;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.state.tables.HeapSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * An event of the {@link EventHistory}. It stays encoded, also in responses and snapshots: the history is limited by encoded bytes, and a parsed
 * instance with many short metadata entries takes twenty times as much heap.
 *
 * @param name of the service
 * @param id of the instance
 * @param isByOperator whether someone other than the instance's owner has deregistered it. Snapshots lack this, so
 *     no command may depend on it
 * @param encoded the {@link ServiceEvent}
 */
public record StoredEvent(
        long index, String name, String id, boolean isFailingCheck, boolean isByOperator, ByteString encoded) {
    /** The heap of an event, with a page of its own, without its names and its encoded bytes. */
    private static final int EVENT_HEAP_BYTES = 220;

    static StoredEvent of(ServiceEvent event, boolean isByOperator) {
        byte[] bytes = new byte[event.getSerializedSize()];
        CodedOutputStream output = CodedOutputStream.newInstance(bytes);
        // Metadata are maps, and snapshots must have the same bytes on every server.
        output.useDeterministicSerialization();
        try {
            event.writeTo(output);
        } catch (IOException e) {
            throw new UncheckedIOException("the array has the size of the event", e);
        }
        ServiceInstance instance = event.getService().getInstance();
        return new StoredEvent(
                event.getIndex(),
                instance.getName(),
                instance.getId(),
                event.getService().getIsFailingCheck(),
                isByOperator,
                UnsafeByteOperations.unsafeWrap(bytes));
    }

    /** The events as a field of another message. Protobuf writes unknown fields as they are, and the receiver parses them as known ones. */
    public static UnknownFieldSet asField(int fieldNumber, List<StoredEvent> events) {
        UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
        events.forEach(event -> field.addLengthDelimited(event.encoded));
        return UnknownFieldSet.newBuilder().addField(fieldNumber, field.build()).build();
    }

    long heapBytes() {
        return EVENT_HEAP_BYTES + HeapSize.of(name) + HeapSize.of(id) + encoded.size();
    }
}
