package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.RecordingLink;
import org.larchmq.store.io.SimulatedClock;

class RecallsTest {
    private final SimulatedClock clock = new SimulatedClock();
    private final List<String> said = new ArrayList<>();
    private final RecordingLink link = new RecordingLink("", said);
    private final List<Consumer> consumers = new ArrayList<>();
    private boolean looksLater;
    private final Recalls recalls = new Recalls(consumers, this::nowMillis, () -> looksLater = true);

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    /** Consumers 1, 2, 3 … that were delivered so many messages. */
    private void consumersWith(int... messages) {
        for (int each : messages) {
            Consumer consumer = TestConsumer.of(consumers.size() + 1, link, "", 100);
            consumers.add(consumer);
            for (int i = 0; i < each; i++) consumer.held().add(i, 4, false, 0);
            if (each > 0) consumer.served();
        }
    }

    private Consumer consumer(int id) {
        return consumers.get(id - 1);
    }

    private List<String> next() {
        said.clear();
        recalls.next();
        return List.copyOf(said);
    }

    private void asks(int id) {
        consumer(id).setWaiting();
        recalls.wanted();
    }

    @Test
    void theOneThatHoldsMostIsAskedFirstAndThenTheNext() {
        consumersWith(0, 3, 7, 5);
        asks(1);
        assertThat(next()).containsExactly("recall 3");
        assertThat(next()).as("while it has not answered").isEmpty();
        recalls.answered(consumer(3), false);
        assertThat(next()).containsExactly("recall 4");
        recalls.answered(consumer(4), false);
        assertThat(next()).containsExactly("recall 2");
        recalls.answered(consumer(2), false);
        assertThat(next()).as("nobody has anything").isEmpty();
        assertThat(consumer(1).wantsRecall()).isFalse();
        assertThat(consumer(1).isWaiting()).isTrue();
    }

    @Test
    void nobodyIsAskedForThoseThatHaveGotSomething() {
        consumersWith(0, 3);
        asks(1);
        consumer(1).served();
        assertThat(next()).isEmpty();
        assertThat(recalls.isWanted()).isFalse();
    }

    @Test
    void oneThatDoesNotAnswerIsPassedOverAfterAWhile() {
        consumersWith(0, 3, 7);
        asks(1);
        next();
        clock.advanceMillis(999);
        assertThat(next()).isEmpty();
        clock.advanceMillis(1);
        assertThat(next()).containsExactly("recall 2");
    }

    @Test
    void itLooksAgainWhenTheOneThatWasAskedKeepsSilent() {
        consumersWith(0, 3);
        asks(1);
        next();
        assertThat(looksLater).isTrue();
        assertThat(recalls.lookAgain(nowMillis())).isEqualTo(nowMillis() + 1_000);
    }

    @Test
    void aSilentOneIsNotForgottenAfterAnEarlierRecall() {
        consumersWith(0, 3, 7, 5);
        asks(1);
        next();
        clock.advanceMillis(300);
        recalls.answered(consumer(3), false);
        assertThat(next()).containsExactly("recall 4");
        clock.advanceMillis(700);
        recalls.lookAgain(nowMillis());
        assertThat(next()).isEmpty();
        assertThat(recalls.lookAgain(nowMillis())).isEqualTo(nowMillis() + 300);
    }

    @Test
    void oneThatLeavesIsNotWaitedFor() {
        consumersWith(0, 3, 7);
        asks(1);
        next();
        recalls.forget(consumers.remove(2));
        assertThat(next()).containsExactly("recall 2");
    }

    @Test
    void oneThatHadNothingUnseenIsLeftAloneUntilItIsSentSomething() {
        consumersWith(0, 3);
        asks(1);
        next();
        recalls.answered(consumer(2), false);
        asks(1);
        assertThat(next()).isEmpty();
        consumer(2).served();
        asks(1);
        assertThat(next()).containsExactly("recall 2");
    }

    @Test
    void oneWhoseMessagesNobodyElseCouldTakeIsLeftAloneForAWhile() {
        consumersWith(0, 3);
        asks(1);
        next();
        recalls.answered(consumer(2), true);
        assertThat(next()).isEmpty();
        assertThat(looksLater).isTrue();
        clock.advanceMillis(999);
        assertThat(recalls.lookAgain(nowMillis())).isEqualTo(nowMillis() + 1);
        asks(1);
        assertThat(next()).isEmpty();
        clock.advanceMillis(1);
        assertThat(recalls.lookAgain(nowMillis())).isEqualTo(Long.MAX_VALUE);
        assertThat(next()).as("without being asked again").containsExactly("recall 2");
    }

    @Test
    void oneWhoseMessagesWereTakenBeforeItHadAnsweredIsAskedAgain() {
        consumersWith(0, 3);
        asks(1);
        next();
        consumer(1).served();
        recalls.answered(consumer(2), true);
        asks(1);
        assertThat(next()).containsExactly("recall 2");
    }

    @Test
    void thoseThatWaitThemselvesAreNotAskedAndTheOneAskedLosesItsCredit() {
        consumersWith(2, 3, 1);
        asks(1);
        asks(2);
        assertThat(next()).containsExactly("recall 3");
        assertThat(consumer(3).canTake()).isFalse();
        assertThat(consumer(2).canTake()).isTrue();
    }
}
