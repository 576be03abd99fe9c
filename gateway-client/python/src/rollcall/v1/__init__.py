"""The message classes of gateway.proto, which are generated when the package is built."""
