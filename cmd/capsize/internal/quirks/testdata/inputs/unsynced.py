"""Broken: it never syncs, so a power loss loses writes."""
import web

journal = web.Journal(sync=False)
web.Server(journal.add, journal.read).serve_forever()
