"""Shows a window that writes the image pasted with Ctrl+V to the file named on the command line."""

import sys

import gi

gi.require_versions({"Gdk": "3.0", "Gtk": "3.0"})
from gi.repository import Gdk, Gtk  # noqa: E402


def paste(view):
    image = view.get_clipboard(Gdk.SELECTION_CLIPBOARD).wait_for_image()
    image.savev(sys.argv[1], "png", [], [])
    Gtk.main_quit()


editor = Gtk.TextView()
editor.connect("paste-clipboard", paste)
window = Gtk.Window(title="Editor", child=editor)
window.set_default_size(300, 200)
window.show_all()
Gtk.main()
