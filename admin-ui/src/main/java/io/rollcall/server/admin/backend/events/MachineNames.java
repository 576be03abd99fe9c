package io.rollcall.server.admin.backend.events;

import com.google.common.primitives.Ints;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the names of machines to the sentences of events and advice, as in "node 3 (web-1) failed". The registry and the
 * alarms, from which those sentences come, know only ids. Reads only memory. Thread-safe.
 *
 * @param identities finds an identity by the name of its namespace and its own name
 */
public record MachineNames(BiFunction<String, IdentityName, Optional<EnrolledIdentity>> identities) {
    /**
     * Matches the mentions of nodes to which machine names are added: "node 3", "nodes 1, 2 and 3" and "node/3 of". It
     * does not match a range of IDs, or an ID that is the argument of a command.
     *
     * <p>The pattern also matches any text in double quotes, so that {@code addTo} can skip it. Such text was written
     * by a node, and must be shown unchanged (H2).
     */
    private static final Pattern NODES =
            Pattern.compile("\"[^\"]*+\"|\\b[Nn]ode( \\d++(?!-)|s (\\d++, ){0,9}\\d++ and \\d++|/\\d++(?= of ))");

    private static final Pattern ID = Pattern.compile("\\d+");

    public Issue addTo(Issue issue, String namespace) {
        return issue.withText(text -> addTo(text, namespace, Instant.MAX));
    }

    /**
     * Adds machine names to a text about an event at {@code time}. A machine that enrolled later is not named, because
     * its ID belonged to another machine when the event happened.
     */
    String addTo(String text, String namespace, Instant time) {
        if (!text.contains("ode")) {
            return text; // Much faster than the pattern, which a list of events applies thousands of times.
        }
        return NODES.matcher(text)
                .replaceAll(match -> match.group().startsWith("\"")
                        ? Matcher.quoteReplacement(match.group())
                        : ID.matcher(match.group()).replaceAll(id -> id.group() + suffix(id.group(), namespace, time)));
    }

    /**
     * Returns the name of the machine that is enrolled with a node ID. Returns empty if that machine enrolled after the
     * given time, because the ID did not belong to it then.
     */
    public Optional<String> of(String namespace, int id, Instant time) {
        return identities
                .apply(namespace, IdentityName.node(id))
                .filter(identity -> identity.enrolledAt().isBefore(time))
                .map(EnrolledIdentity::machineName);
    }

    private String suffix(String digits, String namespace, Instant time) {
        return Optional.ofNullable(Ints.tryParse(digits))
                .flatMap(id -> of(namespace, id, time))
                .map(name -> " (" + name + ")")
                .orElse("");
    }
}
