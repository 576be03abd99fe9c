package io.rollcall.server.admin.web;

/** The content of an error page. */
public record ErrorReport(int status, String heading, String message) {}
