"""Adds "Send with Sealpost" to the context menu of GNOME Files. Needs nautilus-python."""

import gi
from gi.repository import Gio, GLib, GObject, Nautilus

PROGRAM = "sealpost-app"
LABELS = {"en": "Send with Sealpost", "de": "Mit Sealpost senden"}


def label() -> str:
    """Returns the label in the first of the user's languages that has one."""
    known = (LABELS[name] for name in GLib.get_language_names() if name in LABELS)
    return next(known, LABELS["en"])


def activation_token() -> str | None:
    """Returns a token with which the app's window may take the focus from Files."""
    try:
        # Before version 43, Files uses GTK 3. Either typelib may be missing.
        gi.require_version("Gdk", "3.0" if Nautilus._version == "3.0" else "4.0")
    except ValueError:
        return None
    from gi.repository import Gdk

    flags = Gio.AppInfoCreateFlags.SUPPORTS_STARTUP_NOTIFICATION
    app = Gio.AppInfo.create_from_commandline(GLib.shell_quote(PROGRAM), "Sealpost", flags)
    context = Gdk.Display.get_default().get_app_launch_context()
    token: str | None = context.get_startup_notify_id(app, [])
    return token


def send(_item: Nautilus.MenuItem, paths: list[str]) -> None:
    """Opens the preview. GLib reaps the process, so Files doesn't wait for it."""
    launcher = Gio.SubprocessLauncher.new(Gio.SubprocessFlags.NONE)
    if token := activation_token():
        for name in ("XDG_ACTIVATION_TOKEN", "DESKTOP_STARTUP_ID"):
            launcher.setenv(name, token, True)
    launcher.spawnv([PROGRAM, "--", *paths])


# PyGObject ships no type information, so mypy sees both base classes as Any.
class SealpostSend(GObject.GObject, Nautilus.MenuProvider):  # type: ignore[misc]
    """Offers the entry when everything that is selected has a local path."""

    def get_file_items(self, *arguments: list[Nautilus.FileInfo]) -> list[Nautilus.MenuItem]:
        """The selection is the last argument; before version 43, Files passes its window first."""
        paths = [file.get_location().get_path() for file in arguments[-1]]
        if not paths or None in paths:
            return []
        item = Nautilus.MenuItem(name="SealpostSend::send", label=label())
        item.connect("activate", send, paths)
        return [item]
