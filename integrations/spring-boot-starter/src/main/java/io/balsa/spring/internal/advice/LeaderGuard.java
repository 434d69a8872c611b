package io.balsa.spring.internal.advice;

import io.balsa.lock.fencing.JdbcFence;
import io.balsa.spring.LeaderOnly;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.Term;
import java.util.List;
import java.util.Optional;

/** The content of {@link LeaderOnly} at one method. */
public record LeaderGuard(String election, Optional<JdbcFence> fence) implements Guard {
    @Override
    public Optional<Held> ownAmong(List<Held> held) {
        return held.stream()
                .filter(each -> each instanceof Term && each.lease().key().equals(election))
                .findFirst();
    }
}
