package io.balsa.typed.internal.state;

import io.balsa.fuzz.Check;
import io.balsa.fuzz.Decoder;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.internal.group.layer.StateLayerException;
import io.balsa.typed.RejectedException;
import io.balsa.typed.internal.member.TypedLayer;
import io.balsa.typed.internal.state.FuzzedCalls.Get;
import io.balsa.typed.internal.state.FuzzedCalls.Put;
import io.balsa.typed.internal.state.FuzzedCalls.State;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Decodes each input as a command, as a query and as a result of a typed state. */
public final class TypedCallDecoder implements Decoder {
    private static final int SAMPLES = 40;

    private final BuildSchema<State> build = new BuildSchema<>(State::new, List.of(Put.class, Get.class));
    private final CallFormat format = build.format();
    private final TypedLayer<State> layer = new TypedLayer<>(build);
    private final TypedState<State> state = TypedState.adopted(build, new State());

    @Override
    public void decode(byte[] input) {
        asCommand(input);
        asQuery(input);
        asResult(input);
    }

    /** What the validator accepts gets into the log, where a failure would halt all members. */
    private void asCommand(byte[] input) {
        try {
            layer.validate(input);
        } catch (StateLayerException _) {
            return;
        }
        Check.that(!Adoption.isIn(input), "a client can't send an adoption");
        Object command = format.decodeCommand(input, _ -> true);
        byte[] encoded = format.encode(command);
        layer.validate(encoded);
        Check.same(encoded, format.encode(format.decodeCommand(encoded, _ -> true)), "a command");
        Check.same(encoded, format.encode(new Put(format.result(command, state.apply(input)))), "its result");
    }

    /** Any exception fails only that query. An error would not. */
    private void asQuery(byte[] input) {
        Object query;
        try {
            query = format.decodeQuery(input);
        } catch (RuntimeException _) {
            return;
        }
        Check.same(format.encode(query), format.encode(new Get(format.result(query, state.query(input)))), "a query");
    }

    private void asResult(byte[] input) {
        try {
            format.result(new Put(null), input);
        } catch (RejectedException | NotAppliedException | OutcomeUnknownException _) {
            // These are the documented failures of a call.
        }
    }

    @Override
    public List<byte[]> seeds() {
        SplittableRandom random = new SplittableRandom(1);
        List<byte[]> seeds = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            for (CallType call : build.calls()) {
                byte[] encoded = format.encode(call.codec().sample(random));
                seeds.add(encoded);
                if (call.isCommand()) {
                    seeds.add(state.apply(encoded));
                }
            }
        }
        return seeds;
    }
}
