package io.balsa.raft.internal.network.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.balsa.raft.internal.network.proto.ClientRequestFrame;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RequestTrace;
import io.balsa.raft.port.ClientResponse;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Writes and reads the most frequent frames of clients without Protobuf objects: commands, reads and their responses. The bytes are the
 * same as those of the generated code. Frames that another encoder wrote differently, such as with another order of fields, are read by
 * the generated code, and so are all other frames.
 */
public final class CommonFrames {
    /** Stands for the size of a frame that the generated code must write. */
    public static final int NOT_COMMON = -1;

    private static final int VARINT = WireFormat.WIRETYPE_VARINT;
    private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private CommonFrames() {}

    /** A request or a response, with the correlation id by which a client matches them. */
    public record Numbered<T>(long id, T content) {}

    // ---- writing ---------------------------------------------------------------------------------------------------

    /** The size of the frame of a request in bytes, or {@link #NOT_COMMON}. */
    public static int size(long id, ClientRequest request) {
        int body = bodySize(request);
        return body == NOT_COMMON
                ? NOT_COMMON
                : size(ClientRequestFrame.CORRELATION_ID_FIELD_NUMBER, id, ClientRequestFrame.READ_FIELD_NUMBER, body);
    }

    /** The size of the frame of a response in bytes, or {@link #NOT_COMMON}. */
    public static int size(long id, ClientResponse response) {
        int body = bodySize(response);
        return body == NOT_COMMON
                ? NOT_COMMON
                : size(
                        ClientResponseFrame.CORRELATION_ID_FIELD_NUMBER,
                        id,
                        ClientResponseFrame.ANSWER_FIELD_NUMBER,
                        body);
    }

    private static int size(int idField, long id, int bodyField, int body) {
        return numberSize(idField, id)
                + CodedOutputStream.computeTagSize(bodyField)
                + CodedOutputStream.computeUInt32SizeNoTag(body)
                + body;
    }

    private static int bodySize(ClientRequest request) {
        if (request instanceof ClientRequest.Propose propose) {
            return bytesSize(ClientRequestFrame.Propose.COMMAND_FIELD_NUMBER, propose.command())
                    + numberSize(ClientRequestFrame.Propose.UPKEEP_FIELD_NUMBER, propose.isUpkeep() ? 1 : 0)
                    + traceSize(ClientRequestFrame.Propose.TRACE_FIELD_NUMBER, propose.trace())
                    + numberSize(ClientRequestFrame.Propose.TIMEOUT_MILLIS_FIELD_NUMBER, propose.timeoutMillis());
        } else if (request instanceof ClientRequest.Read read && !read.isWatched()) {
            return numberSize(
                            ClientRequestFrame.Read.CONSISTENCY_FIELD_NUMBER,
                            ClientCodec.toProto(read.consistency()).getNumber())
                    + numberSize(ClientRequestFrame.Read.MIN_INDEX_FIELD_NUMBER, read.minIndex())
                    + bytesSize(ClientRequestFrame.Read.QUERY_FIELD_NUMBER, read.query())
                    + numberSize(ClientRequestFrame.Read.TIMEOUT_MILLIS_FIELD_NUMBER, read.timeoutMillis())
                    + traceSize(ClientRequestFrame.Read.TRACE_FIELD_NUMBER, read.trace());
        }
        return NOT_COMMON;
    }

    private static int bodySize(ClientResponse response) {
        if (response instanceof ClientResponse.Applied applied) {
            return numberSize(ClientResponseFrame.Applied.INDEX_FIELD_NUMBER, applied.index())
                    + bytesSize(ClientResponseFrame.Applied.RESULT_FIELD_NUMBER, applied.result());
        } else if (response instanceof ClientResponse.Answer answer) {
            return numberSize(ClientResponseFrame.Answer.APPLIED_INDEX_FIELD_NUMBER, answer.appliedIndex())
                    + bytesSize(ClientResponseFrame.Answer.ANSWER_FIELD_NUMBER, answer.answer())
                    + numberSize(ClientResponseFrame.Answer.HAS_MORE_FIELD_NUMBER, answer.hasMore() ? 1 : 0);
        }
        return NOT_COMMON;
    }

    /**
     * Writes the frame of a common request.
     *
     * @param output has exactly the space that {@link #size(long, ClientRequest)} returns
     */
    public static void write(CodedOutputStream output, long id, ClientRequest request) {
        try {
            writeNumber(output, ClientRequestFrame.CORRELATION_ID_FIELD_NUMBER, id);
            if (request instanceof ClientRequest.Propose propose) {
                writeHeader(output, ClientRequestFrame.PROPOSE_FIELD_NUMBER, bodySize(request));
                writeBytes(output, ClientRequestFrame.Propose.COMMAND_FIELD_NUMBER, propose.command());
                writeNumber(output, ClientRequestFrame.Propose.UPKEEP_FIELD_NUMBER, propose.isUpkeep() ? 1 : 0);
                writeTrace(output, ClientRequestFrame.Propose.TRACE_FIELD_NUMBER, propose.trace());
                writeNumber(output, ClientRequestFrame.Propose.TIMEOUT_MILLIS_FIELD_NUMBER, propose.timeoutMillis());
            } else if (request instanceof ClientRequest.Read read) {
                writeHeader(output, ClientRequestFrame.READ_FIELD_NUMBER, bodySize(request));
                writeNumber(
                        output,
                        ClientRequestFrame.Read.CONSISTENCY_FIELD_NUMBER,
                        ClientCodec.toProto(read.consistency()).getNumber());
                writeNumber(output, ClientRequestFrame.Read.MIN_INDEX_FIELD_NUMBER, read.minIndex());
                writeBytes(output, ClientRequestFrame.Read.QUERY_FIELD_NUMBER, read.query());
                writeNumber(output, ClientRequestFrame.Read.TIMEOUT_MILLIS_FIELD_NUMBER, read.timeoutMillis());
                writeTrace(output, ClientRequestFrame.Read.TRACE_FIELD_NUMBER, read.trace());
            }
            output.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("the size of a request was computed wrongly", e);
        }
    }

    /**
     * Writes the frame of a common response.
     *
     * @param output has exactly the space that {@link #size(long, ClientResponse)} returns
     */
    public static void write(CodedOutputStream output, long id, ClientResponse response) {
        try {
            writeNumber(output, ClientResponseFrame.CORRELATION_ID_FIELD_NUMBER, id);
            if (response instanceof ClientResponse.Applied applied) {
                writeHeader(output, ClientResponseFrame.APPLIED_FIELD_NUMBER, bodySize(response));
                writeNumber(output, ClientResponseFrame.Applied.INDEX_FIELD_NUMBER, applied.index());
                writeBytes(output, ClientResponseFrame.Applied.RESULT_FIELD_NUMBER, applied.result());
            } else if (response instanceof ClientResponse.Answer answer) {
                writeHeader(output, ClientResponseFrame.ANSWER_FIELD_NUMBER, bodySize(response));
                writeNumber(output, ClientResponseFrame.Answer.APPLIED_INDEX_FIELD_NUMBER, answer.appliedIndex());
                writeBytes(output, ClientResponseFrame.Answer.ANSWER_FIELD_NUMBER, answer.answer());
                writeNumber(output, ClientResponseFrame.Answer.HAS_MORE_FIELD_NUMBER, answer.hasMore() ? 1 : 0);
            }
            output.checkNoSpaceLeft();
        } catch (IOException e) {
            throw new UncheckedIOException("the size of a response was computed wrongly", e);
        }
    }

    private static void writeHeader(CodedOutputStream output, int field, int bodySize) throws IOException {
        output.writeTag(field, BYTES);
        output.writeUInt32NoTag(bodySize);
    }

    // Fields with their default value are left out, as in the generated code.

    static int numberSize(int field, long value) {
        return value == 0 ? 0 : CodedOutputStream.computeUInt64Size(field, value);
    }

    static void writeNumber(CodedOutputStream output, int field, long value) throws IOException {
        if (value != 0) {
            output.writeUInt64(field, value);
        }
    }

    private static int bytesSize(int field, byte[] value) {
        return value.length == 0 ? 0 : CodedOutputStream.computeByteArraySize(field, value);
    }

    private static void writeBytes(CodedOutputStream output, int field, byte[] value) throws IOException {
        if (value.length > 0) {
            output.writeByteArray(field, value);
        }
    }

    private static int traceSize(int field, RequestTrace trace) {
        return trace == RequestTrace.NONE ? 0 : bytesSize(field, trace.traceParent());
    }

    private static void writeTrace(CodedOutputStream output, int field, RequestTrace trace) throws IOException {
        if (trace != RequestTrace.NONE) {
            writeBytes(output, field, trace.traceParent());
        }
    }

    // ---- reading ---------------------------------------------------------------------------------------------------

    /**
     * Reads a request from the first bytes of an array. The result does not use the array.
     *
     * @return null if the generated code must read the frame
     */
    public static Numbered<ClientRequest> readRequest(byte[] bytes, int length) {
        try {
            return new Reader(bytes, length).request();
        } catch (MalformedFrameException | InvalidProtocolBufferException leftToGeneratedCode) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException("an array can't be read", e);
        }
    }

    /**
     * Reads a response from the first bytes of an array. The result does not use the array.
     *
     * @return null if the generated code must read the frame
     */
    public static Numbered<ClientResponse> readResponse(byte[] bytes, int length) {
        try {
            return new Reader(bytes, length).response();
        } catch (MalformedFrameException | InvalidProtocolBufferException leftToGeneratedCode) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException("an array can't be read", e);
        }
    }

    /** Accepts each field once, in the order of their numbers. So no field can replace an earlier value. */
    private static final class Reader {
        private static final int REQUEST_ID = tag(ClientRequestFrame.CORRELATION_ID_FIELD_NUMBER, VARINT);
        private static final int PROPOSE = tag(ClientRequestFrame.PROPOSE_FIELD_NUMBER, BYTES);
        private static final int COMMAND = tag(ClientRequestFrame.Propose.COMMAND_FIELD_NUMBER, BYTES);
        private static final int UPKEEP = tag(ClientRequestFrame.Propose.UPKEEP_FIELD_NUMBER, VARINT);
        private static final int TRACE_OF_PROPOSE = tag(ClientRequestFrame.Propose.TRACE_FIELD_NUMBER, BYTES);
        private static final int TIMEOUT_OF_PROPOSE =
                tag(ClientRequestFrame.Propose.TIMEOUT_MILLIS_FIELD_NUMBER, VARINT);
        private static final int READ = tag(ClientRequestFrame.READ_FIELD_NUMBER, BYTES);
        private static final int CONSISTENCY = tag(ClientRequestFrame.Read.CONSISTENCY_FIELD_NUMBER, VARINT);
        private static final int MIN_INDEX = tag(ClientRequestFrame.Read.MIN_INDEX_FIELD_NUMBER, VARINT);
        private static final int QUERY = tag(ClientRequestFrame.Read.QUERY_FIELD_NUMBER, BYTES);
        private static final int TIMEOUT_MILLIS = tag(ClientRequestFrame.Read.TIMEOUT_MILLIS_FIELD_NUMBER, VARINT);
        private static final int TRACE_OF_READ = tag(ClientRequestFrame.Read.TRACE_FIELD_NUMBER, BYTES);
        private static final int RESPONSE_ID = tag(ClientResponseFrame.CORRELATION_ID_FIELD_NUMBER, VARINT);
        private static final int APPLIED = tag(ClientResponseFrame.APPLIED_FIELD_NUMBER, BYTES);
        private static final int INDEX = tag(ClientResponseFrame.Applied.INDEX_FIELD_NUMBER, VARINT);
        private static final int RESULT = tag(ClientResponseFrame.Applied.RESULT_FIELD_NUMBER, BYTES);
        private static final int ANSWER = tag(ClientResponseFrame.ANSWER_FIELD_NUMBER, BYTES);
        private static final int APPLIED_INDEX = tag(ClientResponseFrame.Answer.APPLIED_INDEX_FIELD_NUMBER, VARINT);
        private static final int ANSWERED = tag(ClientResponseFrame.Answer.ANSWER_FIELD_NUMBER, BYTES);
        private static final int HAS_MORE = tag(ClientResponseFrame.Answer.HAS_MORE_FIELD_NUMBER, VARINT);
        private static final int NONE = 0;
        private static final byte[] EMPTY = new byte[0];

        private final CodedInputStream input;
        private final int length;
        private int tag;

        Reader(byte[] bytes, int length) {
            this.input = CodedInputStream.newInstance(bytes, 0, length);
            this.length = length;
        }

        private static int tag(int field, int wireType) {
            return field << 3 | wireType;
        }

        Numbered<ClientRequest> request() throws IOException, MalformedFrameException {
            next();
            long id = number(REQUEST_ID);
            boolean isPropose = tag == PROPOSE;
            if ((!isPropose && tag != READ) || !isTheRest()) {
                return null;
            }
            next();
            ClientRequest request = isPropose
                    ? new ClientRequest.Propose(
                            bytes(COMMAND),
                            number(UPKEEP) != 0,
                            trace(TRACE_OF_PROPOSE),
                            number(TIMEOUT_OF_PROPOSE),
                            false)
                    : read();
            return tag == NONE ? new Numbered<>(id, request) : null;
        }

        private ClientRequest read() throws IOException, MalformedFrameException {
            ClientRequestFrame.Read.Consistency consistency =
                    ClientRequestFrame.Read.Consistency.forNumber((int) number(CONSISTENCY));
            if (consistency == null) {
                throw new MalformedFrameException("a read of an unknown consistency");
            }
            long minIndex = number(MIN_INDEX);
            byte[] query = bytes(QUERY);
            return ClientCodec.read(consistency, minIndex, query, number(TIMEOUT_MILLIS), trace(TRACE_OF_READ));
        }

        private RequestTrace trace(int wanted) throws IOException {
            return tag == wanted ? RequestTrace.of(bytes(wanted)) : RequestTrace.NONE;
        }

        Numbered<ClientResponse> response() throws IOException, MalformedFrameException {
            next();
            long id = number(RESPONSE_ID);
            boolean isApplied = tag == APPLIED;
            if ((!isApplied && tag != ANSWER) || !isTheRest()) {
                return null;
            }
            next();
            long index = FrameChecks.notNegative(number(isApplied ? INDEX : APPLIED_INDEX), "index");
            byte[] content = bytes(isApplied ? RESULT : ANSWERED);
            boolean hasMore = !isApplied && number(HAS_MORE) != 0;
            return tag == NONE
                    ? new Numbered<>(
                            id,
                            isApplied
                                    ? new ClientResponse.Applied(index, content)
                                    : new ClientResponse.Answer(index, content, hasMore))
                    : null;
        }

        /** Reads the length of a nested message. Returns whether that message ends with the frame. */
        private boolean isTheRest() throws IOException {
            return input.readRawVarint32() == length - input.getTotalBytesRead();
        }

        private void next() throws IOException {
            tag = input.readTag();
        }

        private long number(int wanted) throws IOException {
            if (tag != wanted) {
                return 0;
            }
            long number = input.readUInt64();
            next();
            return number;
        }

        private byte[] bytes(int wanted) throws IOException {
            if (tag != wanted) {
                return EMPTY;
            }
            byte[] content = input.readByteArray();
            next();
            return content;
        }
    }
}
