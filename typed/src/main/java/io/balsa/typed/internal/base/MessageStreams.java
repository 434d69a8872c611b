package io.balsa.typed.internal.base;

import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;

/**
 * Writes and reads whole messages. To create a generator or parser costs more than a small message does, so each
 * serves many in turn, as the items of one endless stream. One that has failed is dropped. Thread-safe.
 */
public final class MessageStreams {
    /** A thread whose place is taken makes a stream of its own. */
    private static final int PLACES = 32;

    /** A stream that has grown its buffers beyond this is not kept. */
    private static final int MAX_KEPT_BYTES = 16 << 10;

    /** Jackson counts the items of a stream in an int. */
    private static final int MAX_USES = 100_000;

    private static final byte[] NO_BYTES = new byte[0];
    private static final OutputStream DISCARD = OutputStream.nullOutputStream();

    private static final AtomicReferenceArray<Output> OUTPUTS = new AtomicReferenceArray<>(PLACES);
    private static final AtomicReferenceArray<Input> INPUTS = new AtomicReferenceArray<>(PLACES);

    private MessageStreams() {}

    /** Collects what its generator flushes. A small message arrives in one piece, which is then the result. */
    private static final class Output extends OutputStream {
        final JsonGenerator generator = Cbor.generator(this);
        int uses;
        private byte[] bytes = NO_BYTES;
        private int size;

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) {
            if (length > bytes.length - size) {
                bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, length), size + (size >> 1)));
            }
            System.arraycopy(source, offset, bytes, size, length);
            size += length;
        }

        byte[] take() {
            generator.flush();
            byte[] message = size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
            bytes = NO_BYTES;
            size = 0;
            return message;
        }
    }

    private static final class Input extends ByteArrayInputStream {
        final JsonParser parser = Cbor.parser(this);
        int uses;

        Input() {
            super(NO_BYTES);
        }

        void feed(byte[] message) {
            buf = message;
            pos = 0;
            count = message.length;
        }
    }

    private static int place() {
        return (int) (Thread.currentThread().threadId() % PLACES);
    }

    /** Returns the bytes of the one item that a function writes. */
    public static byte[] write(Consumer<JsonGenerator> content) {
        int place = place();
        Output kept = OUTPUTS.getAndSet(place, null);
        Output output = kept == null ? new Output() : kept;
        content.accept(output.generator);
        byte[] message = output.take();
        if (message.length <= MAX_KEPT_BYTES && ++output.uses < MAX_USES) {
            OUTPUTS.setRelease(place, output);
        }
        return message;
    }

    /**
     * Reads a message.
     *
     * @param content reads one item to its end
     * @throws UnfitValueException if bytes follow that item
     */
    public static <T> T read(byte[] message, Function<JsonParser, T> content) {
        int place = place();
        Input kept = INPUTS.getAndSet(place, null);
        Input input = kept == null ? new Input() : kept;
        input.feed(message);
        T value = content.apply(input.parser);
        // So no byte of one client's message can ever be read as a part of the next.
        if (input.available() > 0
                || input.parser.releaseBuffered(DISCARD) != 0
                || !input.parser.streamReadContext().inRoot()) {
            throw new UnfitValueException("more bytes follow the value");
        }
        input.feed(NO_BYTES);
        if (message.length <= MAX_KEPT_BYTES && ++input.uses < MAX_USES) {
            INPUTS.setRelease(place, input);
        }
        return value;
    }
}
