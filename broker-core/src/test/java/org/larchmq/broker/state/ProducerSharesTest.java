package org.larchmq.broker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.journal.TransactionEntry.TransactionsFenced;

class ProducerSharesTest {
    private static final int LIMIT = 40;

    private final DuplicateDetection leader = new DuplicateDetection(LIMIT);
    private final DuplicateDetection follower = new DuplicateDetection(LIMIT);
    private long logEnd = 1;
    private long lastId;
    private int renewals;

    private void send(String user, long id) {
        for (TransactionsFenced renewal : leader.renewalsBefore(id)) {
            leader.fenced(logEnd, renewal.producerId(), renewal.upTo());
            follower.fenced(logEnd++, renewal.producerId(), renewal.upTo());
            renewals++;
        }
        leader.stored(logEnd, id, 1);
        follower.stored(logEnd++, id, 1);
        leader.loggedBy(id, user);
    }

    private List<Long> sendUnderNewIds(String user, int count) {
        List<Long> ids =
                LongStream.rangeClosed(lastId + 1, lastId + count).boxed().toList();
        lastId += count;
        ids.forEach(id -> send(user, id));
        return ids;
    }

    private boolean isKnown(long id) {
        Remembered memory = leader.remembers(id, 1, 0);
        assertThat(memory).isEqualTo(follower.remembers(id, 1, 0)).isNotEqualTo(Remembered.NOT_STORED);
        return memory == Remembered.STORED;
    }

    @Test
    void aSingleUserCausesNoRenewals() {
        sendUnderNewIds("alice", 1_000);
        assertThat(renewals).isZero();
    }

    @Test
    void aShareHoldsTheProducersThatWereUsedLast() {
        List<Long> ids = sendUnderNewIds("alice", 20);
        send("alice", 1);
        sendUnderNewIds("mallory", 1_000);
        assertThat(ids).filteredOn(this::isKnown).containsExactly(1L, 17L, 18L, 19L, 20L);
    }

    @Test
    void sendingUnderAnotherUsersIdDoesNotTakeItOver() {
        sendUnderNewIds("alice", 1);
        send("mallory", 1);
        sendUnderNewIds("mallory", 1_000);
        assertThat(isKnown(1)).isTrue();
    }

    @Test
    void moreUsersThanPlacesLeaveMemoryAndRenewalsBounded() {
        for (int user = 0; user < 100; user++) sendUnderNewIds("user " + user, 1);
        sendUnderNewIds("mallory", 900);
        assertThat(LongStream.rangeClosed(1, lastId).filter(this::isKnown)).hasSizeLessThanOrEqualTo(LIMIT);
        assertThat(renewals).isBetween(1, 500);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void everyUserKeepsItsShareThroughAnyBursts(long seed) {
        Random random = new Random(seed);
        Map<String, List<Long>> lastTwo = new HashMap<>();
        for (int burst = 0; burst < 100; burst++) {
            String user = "user " + random.nextInt(5);
            sendUnderNewIds(user, random.nextInt(2 * LIMIT));
            lastTwo.put(user, sendUnderNewIds(user, 2));
            lastTwo.values().forEach(ids -> assertThat(ids).allMatch(this::isKnown));
        }
    }
}
