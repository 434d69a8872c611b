# shellcheck shell=sh disable=SC2086
# Kills a job when standard input ends. JobGuard starts it.
#
# The first line of input is the job's environment variable, and "proc" if /proc describes the processes.
# Each further line replaces the list of the job's known processes, as PID:START_TIME.

trap '' HUP INT QUIT TERM TSTP PIPE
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

known=
while read -r line; do
    if [ "$source" = proc ]; then known=$line; else known=$(identify $line); fi
done

# Each process is stopped first, so that it can neither fork nor orphan its children during the search.
stopped=
trap '[ -z "$stopped" ] || kill -s KILL $stopped' EXIT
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
