package io.rollcall.systemtests.supervisor;

class MongoDisasterGuideIT extends ForcedRecoveryScenarios {
    @Override
    StockServer server() {
        return StockServer.MONGODB;
    }
}
