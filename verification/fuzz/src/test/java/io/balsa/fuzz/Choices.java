package io.balsa.fuzz;

import java.util.Arrays;

/** Derives decisions from the bytes of an input, so that a small change of the input changes the result a little. */
public final class Choices {
    private final byte[] input;
    private int position;

    public Choices(byte[] input) {
        this.input = input;
    }

    /** Whether all bytes of the input are used. Each further decision is then the first choice. */
    public boolean isSpent() {
        return position >= input.length;
    }

    /** A number from 0 to one below a bound of at most 256. */
    public int below(int bound) {
        return nextByte() % bound;
    }

    /** A decision between two choices. */
    public boolean flip() {
        return (nextByte() & 1) != 0;
    }

    /** The next bytes of the input; fewer at its end. */
    public byte[] bytes(int length) {
        int end = Math.min(input.length, position + length);
        byte[] bytes = Arrays.copyOfRange(input, Math.min(position, end), end);
        position = end;
        return bytes;
    }

    /** All remaining bytes. */
    public byte[] rest() {
        return bytes(input.length);
    }

    /** Any number. Most are small, or near the ends of the range, because code often has conditions there. */
    public long number() {
        int kind = nextByte();
        if (kind < 128) {
            return kind % 8;
        }
        return switch (kind % 8) {
            case 0 -> nextByte() << 8 | nextByte();
            case 1 -> -1;
            case 2 -> Long.MAX_VALUE;
            case 3 -> Long.MIN_VALUE;
            case 4 -> Integer.MAX_VALUE;
            case 5 -> Integer.MIN_VALUE;
            case 6 -> 1000L * nextByte();
            default -> any();
        };
    }

    private long any() {
        long number = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            number = number << 8 | nextByte();
        }
        return number;
    }

    private int nextByte() {
        return position < input.length ? input[position++] & 0xff : 0;
    }
}
