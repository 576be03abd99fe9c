package io.rollcall.server.admin;

import io.rollcall.server.admin.ConsoleActions.Actor;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Lists the namespaces that a test adds to {@link #unserved}, and records the deletions. */
public final class FakeDeletion implements ConsoleDeletion {
    public final List<UnservedNamespace> unserved = new CopyOnWriteArrayList<>();
    public final List<String> deleted = new CopyOnWriteArrayList<>();
    public volatile boolean completesInTime = true;

    @Override
    public List<UnservedNamespace> unserved() {
        return List.copyOf(unserved);
    }

    @Override
    public boolean delete(Actor actor, String namespace) {
        deleted.add(namespace);
        return completesInTime;
    }
}
