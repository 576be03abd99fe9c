package io.rollcall.server.registry.advice;

/** The severity of an issue, most severe first. */
public enum Severity {
    PROBLEM,
    WARNING
}
