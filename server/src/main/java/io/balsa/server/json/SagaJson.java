package io.balsa.server.json;

import io.balsa.transaction.saga.SagaInfo;
import java.util.Locale;
import java.util.Map;

/** Describes sagas in JSON. */
public final class SagaJson {
    private SagaJson() {}

    /** All that is known of a saga. */
    public static Map<String, Object> of(SagaInfo saga) {
        Map<String, Object> json = listed(saga);
        json.put("nextAttempt", saga.nextAttempt().orElse(null));
        json.put("takeovers", saga.takeovers());
        json.put("input", saga.input());
        json.put("steps", saga.steps().stream().map(SagaJson::of).toList());
        json.put("data", saga.data());
        json.put("runnerLock", saga.runnerLock().orElse(null));
        return json;
    }

    /** The fields that a list of sagas has for each of them. */
    public static Map<String, Object> listed(SagaInfo saga) {
        return new JsonObject()
                .with("name", saga.name())
                .with("id", saga.id())
                .with("state", name(saga.state()))
                .with("step", saga.step().orElse(null))
                .with("failures", saga.failures())
                .with("error", saga.error().orElse(null))
                .with("reason", saga.reason().orElse(null))
                .with("started", saga.started())
                .with("ended", saga.ended().orElse(null));
    }

    private static Map<String, Object> of(SagaInfo.Step step) {
        return new JsonObject()
                .with("name", step.name())
                .with("final", step.isFinal())
                .with("state", name(step.state()));
    }

    /** As in {@code to_do}. */
    public static String name(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
