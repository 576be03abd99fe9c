package io.rollcall.admin;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * The body of a request. Its nullable components, its flags and its lists may be omitted. An omitted flag is false, and
 * an omitted list is empty. The gateway refuses any other field.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public interface Request {
    /** The body of a request that has no fields. */
    record Empty() implements Request {}

    /** @param reason The reason for the audit log. */
    record Reason(@Schema(min = 1, max = 200) String reason) implements Request {}
}
