package io.rollcall.systemtests.console;

import io.rollcall.adminui.FakeConsoleStore;
import io.rollcall.server.store.ConsoleStoreContract;
import org.junit.jupiter.api.Test;

/**
 * Tests that the in-memory store of the console's tests behaves like the real stores. Only this module has access to
 * both that store and the contract.
 */
class FakeConsoleStoreIT {
    @Test
    void writes_areConditional() throws Exception {
        FakeConsoleStore store = new FakeConsoleStore();
        ConsoleStoreContract.verify(store, store);
    }
}
