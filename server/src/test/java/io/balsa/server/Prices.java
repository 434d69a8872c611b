package io.balsa.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.ReplicatedState;
import io.balsa.raft.tls.TlsOptions;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.TreeMap;

// The replicated map of docs/reference/byte-states.md. PricesTest runs it on three JVMs.
@SuppressWarnings("DefaultCharset") // That of the terminal.
// The example begins here.
final class Prices implements ReplicatedState {
    private final Map<String, String> prices = new TreeMap<>();

    @Override
    public byte[] apply(byte[] command) { // on every member, in the same order
        String price = new String(command, UTF_8); // tea=3.20
        return ("was " + prices.put(price.split("=", 2)[0], price)).getBytes(UTF_8);
    }

    @Override
    public void writeState(DataOutput output) throws IOException { // now and then, to shorten the log
        output.writeInt(prices.size());
        for (String price : prices.values()) {
            byte[] bytes = price.getBytes(UTF_8); // writeUTF would fail above 64 KiB
            output.writeInt(bytes.length);
            output.write(bytes);
        }
    }

    @Override
    public void readState(DataInput input) throws IOException { // at a restart, and on a new member
        for (int left = input.readInt(); left > 0; left--) {
            byte[] bytes = new byte[input.readInt()];
            input.readFully(bytes);
            apply(bytes);
        }
    }

    public static void main(String[] args) { // n1, n2 or n3
        try (RaftGroup<Prices> group = RaftGroup.builder(args[0])
                .member("n1", "10.0.0.1:7101")
                .member("n2", "10.0.0.2:7101")
                .member("n3", "10.0.0.3:7101")
                .tls(TlsOptions.clusterKey(Path.of("cluster.key")))
                .followMemberList()
                .dataDirectory(Path.of("data", args[0]))
                .state(Prices::new)
                .start()) {
            group.awaitReady(Duration.ofMinutes(5)); // the members start in any order
            new Scanner(System.in)
                    .forEachRemaining(word -> System.out.println(
                            word.contains("=")
                                    ? new String(group.call(word.getBytes(UTF_8)), UTF_8) // tea=3.20
                                    : group.read(state -> state.prices.get(word))
                                            .join())); // tea
        }
    }
}
// The example ends here.
