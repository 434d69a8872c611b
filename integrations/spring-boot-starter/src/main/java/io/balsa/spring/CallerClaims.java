package io.balsa.spring;

import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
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

    /** By table. */
    final Map<String, Task> lastReaders = new ConcurrentHashMap<>();

    private final boolean isRequest = !(identity() instanceof Thread);
    private final boolean isMainThread = Thread.currentThread().getName().equals("main");
    private final Deque<Claim> claims = new ArrayDeque<>();
    private volatile WeakReference<SessionImplementor> outermost = new WeakReference<>(null);
    private volatile boolean isOutermostBound;

    /**
     * Tokens of the scopes during which a pooled thread takes no other task.
     *
     * @param session of the outermost session
     * @param call of the outermost call under a lock or leadership, or null
     */
    record Task(Object session, Object call) {}

    /**
     * @param lock null without one
     * @param isConditional whether it tests a column that it sets
     */
    record Claim(String sql, TransactionOutcome transaction, Held lock, Task task, boolean isConditional) {}

    static CallerClaims current() {
        return ALL.getOrCreate(identity(), CallerClaims::new);
    }

    static Object identity() {
        Object request = GET_REQUEST == null ? null : ReflectionUtils.invokeMethod(GET_REQUEST, null);
        return request == null ? Thread.currentThread() : request;
    }

    Task task(SessionImplementor current) {
        SessionImplementor session = outermost.get();
        // A session that the application has opened itself may outlive its task.
        if (session == null || session.isClosed() || (session != current && !isOutermostBound)) {
            outermost = new WeakReference<>(current);
            isOutermostBound = PersistenceContexts.boundSessions().contains(current);
        }
        return new Task(outermost, CurrentLock.outermostCall());
    }

    /** Whether one of this caller's claims belongs to that task. The thread alone proves that only for the main thread, which is in no pool. */
    boolean isOfTask(Claim claim, Task task) {
        return isRequest
                || claim.task.session == task.session
                || (task.call != null && claim.task.call == task.call)
                || (isMainThread && claim.isConditional && claim.lock == null);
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
