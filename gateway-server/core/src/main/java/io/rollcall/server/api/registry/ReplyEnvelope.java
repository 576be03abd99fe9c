package io.rollcall.server.api.registry;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.NamespaceState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sets the fields that replies have in common. These fields identify the registry and the version of its state that the
 * reply describes.
 *
 * <ul>
 *   <li>Every reply and watch message has {@code revision}, {@code epoch}, {@code registry_id} and {@code branch}.
 *   <li>Legacy replies also have {@code registry_version}, which is the revision, capped at 2147483647.
 *   <li>Replies that involve the leader have {@code term}, which is the current term, or 0 if there is none.
 *   <li>Replies to reads and heartbeats have {@code state_age_ms}: the age of the gateway's state, or 0 if it is
 *       current (R2).
 * </ul>
 *
 * The generated protobuf builders have no common interface for these fields, so this class looks the fields up by name
 * in each message's descriptor. Thread-safe.
 *
 * @param registryId the id of the registry that all replies describe
 */
public record ReplyEnvelope(String registryId, Freshness freshness) {
    private static final Map<Descriptor, Fields> FIELDS = new ConcurrentHashMap<>();

    private record Fields(
            FieldDescriptor revision,
            FieldDescriptor epoch,
            FieldDescriptor registryId,
            FieldDescriptor branch,
            @Nullable FieldDescriptor registryVersion,
            @Nullable FieldDescriptor term,
            @Nullable FieldDescriptor stateAge) {

        static Fields of(Descriptor reply) {
            return new Fields(
                    required(reply, "revision"),
                    required(reply, "epoch"),
                    required(reply, "registry_id"),
                    required(reply, "branch"),
                    reply.findFieldByName("registry_version"),
                    reply.findFieldByName("term"),
                    reply.findFieldByName("state_age_ms"));
        }

        private static FieldDescriptor required(Descriptor reply, String name) {
            FieldDescriptor field = reply.findFieldByName(name);
            if (field == null) {
                throw new IllegalStateException(reply.getFullName() + " has no field " + name);
            }
            return field;
        }
    }

    /**
     * Sets the common fields of a reply from the given state.
     *
     * @throws IllegalStateException if the message type lacks a field that every reply must have
     */
    public <B extends Message.Builder> B stamp(B reply, NamespaceState state) {
        Fields fields = fields(reply);
        if (fields.registryVersion() != null) {
            reply.setField(fields.registryVersion(), (int) Math.min(Integer.MAX_VALUE, state.revision()));
        }
        if (fields.term() != null) {
            reply.setField(fields.term(), state.leader().term());
        }
        return stampRevision(reply, state.revision(), state.bootstrap().epoch(), state.branch());
    }

    /**
     * Sets the registry id, revision, epoch, branch and state age of a message. The revision may be older than the
     * namespace's current revision.
     */
    public <B extends Message.Builder> B stampRevision(B message, long revision, long epoch, long branch) {
        Fields fields = fields(message);
        message.setField(fields.revision(), revision)
                .setField(fields.epoch(), epoch)
                .setField(fields.registryId(), registryId)
                .setField(fields.branch(), branch);
        if (fields.stateAge() != null) {
            message.setField(fields.stateAge(), freshness.age().toMillis());
        }
        return message;
    }

    private static Fields fields(Message.Builder message) {
        return FIELDS.computeIfAbsent(message.getDescriptorForType(), Fields::of);
    }
}
