package io.rollcall.server.admin.web;

import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;

/** Refuses a form that can never succeed. A reload would only send it again, so the error page links to a new one. */
public final class OutdatedFormResponse extends HttpResponseException {
    public OutdatedFormResponse(HttpStatus status, String message) {
        super(status.getCode(), message);
    }
}
