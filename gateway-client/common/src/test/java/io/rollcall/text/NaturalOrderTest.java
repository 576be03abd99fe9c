package io.rollcall.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NaturalOrderTest {
    @Test
    void numbersInATextAreComparedByValue() {
        List<String> ordered = List.of(
                "",
                "10.0.0.2",
                "10.0.0.10",
                "10.0.1.1",
                "gpu",
                "gpu-02",
                "gpu-2",
                "GPU-3",
                "gpu-3a",
                "gpu-10",
                "gpu-99999999999999999999",
                "gpu-a",
                "gpu1");
        for (int i = 0; i < ordered.size(); i++) {
            for (int j = 0; j < ordered.size(); j++) {
                assertThat(Integer.signum(NaturalOrder.compare(ordered.get(i), ordered.get(j))))
                        .as("%s and %s", ordered.get(i), ordered.get(j))
                        .isEqualTo(Integer.compare(i, j));
            }
        }
    }
}
