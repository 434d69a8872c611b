package io.balsa.statemachine.internal.tracing;

import io.balsa.raft.internal.client.CallTrace;
import io.balsa.raft.internal.port.ClientRequest;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;

/** The sampled span in which an application has called a session. The spans of its requests begin below it. */
public record CallerSpan(Tracer tracer, Context caller) implements CallTrace.Parent {
    @Override
    public void execute(Runnable task) {
        caller.wrap(task).run();
    }

    @Override
    public CallTrace begin(ClientRequest request) {
        RequestName name = RequestName.of(request);
        Span span = tracer.spanBuilder(name.spanName())
                .setParent(caller)
                .setSpanKind(SpanKind.CLIENT)
                .setAttribute(RequestSpans.NAME, name.subject())
                .startSpan();
        return new CallSpan(span);
    }
}
