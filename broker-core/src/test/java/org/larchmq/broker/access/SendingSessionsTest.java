package org.larchmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SendingSessionsTest {
    private final SendingSessions sessions = new SendingSessions();

    private record Session(int connection, long producerId) {}

    /** The connections of one user are equal, as those from one machine are. */
    private static Caller connection(int number) {
        return new Caller("user " + number % 2, "10.0.0.1", "tls", false);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void admissionsAgreeWithAPlainSetUnderChangingLimits(long seed) {
        Random random = new Random(seed);
        List<Caller> connections =
                IntStream.range(0, 6).mapToObj(SendingSessionsTest::connection).toList();
        Set<Session> open = new HashSet<>();
        for (int step = 0; step < 2_000; step++) {
            Session session = new Session(random.nextInt(6), random.nextInt(4));
            Caller caller = connections.get(session.connection);
            switch (random.nextInt(6)) {
                case 0 -> {
                    sessions.ended(caller);
                    open.removeIf(each -> each.connection == session.connection);
                }
                case 1 -> {
                    sessions.closed(caller, session.producerId);
                    open.remove(session);
                }
                default -> {
                    int most = 1 + random.nextInt(6);
                    long used = open.stream()
                            .filter(each -> connection(each.connection).equals(caller))
                            .count();
                    if (used < most) open.add(session);
                    assertThat(sessions.admits(caller, session.producerId, most))
                            .isEqualTo(open.contains(session));
                }
            }
        }
    }

    @Test
    void aLateEndFromAnEarlierShardFreesNoPlace() {
        Caller earlier = connection(0);
        sessions.admits(earlier, 1, 1);
        sessions.clear();
        assertThat(sessions.admits(connection(0), 1, 1)).isTrue();
        sessions.closed(earlier, 1);
        sessions.ended(earlier);
        assertThat(sessions.admits(connection(0), 2, 1)).isFalse();
    }

    @Test
    void concurrentSessionsGetExactlyThePlacesThereAre() {
        assertThat(LongStream.range(0, 20_000).parallel().filter(id -> sessions.admits(connection(0), id, 15_000)))
                .hasSize(15_000);
    }
}
