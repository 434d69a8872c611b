package io.balsa.fuzz;

import java.util.List;

/** A decoder of foreign bytes, with the checks that must hold for every input. */
public interface Decoder {
    /**
     * Decodes an input as the production code does, and checks the result.
     *
     * @throws Exception only if the production code is wrong. Its documented exceptions are caught
     */
    void decode(byte[] input) throws Exception;

    /** The inputs with which fuzzing starts. Together they contain each kind of content. */
    List<byte[]> seeds() throws Exception;

    /** The bytes that decoding may allocate for any input, besides those that grow with the input. */
    default long fixedBytes() {
        return 1L << 20;
    }
}
