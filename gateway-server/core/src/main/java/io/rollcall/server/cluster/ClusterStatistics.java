package io.rollcall.server.cluster;

import io.rollcall.server.cluster.ownership.SlotClaimer;
import io.rollcall.server.cluster.ownership.Takeovers;
import io.rollcall.server.store.etcd.EtcdClient;
import java.util.function.Function;

/** The sources of the metrics about this gateway's role in a gateway cluster. Thread-safe. */
public record ClusterStatistics(SlotClaimer slots, Takeovers takeovers, EtcdClient etcd) {

    /** See {@link EtcdClient#timeRequests}. */
    public void timeEtcdRequests(Function<String, Runnable> timer) {
        etcd.timeRequests(timer);
    }
}
