// KotlinCoroutinesTest compiles and runs this file, with the recipe of docs/reference/lock-reference.md appended.
import io.balsa.lock.*
import io.balsa.spring.BalsaLock
import java.time.Duration
import java.util.concurrent.CountDownLatch
import kotlinx.coroutines.*
import kotlinx.coroutines.future.*

val HOUR: Duration = Duration.ofHours(1)
val TIMES: LockTimes = LockTimes.waitAtMost(HOUR).withTtl(HOUR)

open class Guarded {
    @BalsaLock("a", ttl = "1h", waitAtMost = "1h")
    open suspend fun locked(work: suspend () -> String): String = work()

    open suspend fun proxied(work: suspend () -> String): String = work()
}

fun checkAll(locks: DistributedLock, bean: Guarded) = runBlocking {
    checkGuard(locks) { work -> locks.locked(listOf("a"), TIMES) { work() } }
    checkGuard(locks) { work -> bean.locked(work) }
    checkGuard(locks) { work -> bean.locked { bean.proxied(work) } }

    val overrun = runCatching { locks.locked(listOf("a"), TIMES.holdAtMost(Duration.ofMillis(50))) { awaitCancellation() } }
    check(overrun.exceptionOrNull() is LockLostException) { overrun }

    locks.acquire("a", HOUR, HOUR).use {
        check(withTimeoutOrNull(50) { locks.acquireAsync("a", HOUR, HOUR).await() } == null)
        check(withTimeoutOrNull(50) { locks.tryAcquireAsync("a", HOUR, HOUR).thenApply { it.get() }.await() } == null)
    }
    awaitFree(locks)
}

suspend fun checkGuard(locks: DistributedLock, guard: suspend (suspend () -> String) -> String) = coroutineScope {
    check(guard { "done" } == "done")
    check(runCatching { guard { error("of the work") } }.exceptionOrNull()?.message == "of the work")
    awaitFree(locks)

    locks.acquire("a", HOUR).use { check(withTimeoutOrNull(50) { guard { error("ran without its lock") } } == null) }
    awaitFree(locks)

    val started = CompletableDeferred<Unit>()
    val finish = CountDownLatch(1)
    val call = launch {
        guard {
            withContext(Dispatchers.IO) {
                started.complete(Unit)
                finish.await()
                "done"
            }
        }
    }
    started.await()
    call.cancel()
    val stolen = locks.tryAcquireAsync("a", HOUR, Duration.ofMillis(200)).await()
    finish.countDown()
    check(stolen.isEmpty) { "the lock was released while its work ran" }
    awaitFree(locks)
}

suspend fun awaitFree(locks: DistributedLock) = locks.acquireAsync("a", HOUR, Duration.ofMinutes(1)).await().close()
