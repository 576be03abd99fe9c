package io.rollcall.server.cluster;

import io.rollcall.server.cluster.ownership.SlotClaimer;
import io.rollcall.server.cluster.ownership.Takeovers;
import io.rollcall.server.store.etcd.EtcdClient;
import java.util.function.Function;

/** The figures about this gateway's part in a gateway cluster that are exported as metrics. Thread-safe. */
public record ClusterStatistics(SlotClaimer slots, Takeovers takeovers, EtcdClient etcd) {

    /** See {@link EtcdClient#timeRequests}. */
    public void timeEtcdRequests(Function<String, Runnable> timer) {
        etcd.timeRequests(timer);
    }
}
