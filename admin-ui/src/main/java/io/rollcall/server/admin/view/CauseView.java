package io.rollcall.server.admin.view;

/**
 * The likely cause of a node's missing heartbeats.
 *
 * @param code an error reason, such as {@code TOKEN_EXPIRED}
 * @param label the same reason as a phrase, such as "token expired"
 */
public record CauseView(String code, String label, String remedy) {}
