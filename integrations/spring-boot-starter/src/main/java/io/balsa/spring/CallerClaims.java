package io.balsa.spring;

import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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

    /** Of a statement among the writes of its transaction. */
    enum Position {
        FIRST,
        LATER,
        UNKNOWN
    }

    /** @param lock null without one */
    record Claim(String sql, TransactionOutcome transaction, Held lock, Position position) {}

    static CallerClaims current() {
        return ALL.getOrCreate(identity(), CallerClaims::new);
    }

    static Object identity() {
        Object request = GET_REQUEST == null ? null : ReflectionUtils.invokeMethod(GET_REQUEST, null);
        return request == null ? Thread.currentThread() : request;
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
