package io.rollcall.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class MemberStorageTest {
    private static final String GROUP = Peers.groupId("alpha", 3).getUuid().toString();

    private final Random random = new Random(1);

    @TempDir
    private Path dir;

    @Test
    void theGroupId_neverChanges_becauseItNamesExistingDirectories() {
        assertThat(GROUP).isEqualTo("51408052-7ecc-3fe5-a4f8-ed42a4b11723");
    }

    @Test
    void theStoredFormatOfThePeers_isRead() throws IOException {
        create("ready");
        Files.writeString(dir.resolve("rollcall-peers"), "self=n1-5f0c81d2\nn2-0a1b2c3d=10.0.0.2\\:5000\n");

        MemberStorage storage = open("alpha", 1);

        assertThat(storage.self()).hasToString("n1-5f0c81d2");
        assertThat(storage.addresses()).containsExactly(entry(RaftPeerId.valueOf("n2-0a1b2c3d"), "10.0.0.2:5000"));
    }

    @ParameterizedTest
    @MethodSource("recordedStorages")
    void d4_theStorageThatAReleaseHasWritten_isRead(Path recorded) throws IOException {
        MemberStorage storage = new MemberStorage(recorded, "java", 1, random);

        assertThat(recorded.resolve("rollcall-peers")).content().contains("self=" + storage.self());
        assertThat(storage.addresses().values()).containsExactly("127.0.0.1:29872");
        assertThat(storage.epochFile().hasBeenReady()).isTrue();
    }

    static Stream<Path> recordedStorages() throws IOException {
        return Files.list(Path.of("../../../gateway-server/system-tests/src/test/resources/released"))
                .filter(Files::isDirectory)
                .map(release -> release.resolve("recorded/ratis-storage"));
    }

    @Test
    void aMember_keepsItsPeerId_untilItDiscardsItsGroup() throws IOException {
        RaftPeerId first = create("joining").self();
        assertThat(open("alpha", 1).self()).isEqualTo(first);

        open("alpha", 1).discard();

        assertThat(dir.resolve(GROUP)).doesNotExist();
        assertThat(open("alpha", 1).self()).isNotEqualTo(first);
    }

    @Test
    void theStorageOfAMemberThatHasBeenReady_isNeverDiscarded() throws IOException {
        MemberStorage storage = create("ready");

        assertThatThrownBy(storage::discard).hasMessageContaining("is never deleted");
        assertThat(dir.resolve(GROUP)).isNotEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "rollcall-epoch, holds a Ratis group that its file rollcall-epoch does not record",
        "rollcall-peers, has no file rollcall-peers",
        "GROUP, the group of namespace alpha"
    })
    void aPartlyLostDirectory_isRefused(String lost, String message) throws IOException {
        create("ready");
        FileUtils.deleteFully(dir.resolve(lost.replace("GROUP", GROUP)));

        assertThatThrownBy(() -> open("alpha", 1)).hasMessageContaining(message);
    }

    @Test
    void theDirectoryOfAnotherNodeOrNamespace_isRefused() throws IOException {
        create("ready");

        assertThatThrownBy(() -> open("alpha", 12)).hasMessageContaining("but this is node 12");
        assertThatThrownBy(() -> open("beta", 1)).hasMessageContaining("the group of namespace beta");
    }

    @Test
    void theDirectory_canBeLockedOnlyOnceAtATime() throws IOException {
        Closeable lock = MemberStorage.lock(dir);
        assertThatThrownBy(() -> MemberStorage.lock(dir)).hasMessageContaining("is already in use");

        lock.close();
        MemberStorage.lock(dir).close();
    }

    private MemberStorage create(String state) throws IOException {
        MemberStorage storage = open("alpha", 1);
        Files.writeString(dir.resolve("rollcall-epoch"), "epoch=3 state=" + state);
        Files.writeString(Files.createDirectory(dir.resolve(GROUP)).resolve("log"), "entries");
        return storage;
    }

    private MemberStorage open(String namespace, int nodeId) throws IOException {
        return new MemberStorage(dir, namespace, nodeId, random);
    }
}
