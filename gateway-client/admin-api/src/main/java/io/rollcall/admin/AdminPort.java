package io.rollcall.admin;

/**
 * The {@code @JsonView} of the fields that the node port does not reveal. A command that builds its output from the
 * node port's replies leaves them null, and does not print them.
 */
public interface AdminPort {}
