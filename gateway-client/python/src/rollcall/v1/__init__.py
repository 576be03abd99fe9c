"""The message classes of gateway.proto, which tools/generate.py generates. This package is not API."""
