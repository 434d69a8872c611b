package io.balsa.fuzz;

import java.util.Arrays;
import java.util.List;

/** The methods that Jazzer calls. Each group of targets has a JVM of its own. The first byte of an input chooses the target. */
public final class JazzerMain {
    private static List<Target> targets;

    private JazzerMain() {}

    /** Jazzer calls this first, with the names of the targets from {@code --target_args}. */
    public static void fuzzerInitialize(String[] arguments) {
        targets = Arrays.stream(arguments).map(Target::valueOf).toList();
    }

    /** Jazzer calls this for each input. */
    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (input.length > 0) {
            chosen(targets, input).run(withoutChoice(input));
        }
    }

    static Target chosen(List<Target> targets, byte[] input) {
        return targets.get((input[0] & 0xff) % targets.size());
    }

    static byte[] withChoice(int target, byte[] input) {
        byte[] chosen = new byte[input.length + 1];
        chosen[0] = (byte) target;
        System.arraycopy(input, 0, chosen, 1, input.length);
        return chosen;
    }

    static byte[] withoutChoice(byte[] input) {
        return Arrays.copyOfRange(input, 1, input.length);
    }
}
