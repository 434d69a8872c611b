package io.balsa.raft.internal.network.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes Protobuf messages as frames for a {@link FrameDecoder}, and reads the content of such frames. */
public final class Frames {
    /** Messages of Balsa are nested three levels deep. Much deeper ones would exhaust the stack (case 86). */
    private static final int RECURSION_LIMIT = 16;

    private static final int MAX_SHOWN_LENGTH = 200;
    private static final int MAX_SHOWN_TEXT_LENGTH = 1_000;

    private Frames() {}

    /** The frame of a message. The caller must write or release it. */
    public static ByteBuf encode(ByteBufAllocator allocator, MessageLite message) {
        int size = message.getSerializedSize();
        ByteBuf frame = allocator.ioBuffer(FrameDecoder.LENGTH_BYTES + size);
        boolean whole = false;
        try {
            write(message, frame);
            whole = true;
            return frame;
        } finally {
            if (!whole) {
                frame.release();
            }
        }
    }

    /** Appends the frame of a message to a buffer. */
    public static void write(MessageLite message, ByteBuf target) {
        int size = message.getSerializedSize();
        target.ensureWritable(FrameDecoder.LENGTH_BYTES + size).writeInt(size);
        CodedOutputStream output = CodedOutputStream.newInstance(target.nioBuffer(target.writerIndex(), size));
        try {
            message.writeTo(output);
            output.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the size of a message was computed wrongly", e);
        }
        target.writerIndex(target.writerIndex() + size);
    }

    /** Parses the content of a frame. Does not release the frame. */
    public static <T extends MessageLite> T decode(Parser<T> parser, ByteBuf frame) throws MalformedFrameException {
        return parse(parser, ByteBufUtil.getBytes(frame));
    }

    /** Parses a message within the limits for messages from outside. The result keeps the array, so the caller must not change it. */
    public static <T extends MessageLite> T parse(Parser<T> parser, byte[] bytes) throws MalformedFrameException {
        try {
            CodedInputStream input = CodedInputStream.newInstance(bytes);
            input.setRecursionLimit(RECURSION_LIMIT);
            input.enableAliasing(true);
            T message = parser.parseFrom(input);
            // The parser also stops at an end-of-group tag, and would ignore the bytes after it.
            input.checkLastTagWas(0);
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedFrameException("an invalid protobuf message: " + e.getMessage(), e);
        }
    }

    /** Uses the array without a copy. The caller must not change it afterwards. */
    static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** A name that another side sent, shortened and without control characters, for one line of a log. */
    public static String printable(String name) {
        return printable(name, MAX_SHOWN_LENGTH);
    }

    /** The same for explanations, which may be longer since their last sentence says what to do. */
    public static String printableText(String text) {
        return printable(text, MAX_SHOWN_TEXT_LENGTH);
    }

    private static String printable(String text, int maxLength) {
        StringBuilder shown = new StringBuilder();
        for (int i = 0; i < text.length() && i < maxLength; i++) {
            char c = text.charAt(i);
            shown.append(Character.isISOControl(c) ? '?' : c);
        }
        return text.length() > maxLength ? shown + "…" : shown.toString();
    }
}
