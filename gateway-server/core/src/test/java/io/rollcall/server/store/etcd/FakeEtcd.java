package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.rollcall.etcd.Compare;
import io.rollcall.etcd.Event;
import io.rollcall.etcd.KeyValue;
import io.rollcall.etcd.PutRequest;
import io.rollcall.etcd.RangeRequest;
import io.rollcall.etcd.RangeResponse;
import io.rollcall.etcd.RequestOp;
import io.rollcall.etcd.ResponseHeader;
import io.rollcall.etcd.ResponseOp;
import io.rollcall.etcd.TxnRequest;
import io.rollcall.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An in-memory model of etcd's replicated state: keys, their history and leases. The test supplies the time. Not
 * thread-safe.
 */
public final class FakeEtcd {
    private final NavigableMap<ByteString, KeyValue> keys =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    private final List<Event> history = new ArrayList<>();
    private final Map<Long, Lease> leases = new HashMap<>();
    private final Consumer<KeyValue> onPut;
    private long revision = 1;
    private long compactedTo;
    private long nextLease = 100;

    private record Lease(long ttl, long expiresAt) {}

    /** @param onPut called synchronously for each value that is put */
    public FakeEtcd(Consumer<KeyValue> onPut) {
        this.onPut = onPut;
    }

    /** Returns the exception that the client throws for a full etcd's error. */
    public static EtcdException noSpace() {
        return EtcdException.of(Status.RESOURCE_EXHAUSTED
                .withDescription("etcdserver: mvcc: database space exceeded")
                .asRuntimeException());
    }

    public long revision() {
        return revision;
    }

    public long compactedTo() {
        return compactedTo;
    }

    public void compactTo(long to) {
        compactedTo = Math.max(compactedTo, to);
    }

    /** Returns the events, from the given revision onward, for all keys that have the given prefix. */
    public List<Event> since(ByteString prefix, long from) {
        int first = history.size();
        while (first > 0 && history.get(first - 1).getKv().getModRevision() >= from) {
            first--;
        }
        return history.subList(first, history.size()).stream()
                .filter(event -> event.getKv().getKey().startsWith(prefix))
                .toList();
    }

    public RangeResponse range(RangeRequest request) {
        RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(header());
        if (request.getRangeEnd().isEmpty()) {
            KeyValue value = keys.get(request.getKey());
            if (value != null) {
                response.addKvs(value);
            }
        } else {
            boolean isToTheEnd = request.getRangeEnd().equals(ByteString.copyFrom(new byte[1]));
            response.addAllKvs(
                    (isToTheEnd ? keys.tailMap(request.getKey()) : keys.subMap(request.getKey(), request.getRangeEnd()))
                            .values());
        }
        return response.setCount(response.getKvsCount()).build();
    }

    private ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }

    public TxnResponse txn(TxnRequest request) {
        boolean holds = request.getCompareList().stream().allMatch(this::holds);
        List<RequestOp> operations = holds ? request.getSuccessList() : request.getFailureList();
        boolean writes = operations.stream().anyMatch(operation -> !operation.hasRequestRange());
        if (writes) {
            revision++;
        }
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(holds);
        for (RequestOp operation : operations) {
            ResponseOp.Builder result = ResponseOp.newBuilder();
            if (operation.hasRequestRange()) {
                result.setResponseRange(range(operation.getRequestRange()));
            } else if (operation.hasRequestPut()) {
                put(operation.getRequestPut());
            } else {
                range(RangeRequest.newBuilder()
                                .setKey(operation.getRequestDeleteRange().getKey())
                                .setRangeEnd(operation.getRequestDeleteRange().getRangeEnd())
                                .build())
                        .getKvsList()
                        .forEach(value -> delete(value.getKey()));
            }
            response.addResponses(result);
        }
        response.setHeader(header());
        // etcd refuses a put for a lease that no longer exists. Here, such a key is deleted again immediately.
        operations.stream()
                .map(operation -> operation.getRequestPut().getLease())
                .filter(lease -> lease != 0 && !leases.containsKey(lease))
                .forEach(this::deleteKeysOf);
        return response.build();
    }

    private boolean holds(Compare compare) {
        KeyValue value = keys.get(compare.getKey());
        long modRevision = value == null ? 0 : value.getModRevision();
        return switch (compare.getResult()) {
            case EQUAL -> modRevision == compare.getModRevision();
            case LESS -> modRevision < compare.getModRevision();
            default -> modRevision > compare.getModRevision();
        };
    }

    private void put(PutRequest put) {
        KeyValue value = KeyValue.newBuilder()
                .setKey(put.getKey())
                .setValue(put.getValue())
                .setLease(put.getLease())
                .setModRevision(revision)
                .setVersion(keys.getOrDefault(put.getKey(), KeyValue.getDefaultInstance())
                                .getVersion()
                        + 1)
                .build();
        keys.put(put.getKey(), value);
        history.add(Event.newBuilder().setKv(value).build());
        onPut.accept(value);
    }

    private void delete(ByteString key) {
        if (keys.remove(key) != null) {
            history.add(Event.newBuilder()
                    .setType(Event.EventType.DELETE)
                    .setKv(KeyValue.newBuilder().setKey(key).setModRevision(revision))
                    .build());
        }
    }

    public long grant(long ttl, long now) {
        leases.put(++nextLease, new Lease(ttl, now + ttl));
        return nextLease;
    }

    public boolean keepAlive(long id, long now) {
        return leases.computeIfPresent(id, (_, lease) -> new Lease(lease.ttl(), now + lease.ttl())) != null;
    }

    public void revoke(long id) {
        if (leases.remove(id) != null) {
            deleteKeysOf(id);
        }
    }

    private void deleteKeysOf(long id) {
        List<ByteString> attached = keys.values().stream()
                .filter(value -> value.getLease() == id)
                .map(KeyValue::getKey)
                .toList();
        if (!attached.isEmpty()) {
            revision++;
            attached.forEach(this::delete);
        }
    }

    /** Revokes the expired leases. Optionally also revokes a lease that has not expired, to simulate an etcd bug. */
    public void expire(long now, boolean expireOneEarly) {
        List<Long> expired = new ArrayList<>();
        for (Iterator<Map.Entry<Long, Lease>> all = leases.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Long, Lease> lease = all.next();
            if (lease.getValue().expiresAt() <= now || (expireOneEarly && expired.isEmpty())) {
                expired.add(lease.getKey());
            }
        }
        expired.forEach(this::revoke);
    }
}
