package org.larchmq.server.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.User;
import org.larchmq.broker.settings.HeapLimit;

class UserCapacityTest {
    private static AccessRules users(int count) {
        return AccessRules.of(
                IntStream.range(0, count)
                        .mapToObj(i -> User.named("device" + i))
                        .toList(),
                List.of());
    }

    @Test
    void onlyAdditionsAreLimitedByTheHeap() {
        var small = new HeapLimit(1 << 20, HeapLimit.DEFAULT_PERCENT);
        assertThat(UserCapacity.check(small, users(31), users(32)).users()).hasSize(32);
        assertThatThrownBy(() -> UserCapacity.check(small, users(32), users(33)))
                .hasMessageContaining("32 users");
        assertThat(UserCapacity.check(small, users(12_000), users(11_999)).users())
                .hasSize(11_999);
    }
}
