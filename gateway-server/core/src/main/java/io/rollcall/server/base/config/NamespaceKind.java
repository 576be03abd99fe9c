package io.rollcall.server.base.config;

/** Who issues a namespace's credentials. A namespace never changes its kind. */
public enum NamespaceKind {
    /** The gateway holds the CA, and nodes enroll. */
    MANAGED,
    /** The namespace has its own CA and token issuer. */
    EXTERNAL
}
