package io.rollcall.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.rollcall.peer.HeartbeatBatch;
import io.rollcall.server.testing.StoredFixtures;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Pins the protocol between gateways, because two consecutive versions must work together during an upgrade. */
class PeerWireTest {
    private final List<String> lines = new ArrayList<>();

    @Test
    void theProtocol_matchesTheFixture() {
        FileDescriptor file = HeartbeatBatch.getDescriptor().getFile();
        file.getServices().forEach(service -> service.getMethods().forEach(this::describe));
        file.getMessageTypes().forEach(this::describe);
        file.getEnumTypes().forEach(this::describe);

        assertThat(lines).hasSameElementsAs(StoredFixtures.lines(".", "peer.txt"));
    }

    private void describe(MethodDescriptor method) {
        lines.add(method.getFullName()
                + (method.isClientStreaming() ? " stream " : " ")
                + method.getInputType().getName()
                + (method.isServerStreaming() ? " stream " : " ")
                + method.getOutputType().getName());
    }

    private void describe(Descriptor message) {
        for (FieldDescriptor field : message.getFields()) {
            String typeName = field.toProto().getTypeName();
            lines.add(message.getName() + " " + field.getNumber() + " " + field.getName()
                    + (field.isRepeated() ? " repeated " : " ")
                    + (typeName.isEmpty() ? field.getType().name() : typeName));
        }
        message.getNestedTypes().forEach(this::describe);
        message.getEnumTypes().forEach(this::describe);
    }

    private void describe(EnumDescriptor type) {
        type.getValues().forEach(value -> lines.add(type.getName() + " " + value.getNumber() + " " + value.getName()));
    }
}
