package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleAudit.RefusalReason;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Records audit events as lines of text. After {@code setFailing(true)}, {@link #recordAction} throws and records
 * nothing.
 */
final class RecordingAudit implements ConsoleAudit {
    private final List<String> entries = new CopyOnWriteArrayList<>();
    private volatile boolean failing;
    private volatile Runnable onAction = () -> {};

    /** Runs {@code race} while each action is being recorded, which is before the action is executed. */
    void onAction(Runnable race) {
        onAction = race;
    }

    void setFailing(boolean enabled) {
        failing = enabled;
    }

    List<String> entries() {
        return entries;
    }

    @Override
    public void signedIn(String user, String address) {
        entries.add("signed in: " + user + " from " + address);
    }

    @Override
    public void signedInWithOidc(String user, String displayName, String address) {
        signedIn(user + " (" + displayName + ")", address);
    }

    @Override
    public void signedOut(String user, String address) {
        entries.add("signed out: " + user + " from " + address);
    }

    @Override
    public void signInRefused(String user, String address, RefusalReason reason) {
        entries.add("sign-in refused: " + user + " from " + address + ": " + reason);
    }

    @Override
    public void recordAction(String user, String address, UserAction action) throws IOException {
        if (failing) {
            throw new IOException("disk full");
        }
        onAction.run();
        String details = action.details().isEmpty() ? "" : " " + action.details();
        entries.add("action: " + user + " from " + address + ": " + action.name() + details);
    }

    @Override
    public void actionRefused(String user, String address, UserAction action, RefusalReason reason) {
        entries.add("action refused: " + user + " from " + address + ": " + action.name() + ": " + reason);
    }
}
