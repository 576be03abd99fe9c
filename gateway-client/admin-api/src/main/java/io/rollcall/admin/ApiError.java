package io.rollcall.admin;

/**
 * The body of every error response.
 *
 * @param error A stable reason, such as not_found or already_exists.
 */
public record ApiError(String error, String message) {}
