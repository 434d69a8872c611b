package io.balsa.spring.internal.jpa;

import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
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
    /** The classes between a pooled thread and its tasks. */
    private static final Pattern POOL = Pattern.compile(
            "(java|jdk|sun|io.micrometer|org.quartz|org.springframework.(aop|cglib|core|scheduling|security|transaction|util))\\.");

    /** By table. */
    final Map<String, Task> lastReaders = new ConcurrentHashMap<>();

    private final boolean isRequest = !(identity() instanceof Thread);
    private final Deque<Claim> claims = new ArrayDeque<>();
    private volatile WeakReference<SessionImplementor> outermost = new WeakReference<>(null);
    private volatile boolean isOutermostBound;
    private volatile String entryPoint;

    /**
     * What tells the tasks of a pooled thread apart.
     *
     * @param session the outermost one
     * @param call a token of the outermost call under a lock or leadership, or null
     * @param entryPoint the method that the thread or its pool has called
     */
    record Task(WeakReference<SessionImplementor> session, Object call, String entryPoint) {}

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
            entryPoint = isRequest ? "" : findEntryPoint();
        }
        return new Task(outermost, HeldByThread.outermostCall(), entryPoint);
    }

    private static String findEntryPoint() {
        var frames = StackWalker.getInstance().walk(all -> all.toList());
        int i = frames.size() - 1;
        while (POOL.matcher(frames.get(i).getClassName()).lookingAt()) {
            i--;
        }
        return frames.get(i).getClassName() + "." + frames.get(i).getMethodName();
    }

    /** A session that the application has opened itself links the claims from its entry point, until it is closed. */
    boolean isOfReader(Claim claim, Task task) {
        SessionImplementor session = task.session.get();
        return isOfTask(claim, task)
                || (session != null && !session.isClosed() && claim.task.entryPoint.equals(task.entryPoint));
    }

    /** Two runs of one method look alike, so the entry point suffices only for an unlocked compare-and-set, with which a worker takes a job. */
    boolean isOfTask(Claim claim, Task task) {
        return isRequest
                || claim.task.session == task.session
                || (task.call != null && claim.task.call == task.call)
                || (claim.task.entryPoint.equals(task.entryPoint) && claim.isConditional && claim.lock == null);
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
