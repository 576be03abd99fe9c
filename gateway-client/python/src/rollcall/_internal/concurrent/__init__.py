"""Backoff, waiting and background threads."""
