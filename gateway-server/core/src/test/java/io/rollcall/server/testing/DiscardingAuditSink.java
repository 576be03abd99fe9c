package io.rollcall.server.testing;

import io.rollcall.server.registry.AuditSink;
import io.rollcall.server.registry.CommandOutcome;
import java.util.List;

/** An audit sink for tests that do not inspect the audit log. */
public class DiscardingAuditSink implements AuditSink {
    @Override
    public void recordIntent(List<CommandOutcome> outcomes) {}

    @Override
    public void retract() {}

    @Override
    public void recordRefusal(CommandOutcome outcome) {}

    @Override
    public void probe() {}
}
