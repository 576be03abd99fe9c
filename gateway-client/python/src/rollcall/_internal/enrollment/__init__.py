"""Obtains credentials with a join token, stores them in a directory, and renews them."""
