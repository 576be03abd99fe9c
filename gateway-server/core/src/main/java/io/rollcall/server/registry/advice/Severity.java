package io.rollcall.server.registry.advice;

import com.fasterxml.jackson.annotation.JsonProperty;

/** The severity of an issue, most severe first. */
public enum Severity {
    @JsonProperty("problem")
    PROBLEM,
    @JsonProperty("warning")
    WARNING
}
