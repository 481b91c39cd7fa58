"""Adds "Send with Sealpost" to the context menu of GNOME Files. Needs nautilus-python."""

from gi.repository import Gio, GLib, GObject, Nautilus

LABELS = {"en": "Send with Sealpost", "de": "Mit Sealpost senden"}


def label() -> str:
    """Returns the label in the first of the user's languages that has one."""
    known = (LABELS[name] for name in GLib.get_language_names() if name in LABELS)
    return next(known, LABELS["en"])


def send(_item: Nautilus.MenuItem, paths: list[str]) -> None:
    """Opens the preview. GLib reaps the process, so Files doesn't wait for it."""
    Gio.Subprocess.new(["sealpost-app", "--", *paths], Gio.SubprocessFlags.NONE)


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
