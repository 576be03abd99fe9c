package io.rollcall.server.admin.view;

/** The severity of an issue, most severe first. */
public enum Severity {
    PROBLEM,
    WARNING
}
