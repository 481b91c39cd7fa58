# shellcheck shell=bash
# Steps for the checks of packaged programs. A member is the name of a function that runs `sealpost`
# on one profile, whose app or daemon is running. Files are written to the current folder.
#
# This file must also run in Git Bash, and in Bash 3.2, which macOS ships.

export SEALPOST_DISCOVERY=off SEALPOST_RELAY_HOST=127.0.0.1
unset SEALPOST_PROFILE SEALPOST_DATA_DIR

say() { printf '%s: %s\n' "${0##*/}" "$*"; }
fail() { say "$*" >&2; exit 1; }

# Ends the programs that this script has started in the background.
stop_jobs() {
    local job
    for job in $(jobs -p); do kill "$job" 2>/dev/null || true; done
    wait
}

# Repeats a command until it succeeds, and fails after two minutes.
wait_for() { # description, command
    local description=$1 deadline=$((SECONDS + 120))
    shift
    until "$@"; do
        [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting for $description"
        sleep 0.5
    done
}

# Whether a program serves the local API. Unlike a command, this can't open the profile itself.
is_served() { # profile's folder
    [ -e "$1/api.sock" ] || [ -e "$1/api.pipe" ]
}

prints() { # pattern, command
    "${@:2}" | grep -- "$1" >/dev/null
}

pair() { # inviting member, joining member
    "$1" pair --accept --no-qr >invitation &
    local inviting=$!
    wait_for "an invitation" grep -qs '^trueseal:' invitation
    "$2" join --yes "$(grep -m 1 '^trueseal:' invitation)"
    wait "$inviting"
}

wait_for_text() { # member, text
    wait_for "'$2' to reach $1" prints "$2" "$1" messages
}

pass_text() { # sender, recipient, text
    "$1" send "$3" --wait 60
    wait_for_text "$2" "$3"
}

pass_file() { # sender, recipient
    local name=from-$1.bin
    head -c 3000000 /dev/urandom >"$name"
    "$1" send --file "$name" --wait 120
    wait_for_text "$2" "$name"
    "$2" save --to received --wait 120
    cmp "$name" "received/$name" || fail "the file from $1 arrived changed"
}
