#!/bin/sh
# Saves a backup, links it as `latest`, and only then deletes the oldest ones, so that $COPIES are left.
# usage: save.sh DIRECTORY KEY_FILE. The backup is encrypted if KEY_FILE exists.
set -eu
if ! [ "$COPIES" -ge 1 ]; then
    echo "COPIES must be 1 or more, but is '$COPIES'" >&2
    exit 2
fi
cd "$1"
if [ -e "$2" ]; then set -- --key-file "$2"; else set --; fi

file=$(date -u +%Y%m%dT%H%M%SZ).backup
balsa backup save "$file" --timeout 1m "$@"
ln -sf "$file" latest
# The new backup stays even if the clock was set back.
printf '%s\n' [0-9]*T*Z.backup | grep -vxF "$file" | sort -r | tail -n "+$COPIES" | xargs rm -f
