package io.rollcall.server.registry;

import io.rollcall.server.base.error.RefusedException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Wraps a command from a node that has exceeded its write rate limit. The command still succeeds if it changes nothing
 * or makes only a minor change, such as starting a new session with the same node details. Any other command is
 * refused. The audit log counts minor changes in a summary instead of logging each one.
 *
 * @param isMinor a predicate that receives the command's reply and returns whether the change is minor
 */
public record RateLimitedCommand<R>(Command<R> command, RefusedException refusal, Predicate<R> isMinor)
        implements Command<R> {

    /**
     * Wraps the command if the node has exceeded its write rate, and otherwise returns the command unchanged.
     *
     * @param refusal the error to refuse the command with, or empty if the node has not exceeded its rate limit
     */
    public static <R> Command<R> wrapIfLimited(
            Optional<RefusedException> refusal, Command<R> command, Predicate<R> isMinor) {
        return refusal.<Command<R>>map(exception -> new RateLimitedCommand<>(command, exception, isMinor))
                .orElse(command);
    }

    @Override
    public R decide(Draft draft) {
        R reply = command.decide(draft);
        if (!draft.entries().isEmpty() && !isMinor.test(reply)) {
            throw refusal;
        }
        return reply;
    }

    @Override
    public Map<String, Object> parametersIn(NamespaceState before) {
        return command.parametersIn(before);
    }

    @Override
    public boolean isAlreadyAppliedTo(NamespaceState state) {
        return command.isAlreadyAppliedTo(state);
    }

    @Override
    public int estimatedBytes() {
        return command.estimatedBytes();
    }

    @Override
    public ChangeCause cause() {
        return command.cause();
    }

    @Override
    public ChangeCause causeIn(NamespaceState before) {
        return command.causeIn(before);
    }

    @Override
    public Map<String, Object> parameters() {
        return command.parameters();
    }

    @Override
    public Optional<String> rejection(R reply) {
        return command.rejection(reply);
    }

    @Override
    public boolean isAggregated(R reply) {
        return isMinor.test(reply);
    }
}
