"""Shows a window from which the file or link named on the command line can be dragged."""

import sys
from pathlib import Path

import gi

gi.require_versions({"Gdk": "3.0", "Gtk": "3.0"})
from gi.repository import Gdk, Gtk  # noqa: E402

item = sys.argv[1]
uri = Path(item).as_uri() if item.startswith("/") else item
button = Gtk.Button(label="Drag")
button.drag_source_set(Gdk.ModifierType.BUTTON1_MASK, [], Gdk.DragAction.COPY)
button.drag_source_add_uri_targets()
button.connect("drag-data-get", lambda _widget, _context, data, *_: data.set_uris([uri]))
button.connect("drag-end", Gtk.main_quit)
window = Gtk.Window(title="Drag source", child=button)
window.set_default_size(100, 100)
window.move(0, 0)
window.show_all()
Gtk.main()
