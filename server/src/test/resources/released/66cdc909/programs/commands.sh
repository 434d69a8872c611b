#!/bin/sh
# The commands, aliases, flags and configuration keys that are new in this release. Prints "ok".
# Usage: commands.sh PORT BALSA...    PORT is free. BALSA is the command, with absolute paths: java -jar /opt/balsa/lib/balsa.jar
# "binary" is both a key and a file.
# shellcheck disable=SC2094
set -eu
port=$1
shift
work=$(mktemp -d)
node=
trap '[ -z "$node" ] || { kill "$node"; wait "$node"; }; rm -rf "$work"' EXIT
cd "$work"

expect() {
    [ "$1" = "$2" ] || { echo "Error: expected '$1', found '$2'" >&2; exit 1; }
}

contains() {
    case $2 in *"$1"*) ;; *) echo "Error: expected '$1' in '$2'" >&2; exit 1 ;; esac
}

# Starts a node, and points the commands at it.
start() {
    : >ready.json
    "$@" --output json >ready.json 2>node.log &
    node=$!
    until grep -q '"ready"' ready.json; do
        kill -0 "$node" 2>/dev/null || { node=; echo "Error: $(tail -n 1 node.log)" >&2; exit 1; }
        sleep 0.2
    done
    BALSA_CLUSTER=$(sed -n 's/.*"clientAddress":"\([^"]*\)".*/\1/p' ready.json)
    export BALSA_CLUSTER
}

stop() {
    kill "$node"
    wait "$node"
    node=
}

# A development node that keeps its data.
start "$@" serve --dev --client-port 0 --http-port 0 --data-directory dev
contains '"console":"http://127.0.0.1:' "$(cat ready.json)"
"$@" health --failure-tolerance 0 --wait 1m --endpoints "$BALSA_CLUSTER" >/dev/null

# Values byte for byte.
printf '\000\377\376\n' >binary
"$@" kv set binary - <binary >/dev/null
"$@" kv get --raw binary >copy
cmp binary copy

# The files of Consul and etcd, and properties.
echo '[{"key":"c/port","flags":0,"value":"ODA4MA=="}]' >consul.json
echo '{"header":{"revision":2},"kvs":[{"key":"ZS9wb3J0","create_revision":2,"mod_revision":2,"version":1,"value":"ODA4MQ=="}],"count":1}' >etcd.json
printf '\357\273\277# saved on Windows\r\n\r\ndb.pool-size=10\r\n' >shop.properties
contains '"dryRun":true' "$("$@" kv import consul.json --prefix dry/ --dry-run --output json)"
"$@" kv import --prefix in/ <consul.json >/dev/null
"$@" kv import etcd.json --prefix in/ >/dev/null
"$@" kv import shop.properties --prefix in/ >/dev/null
contains '"written":1,"kept":1' "$(printf 'db.pool-size: 99\nname tea\n' | "$@" kv import --properties --no-overwrite --prefix in/ --output json)"
expect '{"key":"in/c/port","value":"8080"}
{"key":"in/db.pool-size","value":"10"}
{"key":"in/e/port","value":"8081"}
{"key":"in/name","value":"tea"}' "$("$@" kv export in/)"

# Single quotes in the input of txn.
"$@" txn - >/dev/null <<'END'
then put quoted 'two words' put "json" "'kept'"
END
expect "'kept'" "$("$@" kv get json)"

# Aliases.
"$@" kv del binary >/dev/null
"$@" kv rm in/ --prefix >/dev/null
expect 'json
quoted' "$("$@" kv ls --keys-only)"
expect 1 "$("$@" counter increment visits)"
contains '"name":"orders"' "$("$@" lock exec orders -- "$@" lock ls --output json)"
"$@" service ls >/dev/null
"$@" saga ls >/dev/null
"$@" prepared ls >/dev/null
"$@" backup create dev.backup >/dev/null
"$@" backup verify dev.backup >/dev/null
stop
"$@" log verify --data-dir dev >/dev/null
start "$@" serve --dev --client-port 0 --http-port 0 --data-directory dev
expect 'two words' "$("$@" kv get quoted)"
stop

# A node with the new configuration keys, TLS, a map and users.
"$@" certs create n1=127.0.0.1 >/dev/null
cat >n1.yaml <<END
cluster: {id: commands}
node: {id: n1, data_directory: n1, client_port: 0}
nodes: [{id: n1, address: 127.0.0.1, port: $port}]
network: {max_connections: 100}
http: {endpoints: ["127.0.0.1:0"], tls: true}
tls: {certificate: certificates/n1.pem, key: certificates/n1-key.pem, authority: certificates/authority.pem}
cap: {maps: {flags: ap}}
END
start "$@" serve --config n1.yaml
"$@" health --wait 1m --tls-ca certificates/authority.pem --tls-cert certificates/client.pem --tls-key certificates/client-key.pem >/dev/null
export BALSA_TLS_CA=certificates/authority.pem BALSA_TLS_CERTIFICATE=certificates/client.pem BALSA_TLS_KEY=certificates/client-key.pem
contains '"n1"' "$("$@" member ls --output json)"
"$@" map set flags binary - <binary >/dev/null
"$@" map get --raw flags binary >copy
cmp binary copy
"$@" map del flags binary >/dev/null
"$@" map ls flags >/dev/null
"$@" role create operators --admin >/dev/null
"$@" user create client --certificate --role admin >/dev/null
contains operators "$("$@" role ls)"
contains client "$("$@" user ls)"
"$@" role rm operators >/dev/null
"$@" user delete client --yes >/dev/null
stop

# These need a failure or a long time to do their work. An unknown command or flag would exit with 2 in spite of --help.
for line in 'prepared rollback' 'prepared abort' 'member rm' 'member rejoin' 'map rm' 'role delete' 'user rm' 'simulate --vary' \
    'serve --unsafe-bootstrap-without n2'; do
    # shellcheck disable=SC2086
    "$@" $line --help >/dev/null
done
echo ok
