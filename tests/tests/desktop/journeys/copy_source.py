"""Copies the file named on the command line as a file manager does: as a URI and as text."""

import sys
from pathlib import Path

import gi

gi.require_versions({"Gdk": "3.0", "Gtk": "3.0"})
from gi.repository import Gdk, Gtk  # noqa: E402


def provide(_widget, data, *_):
    if not data.set_uris([Path(sys.argv[1]).as_uri()]):
        data.set_text(sys.argv[1], -1)


window = Gtk.Window(title="Copy source")
window.realize()
for name in ["text/uri-list", "text/plain;charset=utf-8", "UTF8_STRING"]:
    Gtk.selection_add_target(window, Gdk.SELECTION_CLIPBOARD, Gdk.Atom.intern(name, False), 0)
window.connect("selection-get", provide)
Gtk.selection_owner_set(window, Gdk.SELECTION_CLIPBOARD, Gdk.CURRENT_TIME)
Gtk.main()
