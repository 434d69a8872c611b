# shellcheck shell=sh disable=SC2086
# Kills a job when standard input ends, or when its deadline passes. JobGuard starts it.
#
# The first line of input is the job's environment variable, and "proc" if /proc describes the processes.
# Each further line is one of these:
#   known PID:START_TIME...   replaces the list of the job's known processes
#   deadline SECONDS          replaces the deadline, counted from now
#   dismiss                   makes the guard exit, and leaves the job alone

trap '' HUP INT QUIT TERM TSTP TTIN TTOU PIPE
export LC_ALL=C PATH="/usr/bin:/bin${PATH:+:$PATH}" TZ=UTC0
read -r mark source || exit
case $mark in BALSA_JOB_?*=1) ;; *) exit 2 ;; esac
echo ready

# Without /proc, ps has the start times. Prints PID:START_TIME for each process in the arguments that still exists.
identify() {
    ids=
    for process; do ids="$ids,${process%%:*}"; done
    [ -z "$ids" ] || ps -o pid= -o lstart= -p "${ids#,}" | while read -r id started; do
        echo "$id:$started" | tr -d '[:blank:]'
    done
}

# Each process is stopped first, so that it can neither fork nor orphan its children during the search.
stopped=
stop() {
    case $1 in '' | 0 | 1 | *[!0-9]*) return ;; esac
    case "$stopped " in *" $1 "*) return ;; esac
    kill -s STOP "$1" && stopped="$stopped $1" && quiet=0
}

# The ID of a process that has exited may belong to another one by now.
has_start_time() {
    if [ "$source" != proc ]; then
        [ "$(identify "$1")" = "$1:$2" ]
        return
    fi
    expected=$2
    read -r stat <"/proc/$1/stat" || return
    set -- ${stat##*) }
    [ "${20}" = "$expected" ]
}

# The name of a file in /proc for each process that has the variable, or a stopped parent.
search_proc() {
    grep -lsxF $nul -e "$mark" /proc/[0-9]*/environ
    # Once the main thread has exited, only the other threads show the environment.
    grep -ls '^State:[[:space:]]*Z' /proc/[0-9]*/status | while read -r zombie; do
        grep -qsxF $nul -e "$mark" "${zombie%status}"task/*/environ && echo "$zombie"
    done
    [ -z "$stopped" ] || grep -lsE "^PPid:[[:space:]]*($(joined '|'))\$" /proc/[0-9]*/status
}

joined() {
    separator=$1
    set -- $stopped
    IFS=$separator
    echo "$*"
}

kill_job() {
    trap '' USR1
    trap '[ -z "$stopped" ] || kill -s KILL $stopped; cancel_timer' EXIT
    for entry in $known; do
        if has_start_time "${entry%%:*}" "${entry#*:}"; then stop "${entry%%:*}"; fi
    done

    # BusyBox may lack this option, and then ends a line at NUL anyway.
    nul=
    echo x | grep -qz x && nul=-z

    # One search can miss a process that forks and exits meanwhile.
    quiet=0
    while [ $quiet -lt 2 ]; do
        quiet=$((quiet + 1))
        if [ "$source" = proc ]; then
            for file in $(search_proc); do
                file=${file#/proc/}
                stop "${file%/*}"
            done
        elif [ -n "$stopped" ]; then
            for child in $(pgrep -P "$(joined ,)"); do stop "$child"; done
        fi
    done
    exit
}

# A POSIX shell can't read with a timeout, so a subshell sleeps and then sends SIGUSR1. SIGUSR2 cancels it.
# shellcheck disable=SC2317 # It is called through eval.
run_timer() {
    inherited=$!
    trap '[ "$!" = "$inherited" ] || kill -s KILL $!; wait; exit' USR2
    sleep "$1" &
    wait $! && kill -s USR1 $$
}

timer=
cancel_timer() {
    [ -z "$timer" ] || { kill -s USR2 $timer && wait $timer; }
    timer=
}

known=
trap 'timer=; echo expired; kill_job' USR1
while read -r request arguments; do
    case $request in
        known) if [ "$source" = proc ]; then known=$arguments; else known=$(identify $arguments); fi ;;
        deadline)
            cancel_timer
            # Without "command eval", the shell would exit if it can't fork.
            command eval 'run_timer "$arguments" &' && timer=$!
            ;;
        dismiss)
            trap '' USR1
            cancel_timer
            exit
            ;;
    esac
done
kill_job
