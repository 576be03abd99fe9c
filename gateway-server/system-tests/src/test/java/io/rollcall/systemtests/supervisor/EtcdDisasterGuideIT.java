package io.rollcall.systemtests.supervisor;

class EtcdDisasterGuideIT extends ForcedRecoveryScenarios {
    @Override
    StockServer server() {
        return StockServer.ETCD;
    }
}
