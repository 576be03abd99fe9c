package io.rollcall.server.base.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which modes of a secret file or a data directory cause a warning. */
class PermissionWarningTest {
    @TempDir
    private Path dir;

    private static boolean warns(Path path, String mode) throws IOException {
        Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
        return OwnerOnly.permissionWarning(path).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"600, false", "440, false", "660, false", "644, true", "602, true", "2644, true"})
    void aFile_causesAWarningIfEveryUserHasAccess(String mode, boolean isExpected) throws IOException {
        assertThat(warns(Files.createFile(dir.resolve("key")), mode)).isEqualTo(isExpected);
    }

    @ParameterizedTest
    @CsvSource({"700, false", "2770, false", "2775, false", "755, true", "777, true", "2777, true"})
    void aDirectory_causesNoWarningIfItIsTheVolumeOfAGroup(String mode, boolean isExpected) throws IOException {
        assertThat(warns(Files.createDirectory(dir.resolve("data")), mode)).isEqualTo(isExpected);
    }
}
