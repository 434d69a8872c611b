/*
 * Runs JAVA, and delays each sync of that process and its descendants by DELAY_NANOS. Needs Linux 5.5, and no privileges.
 * LD_PRELOAD would miss Consul and etcd, which are written in Go. strace would slow down the other system calls too.
 */
#define _GNU_SOURCE
#include <err.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* Each thread waits for at most one sync. */
enum { MAX_WAITING = 1 << 16, NANOS_PER_SECOND = 1000000000 };

static struct { __u64 id; long long due; } waiting[MAX_WAITING];

static long long now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (long long) time.tv_sec * NANOS_PER_SECOND + time.tv_nsec;
}

static int intercept_syncs(void) {
    struct sock_filter filter[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 3, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_msync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    };
    struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    int listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
    if (listener < 0) err(1, "can't delay syncs on this system; omit --sync-delay");
    return listener;
}

int main(int count, char **arguments) {
    int listener = intercept_syncs();
    pid_t child = fork();
    if (child == 0) {
        prctl(PR_SET_PDEATHSIG, SIGTERM);
        arguments[0] = JAVA;
        execv(JAVA, arguments);
        err(1, "can't run %s", JAVA);
    }
    prctl(PR_SET_TIMERSLACK, 1);
    struct pollfd events[] = {{listener, POLLIN, 0}, {syscall(SYS_pidfd_open, child, 0), POLLIN, 0}};
    if (events[1].fd < 0) err(1, "can't wait for %s", JAVA);
    for (unsigned first = 0, end = 0; !events[1].revents;) {
        long long left = first == end ? NANOS_PER_SECOND : waiting[first % MAX_WAITING].due - now();
        struct timespec timeout = {left / NANOS_PER_SECOND, left % NANOS_PER_SECOND};
        struct seccomp_notif call = {0};
        if (left <= 0) {
            struct seccomp_notif_resp resume = {.id = waiting[first++ % MAX_WAITING].id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
            ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &resume);
        } else if (ppoll(events, 2, &timeout, NULL) > 0 && (events[0].revents & POLLIN)
                && ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
            waiting[end % MAX_WAITING].id = call.id;
            waiting[end++ % MAX_WAITING].due = now() + DELAY_NANOS;
        }
    }
    int status;
    waitpid(child, &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}
