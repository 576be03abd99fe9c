"""Keeps a node registered, and sends a member's reports."""
