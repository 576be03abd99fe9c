package io.rollcall.server.admin.page;

/** The content of an error page. */
public record ErrorReport(int status, String heading, String message) {}
