# Functions of the launchers: which Java runs Balsa, and with which options. POSIX sh.

debian_jdk='Ubuntu, Debian 13:  sudo apt-get install openjdk-25-jdk-headless'
macos_jdk='macOS:              brew install openjdk@25'

# For client commands with an archive: leave code that runs only during the start to the interpreter, and create no file for jstat.
quick_start='-XX:CompileThresholdScaling=5 -XX:-UsePerfData'
# The arithmetic of a TLS handshake runs only during the start too, but is worth compiling at once.
quick_handshake='-XX:CompileCommand=quiet -XX:CompileCommand=CompileThresholdScaling,sun.security.util.math.*::*,0.1'
# Java would otherwise warn on each start of libraries that use native code.
native_access=--enable-native-access=ALL-UNNAMED

fail() {
    printf 'balsa: %s\n' "$1" >&2
    shift
    for line in "$@"; do printf '       %s\n' "$line" >&2; done
    exit 1
}

# Sets java, and version, such as 25.
find_java() {
    if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then
        java=$JAVA_HOME/bin/java
    else
        java=$(command -v java) || java=
    fi
    version=
    if [ -n "$java" ]; then
        read_release
        # On macOS /usr/bin/java exists without a JDK, and only fails when it is run.
        [ -n "$version" ] || version=$("$java" -XshowSettings:properties -version 2>&1 |
            sed -n 's/^ *java\.specification\.version = //p') || version=
    fi
    case $version in
        '') fail 'no Java found; Balsa needs a JDK, 25 or later' "$debian_jdk" "$macos_jdk" ;;
        1.* | [0-9] | 1[0-9] | 2[0-4]) fail "$java is Java $version; Balsa needs a JDK, 25 or later" "$debian_jdk" "$macos_jdk" ;;
    esac
}

# Reads the version from the file `release` of the JDK, which takes a hundredth of the time of starting Java.
read_release() {
    release=$(readlink -f "$java" 2>/dev/null) || return 0
    release=${release%/bin/java}/release
    [ -f "$release" ] || return 0
    while IFS='=' read -r name value; do
        [ "$name" = JAVA_VERSION ] || continue
        value=${value#\"}
        full_version=${value%\"}
        case $full_version in
            1.*) version=1.8 ;;
            *) version=${full_version%%[!0-9]*} ;;
        esac
        return 0
    done <"$release"
}

# Runs a command of a jar. BALSA_JAVA_OPTS comes after the launcher's own options, so it can change them.
run_jar() {
    jar=$1
    shift
    [ "${1:-}" != serve ] || add_server_options
    archive=
    use_class_archive "$jar" "${1:-}" "${2:-}"
    case ${1:-}/${2:-} in
        # These encrypt, decrypt or hash much data, or a password. The launchers for Windows have the same list.
        backup/* | snapshot/* | data/* | recover/* | user/add | user/create | user/passwd) java_options bulk ;;
        kv/export | kv/import)
            # These are often short, so they also get the collector and the pages of the short commands below.
            java_options bulk ${archive:+G1}
            use_huge_pages
            ;;
        kv/list | kv/ls | map/list | map/ls)
            # Most lists are short, so only decryption justifies the slower start with the optimizing compiler.
            if uses_tls "$@"; then java_options bulk ${archive:+G1}; else java_options "$1" ${archive:+G1}; fi
            use_huge_pages
            ;;
        kv/watch) java_options "$1" ;;
        status/* | health/* | kv/* | txn/* | counter/* | lock/* | member/* | leader/*)
            # Java maps the objects in an archive only with G1, and copies them otherwise. Registrations and watches last, and take less memory without it.
            java_options "$1" ${archive:+G1}
            use_huge_pages
            ;;
        *) java_options "${1:-}" ;;
    esac
    # Options are words: split on purpose.
    # shellcheck disable=SC2086
    case ${archive:+$1} in
        '') exec "$java" $options ${BALSA_JAVA_OPTS:-} -jar "$jar" "$@" ;;
        # -Xlog keeps warnings about the archive out of the results.
        serve) exec "$java" $options "-XX:SharedArchiveFile=$archive" '-Xlog:cds*=off,aot*=off' ${BALSA_JAVA_OPTS:-} -jar "$jar" "$@" ;;
        # -jar would spend time on the manifest. Of its options, client commands need only the native access, which java_options has.
        *) exec "$java" $options $quick_start $quick_handshake "-XX:SharedArchiveFile=$archive" -Xlog:disable ${BALSA_JAVA_OPTS:-} \
            -cp "$jar" io.balsa.server.Balsa "$@" ;;
    esac
}

# Whether a client command with these arguments probably uses TLS. A wrong guess only costs time.
uses_tls() {
    case " $*" in *' --cluster-key'* | *' --tls-'*) return 0 ;; esac
    [ -n "${BALSA_CLUSTER_KEY:-}${BALSA_TLS_CA:-}${BALSA_TLS_AUTHORITY:-}" ]
}

# BALSA_SERVER_JAVA_OPTS comes last, and is only for a node: commands in its container must not take its heap, its JMX port or its log.
add_server_options() {
    case ${BALSA_SERVER_JAVA_OPTS:-}/${BALSA_JAVA_OPTS:-} in
        # The shipped files set this default, and installations override it by BALSA_JAVA_OPTS.
        -Xmx512m/*-Xm[sx]* | -Xmx512m/*RAM* | -Xmx512m/*HeapSize*) ;;
        # A file of options may size the heap too.
        -Xmx512m/@* | -Xmx512m/*[[:space:]]@* | -Xmx512m/*-XX:VMOptionsFile=* | -Xmx512m/*-XX:Flags=*) ;;
        *) BALSA_JAVA_OPTS="${BALSA_JAVA_OPTS:-} ${BALSA_SERVER_JAVA_OPTS:-}" ;;
    esac
}

# Whether this Java has an option. That depends on its update and vendor, and Java does not start with one that it does not know.
has_option() {
    jvm=$(readlink -f "$java" 2>/dev/null) &&
        LC_ALL=C grep -qwF "$1" "${jvm%/bin/java}/lib/server/libjvm.so" 2>/dev/null
}

# Sets options to those of Java for a command. A second argument names the collector of a client.
java_options() {
    options=
    case $1 in
        serve)
            # Collects after a minute without a collection, and gives free heap back. Otherwise an idle node would fill most of its heap
            # with garbage first, and would keep the memory that it needed under load.
            options=-XX:G1PeriodicGCInterval=60000
            # With one CPU or less than 2 GB, Java would choose the Serial collector, whose pauses reach the election timeout.
            use_collector G1
            # The compiler needs up to 20 MB for moments, which the C library would keep. -Xlog hides the warning of other C
            # libraries, which can't give memory back on demand.
            ! has_option TrimNativeHeapInterval ||
                options="$options -XX:TrimNativeHeapInterval=10000 -Xlog:trimnative=off"
            limit_inlining
            shorten_dns_cache
            ;;
        simulate)
            use_collector Serial
            limit_inlining
            ;;
        bulk)
            # Only code from the optimizing compiler uses the CPU's instructions for AES and SHA, which are up to 100 times as fast.
            # A call handles a whole block of data, so at the usual thresholds most of the data would pass before that compiler starts.
            options='-XX:CompileCommand=quiet -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.01'
            use_collector "${2:-Serial}"
            # This option would also give the arithmetic of the handshake to that compiler, which costs more than it saves.
            quick_handshake=
            ;;
        bench) ;;
        # A client lives for a second or does next to nothing: it should start quickly and stay small. So does the demo.
        *)
            options=-XX:TieredStopAtLevel=1
            use_collector "${2:-Serial}"
            ;;
    esac
    # Java would also warn of a library below the log that uses sun.misc.Unsafe.
    options="$options --sun-misc-unsafe-memory-access=allow $native_access"
}

# With less inlining, the optimizing compiler is done much sooner. Until then it takes the processors from the real work.
limit_inlining() {
    ! has_option FreqInlineSize || options="$options -XX:MaxInlineLevel=5 -XX:InlineSmallCode=500 -XX:FreqInlineSize=100"
}

# A node does this itself, but too late if JMX or an agent has already looked up a name.
shorten_dns_cache() {
    # The command line would override these two variables, and any file of options that they name.
    case " ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in
        *-Dsun.net.inetaddr.ttl=* | *[[:space:]\"\']@* | *-XX:VMOptionsFile=*) ;;
        *) options="$options -Dsun.net.inetaddr.ttl=1" ;;
    esac
}

# Adds a collector to options, unless the user has chosen one: Java does not start with two.
use_collector() {
    case " ${BALSA_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
        *-XX:+UseSerialGC* | *-XX:+UseParallelGC* | *-XX:[+-]UseG1GC* | *-XX:+UseZGC* | *-XX:+UseShenandoahGC* | *-XX:+UseEpsilonGC* | \
            *-XX:+AggressiveHeap*) ;;
        # A file of options may name one. This makes G1 the default without choosing it.
        *[[:space:]\"\']@* | *-XX:VMOptionsFile=* | *-XX:Flags=*)
            [ "$1" != G1 ] || ! has_option AlwaysActAsServerClassMachine || options="$options -XX:+AlwaysActAsServerClassMachine"
            ;;
        *) options="$options -XX:+Use$1GC" ;;
    esac
}

# A short command touches much new memory. Pages of 2 MB save it a tenth of its time, and cost 16 MB. Registrations and watches last, so
# they do without. Java would warn where the system has no such pages.
use_huge_pages() {
    pages=/sys/kernel/mm/transparent_hugepage
    { read -r enabled <$pages/enabled && read -r size <$pages/hpage_pmd_size; } 2>/dev/null || return 0
    case $enabled/$size in
        *'[never]'*) ;;
        */2097152) options="$options -XX:+UseTransparentHugePages" ;;
    esac
}

# Lets a node or a client command read its classes from an archive beside the jar, so that it starts in half of the time. Makes all
# archives if that one is missing or belongs to another jar. BALSA_CLASS_ARCHIVE says when: `background` is the default, `now` waits for
# it, and `off` neither makes nor uses one. Each command works without the archive too.
use_class_archive() {
    [ "${BALSA_CLASS_ARCHIVE:-}" != off ] || return 0
    # Java does not start with both an archive and the user's ahead-of-time cache.
    case "${BALSA_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in *-XX:AOT*) return 0 ;; esac
    # Java takes a colon in this path as the end of a first archive.
    case $1 in *:*) return 0 ;; esac
    client_archive=${1%.jar}-${full_version:-$version}.jsa
    node_archive=${1%.jar}-serve-${full_version:-$version}.jsa
    unlinked_archive=${1%.jar}-unlinked-${full_version:-$version}.jsa
    case $2/${3:-} in
        serve/*) archive=$node_archive ;;
        status/* | health/* | kv/* | txn/* | counter/* | lock/* | service/* | member/* | leader/*) archive=$client_archive ;;
        map/* | prepared/* | saga/* | partition/* | verify/* | cap/* | host/* | user/* | role/*) archive=$client_archive ;;
        # The other subcommands open a data directory, and may need the options in the manifest.
        backup/save | backup/create) archive=$client_archive ;;
        *) return 0 ;;
    esac
    allows_linked_classes || archive=$unlinked_archive
    if ! is_archive_of "$archive" "$1"; then
        if [ "${BALSA_CLASS_ARCHIVE:-}" = now ]; then
            make_class_archives "$1" </dev/null >/dev/null 2>&1 || true
        elif [ -w "${1%/*}" ]; then
            # It has no output, so a shell that reads the output of the command does not wait for it. The shell that starts it ends at
            # once. Otherwise it would be a child of the node, and a zombie until the node ends.
            (trap '' HUP INT && make_class_archives "$1" &) </dev/null >/dev/null 2>&1
        fi
    fi
    # Java checks the archive too, and does without if it does not fit.
    is_archive_of "$archive" "$1" || archive=
}

# Java ignores a whole archive of linked classes if an agent may change them, or if the modules differ, as they do with
# JMX and the Flight Recorder. A file of options may have any of these. A wrong guess only costs time.
allows_linked_classes() {
    case " ${BALSA_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
        *-javaagent:* | *-agentlib:* | *-agentpath:* | *-Xrun* | *-Dcom.sun.management* | *FlightRecord*) return 1 ;;
        *--add-* | *-module* | *--enable-native-access* | *-Xbootclasspath* | *-Djava.system.class.loader*) return 1 ;;
        *[[:space:]\"\']@* | *-XX:VMOptionsFile=* | *-XX:Flags=*) return 1 ;;
    esac
}

# An archive has the time of its jar. Java could not use one that only another user may read.
is_archive_of() {
    [ -r "$1" ] && ! [ "$1" -nt "$2" ] && ! [ "$1" -ot "$2" ]
}

# Makes the archives in a directory that is also the lock, and moves each to its place when it is whole. After a failure the directory
# stays, and the next attempt is an hour later.
make_class_archives() (
    # These are for the command itself. An agent in the options would take its port, and systemd would take this node for the real one.
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS NOTIFY_SOCKET
    work=$client_archive.making
    if ! mkdir "$work"; then
        [ -n "$(find "$work" -maxdepth 0 -mmin +60)" ] || return 0
        rm -rf "$work"
        mkdir "$work" || return 0
    fi
    java_options status G1
    # shellcheck disable=SC2086
    if nice "$java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$1" io.balsa.server.TrainingRun "$work" $options $quick_start &&
        make_class_archive "$1" "$work/client" "$client_archive" -XX:+AOTClassLinking &&
        make_class_archive "$1" "$work/node" "$node_archive" -XX:+AOTClassLinking &&
        # Both lists number their classes from 0.
        sed -e '/ source: /d' -e 's/ id: [0-9]*$//' "$work/client" "$work/node" >"$work/both" &&
        make_class_archive "$1" "$work/both" "$unlinked_archive" -XX:-AOTClassLinking; then
        rm -rf "$work"
    else
        rm -rf "$work"/*
    fi
)

# Makes one archive from a list of classes. The last argument says whether they are linked in advance.
make_class_archive() {
    # Only G1 can put objects into an archive. Other collectors can read its classes.
    # shellcheck disable=SC2086
    nice "$java" -XX:TieredStopAtLevel=1 -XX:+UseG1GC $native_access -Xshare:dump "$4" \
        "-XX:SharedClassListFile=$2" "-XX:SharedArchiveFile=$2.jsa" -cp "$1" &&
        touch -r "$1" "$2.jsa" &&
        is_archive_of "$2.jsa" "$1" &&
        mv -f "$2.jsa" "$3"
}
