package io.rollcall.server.access.cert;

import java.util.List;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.jupiter.params.ParameterizedTest;
import java.util.stream.Stream;
import java.util.Random;
import java.math.BigInteger;
import static org.assertj.core.api.Assertions.assertThat;

class SerialNumbersTest {
@ParameterizedTest
@ValueSource(ints = {0, 1, 2, 3, 1_000})
void containsExactlyItsMembers_ofAnyLengthAndSign(int count) {
    Random random = new Random(count);
    List<BigInteger> candidates = Stream.generate(() -> new BigInteger(random.nextInt(170), random))
        .map(serial -> random.nextBoolean() ? serial : serial.negate()).limit(2_000).toList();
    List<BigInteger> members = candidates.subList(0, count);

    SerialNumbers set = SerialNumbers.of(members);

    assertThat(candidates).allMatch(serial -> set.contains(serial) == members.contains(serial));
}
}
