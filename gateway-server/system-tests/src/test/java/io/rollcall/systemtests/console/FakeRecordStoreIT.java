package io.rollcall.systemtests.console;

import io.rollcall.server.admin.FakeRecordStore;
import io.rollcall.server.store.RecordStoreContract;
import org.junit.jupiter.api.Test;

/**
 * Tests that the in-memory store of the console's tests behaves like the real stores. Only this module has access to
 * both that store and the contract.
 */
class FakeRecordStoreIT {
    @Test
    void writes_areConditional() throws Exception {
        FakeRecordStore store = new FakeRecordStore();
        RecordStoreContract.verify(store, store);
    }
}
