package io.rollcall.server.admin.web;

/**
 * The content of an error page.
 *
 * @param formPage the page that has a new copy of a refused form, or empty
 */
public record ErrorReport(int status, String heading, String message, String formPage) {}
