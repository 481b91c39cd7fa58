# shellcheck shell=bash
# Sets up Wine for the scripts that run Windows programs.

wine=/usr/lib/wine/wine64
wineserver=/usr/lib/wine/wineserver64

# No offer to download Mono or Gecko, and no menu entries in the user's home folder.
export WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe=' LC_ALL=C.UTF-8
# The last two would replace the certificate store of Windows.
unset WAYLAND_DISPLAY SSL_CERT_FILE SSL_CERT_DIR

# A new prefix for each run, so that no run sees the credentials or files of an earlier one.
start_wine() {
    WINEPREFIX=$(mktemp -d)
    export WINEPREFIX
    trap stop_wine EXIT
    # Debian's first call picks a random folder for the server, and two first calls would disagree.
    "$wineserver" --wait
    # The server spins on a ready socket until its reader has run. As a daemon it would get a
    # scheduling group of its own, and starve that reader on a busy machine.
    "$wineserver" --foreground --persistent 2>/dev/null &
    until "$wineserver" --kill=0; do kill -0 $!; sleep 0.1; done
    # Wine's services inherit these streams and would keep a pipe open.
    "$wine" wineboot --init >/dev/null 2>&1
    # The share \\localhost\C$, which Windows has too.
    mkdir -p "$WINEPREFIX/dosdevices/unc/localhost"
    ln -s "$WINEPREFIX/drive_c" "$WINEPREFIX/dosdevices/unc/localhost/c\$"
    # Rust's standard library imports ProcessPrng, which Wine 8 lacks.
    local dll=$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll
    [ -e "$dll" ] || x86_64-w64-mingw32-gcc -shared -o "$dll" -x c - -ladvapi32 <<'C'
#include <windows.h>
#include <ntsecapi.h>
__declspec(dllexport) BOOL WINAPI ProcessPrng(PBYTE data, SIZE_T size) { return RtlGenRandom(data, size); }
C
}

stop_wine() {
    # `--kill` ends only the processes of this prefix.
    "$wineserver" --kill
    "$wineserver" --wait
    rm -rf "$WINEPREFIX"
}

# Replaces this process by a script that has SEALPOST_WINE_ISOLATED set. The Wine server owns every
# socket, so all tests share one private loopback.
restart_isolated() { # script, arguments
    # Debian's Wine has no preloader, so a randomly placed heap can take an address that Windows
    # programs need, and the process fails to start.
    SEALPOST_WINE_ISOLATED=1 exec setarch --addr-no-randomize scripts/isolate "$@"
}
