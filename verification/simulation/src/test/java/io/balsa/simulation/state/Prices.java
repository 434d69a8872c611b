package io.balsa.simulation.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.ReplicatedState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** A state without a fault. The tests override a method of it with a mistake that applications make. */
class Prices implements ReplicatedState {
    final Map<String, String> prices = new TreeMap<>();
    int changes;

    @Override
    public byte[] apply(byte[] command) {
        String[] price = new String(command, UTF_8).split("=", 2);
        changes++;
        return ("was " + prices.put(price[0], price[1])).getBytes(UTF_8);
    }

    @Override
    public void writeState(DataOutput output) throws IOException {
        output.writeInt(changes);
        output.writeInt(prices.size());
        for (Map.Entry<String, String> price : prices.entrySet()) {
            output.writeUTF(price.getKey());
            output.writeUTF(price.getValue());
        }
    }

    @Override
    public void readState(DataInput input) throws IOException {
        changes = input.readInt();
        for (int left = input.readInt(); left > 0; left--) {
            prices.put(input.readUTF(), input.readUTF());
        }
    }
}
