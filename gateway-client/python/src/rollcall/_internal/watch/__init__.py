"""Maintains a view of a namespace from a stream of changes."""
