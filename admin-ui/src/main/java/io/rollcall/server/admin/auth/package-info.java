/**
 * Authenticates console users and API clients. Contains the sign-in and password pages, sign-in rate limiting,
 * sessions, and the filter that checks every request.
 */
@NullMarked
package io.rollcall.server.admin.auth;

import org.jspecify.annotations.NullMarked;
