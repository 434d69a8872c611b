package io.balsa.spring.metrics;

import io.balsa.raft.internal.group.metrics.BoundMeters;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionState;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The meters of a session: its state, and for how long it lives if the cluster does not answer any more.
 *
 * <p>They are removed from the registry when the session has closed. A registry shows the session that was bound last.
 */
public final class SessionMeters implements MeterBinder {
    private final Session session;

    /** @param session not closed with the meters */
    public SessionMeters(Session session) {
        this.session = Objects.requireNonNull(session, "session");
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        if (session.state() == SessionState.CLOSED) {
            return;
        }
        BoundMeters meters = new BoundMeters(registry);
        session.addListener(state -> {
            if (state == SessionState.CLOSED) {
                meters.close();
            }
        });
        for (SessionState state : SessionState.values()) {
            meters.add(Gauge.builder("balsa.session.state", session, own -> own.state() == state ? 1 : 0)
                    .description("1 for the state that the session is in, and 0 for the others")
                    .tag("state", state.name().toLowerCase(Locale.ROOT))::register);
        }
        meters.add(TimeGauge.builder("balsa.session.remaining", session, TimeUnit.MILLISECONDS, own -> own.remaining()
                        .toMillis())
                .description("How long the session lives for certain if the cluster stops responding")::register);
    }
}
