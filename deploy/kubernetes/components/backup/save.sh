#!/bin/sh
# Saves a backup, links it as `latest`, and only then deletes the oldest ones of its generation, so that $COPIES are left.
# usage: save.sh DIRECTORY KEY_FILE. The backup is encrypted if KEY_FILE exists. If not, an encrypted cluster needs PLAINTEXT=true.
set -eu
if ! [ "$COPIES" -ge 1 ]; then
    echo "COPIES must be 1 or more, but is '$COPIES'" >&2
    exit 2
fi
cd "$1"
plaintext=
if [ -e "$2" ]; then
    set -- --key-file "$2"
elif [ "${PLAINTEXT:-}" = true ]; then
    plaintext=--plaintext
    set --
elif [ -d "${2%/*}" ] && [ -n "$(ls "${2%/*}")" ]; then
    echo "the Secret of the backups has no entry '${2##*/}'; rename its entry, or set PLAINTEXT=true" >&2
    exit 2
else
    set --
fi

# Prints nothing for a backup that can't be read.
generation() {
    balsa backup inspect "$@" | sed -n 's/^generation  *//p'
}

file=$(date -u +%Y%m%dT%H%M%SZ).backup
balsa backup save "$file" --timeout 1m ${plaintext:+"$plaintext"} "$@"
ln -sf "$file" latest

# A cluster that has lost its data begins a new generation, whose backups must not replace those that still have the data.
current=$(generation "$file" "$@")
# The new backup stays even if the clock was set back.
printf '%s\n' [0-9]*T*Z.backup | grep -vxF "$file" | sort -r | tail -n "+$COPIES" | while read -r old; do
    if [ -n "$current" ] && [ "$(generation "$old" "$@" </dev/null)" = "$current" ]; then
        rm -f "$old"
    else
        echo "Kept $old: it is from before a restore or a loss of data, or can't be read. Delete it once you don't need it."
    fi
done
