package io.balsa.spring;

import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The latest claims of one caller: a servlet request, or else a thread. Thread-safe. */
final class CallerClaims {
    private static final int MAX_CLAIMS = 256;
    private static final WeakIdentityMap<Object, CallerClaims> ALL = new WeakIdentityMap<>();
    private static final String REQUESTS = "org.springframework.web.context.request.RequestContextHolder";
    private static final Method GET_REQUEST = ClassUtils.isPresent(REQUESTS, null)
            ? ReflectionUtils.findMethod(ClassUtils.resolveClassName(REQUESTS, null), "getRequestAttributes")
            : null;

    final boolean isRequest = !(identity() instanceof Thread);
    final Set<String> tablesRead = ConcurrentHashMap.newKeySet();

    private final Deque<Claim> claims = new ArrayDeque<>();
    private volatile WeakReference<SessionImplementor> outermost = new WeakReference<>(null);

    /** Of a statement among the writes of its transaction. */
    enum Position {
        FIRST,
        LATER,
        UNKNOWN
    }

    /**
     * @param lock null without one
     * @param isConditional whether it tests a column that it sets
     */
    record Claim(
            String sql,
            TransactionOutcome transaction,
            Held lock,
            Object task,
            boolean isConditional,
            Position position) {}

    static CallerClaims current() {
        return ALL.getOrCreate(identity(), CallerClaims::new);
    }

    static Object identity() {
        Object request = GET_REQUEST == null ? null : ReflectionUtils.invokeMethod(GET_REQUEST, null);
        return request == null ? Thread.currentThread() : request;
    }

    /** A token of the current task. A thread takes no other task while its outermost session is open. */
    Object task(SessionImplementor current) {
        SessionImplementor session = outermost.get();
        if (session == null || session.isClosed()) {
            outermost = new WeakReference<>(current);
        }
        return outermost;
    }

    synchronized void add(Claim claim) {
        claims.remove(claim);
        if (claims.size() == MAX_CLAIMS) {
            // A job's frequent updates of its progress must not displace its claim.
            List<Claim> same =
                    claims.stream().filter(each -> each.sql.equals(claim.sql)).toList();
            claims.remove(same.size() >= MAX_CLAIMS / 2 ? same.get(0) : claims.element());
        }
        claims.add(claim);
    }

    synchronized List<Claim> all() {
        return List.copyOf(claims);
    }
}
