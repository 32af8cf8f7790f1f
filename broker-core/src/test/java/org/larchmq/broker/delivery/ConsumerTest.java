package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.RecordingLink;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.MessageLayout;

class ConsumerTest {
    private static final int MOST = 4;

    private final RecordingLink link = new RecordingLink();
    private final Consumer consumer = TestConsumer.of(1, link, "", MOST);

    private void hold(int messages) {
        for (int i = 0; i < messages; i++) consumer.held().add(i, 4, false, 0);
    }

    @Test
    void itTakesNothingWithoutCreditForMessagesOrForBytes() {
        consumer.revokeCredit();
        assertThat(consumer.canTake()).isFalse();
        consumer.addCredit(2, 0);
        assertThat(consumer.canTake()).isFalse();
        consumer.addCredit(0, 100);
        assertThat(consumer.canTake()).isTrue();
        consumer.useCredit(1);
        consumer.useCredit(1);
        assertThat(consumer.canTake()).isFalse();
    }

    /** The last message may be larger than the credit, and what it took too much counts against the next credit. */
    @Test
    void aMessageThatExceedsTheCreditIsPaidWithTheNextOne() {
        consumer.revokeCredit();
        consumer.addCredit(10, 100);
        consumer.useCredit(1_000);
        consumer.addCredit(10, 900);
        assertThat(consumer.canTake()).isFalse();
        consumer.addCredit(0, 1);
        assertThat(consumer.canTake()).isTrue();
    }

    @Test
    void creditThatIsGivenForEverDoesNotOverflow() {
        for (int i = 0; i < 10; i++) consumer.addCredit(Integer.MAX_VALUE, Integer.MAX_VALUE);
        assertThat(consumer.canTake()).isTrue();
        assertThat(consumer.mayTake()).isEqualTo(MOST);
    }

    @Test
    void itHoldsAsManyMessagesAsItMay() {
        hold(MOST - 1);
        assertThat(consumer.canTake()).isTrue();
        assertThat(consumer.mayTake()).isEqualTo(1);
        hold(1);
        assertThat(consumer.canTake()).isFalse();
        assertThat(consumer.mayTake()).isZero();
    }

    @Test
    void oneStuckMessageNeitherStopsDeliveriesNorGrowsMemory() {
        hold(1);
        for (int i = 0; i < 1_000_000; i++) {
            hold(1);
            consumer.held().remove(consumer.held().nextSequence() - 1);
        }
        assertThat(consumer.canTake()).isTrue();
        assertThat(consumer.held().isHeld(1)).isTrue();
        assertThat(consumer.held().capacity()).isLessThanOrEqualTo(1024);
    }

    @Test
    void itTakesNothingWhenItIsClosedOrItsClientDoesNotRead() {
        link.writable = false;
        assertThat(consumer.canTake()).isFalse();
        link.writable = true;
        assertThat(consumer.canTake()).isTrue();
        consumer.close();
        assertThat(consumer.canTake()).isFalse();
    }

    @Test
    void whatItsApplicationWasHandedNeverGoesBack() {
        consumer.handed(7);
        consumer.handed(3);
        assertThat(consumer.lastHanded()).isEqualTo(7);
    }

    @Test
    void aMessageEndsItsWaitAndARecallOfItsCreditToo() {
        consumer.setWaiting();
        assertThat(consumer.isWaiting()).isTrue();
        assertThat(consumer.wantsRecall()).isTrue();
        consumer.served();
        assertThat(consumer.isWaiting() || consumer.wantsRecall()).isFalse();
        consumer.setWaiting();
        consumer.revokeCredit();
        assertThat(consumer.isWaiting() || consumer.wantsRecall()).isFalse();
    }

    @Test
    void aMessageWithMalformedPropertiesIsWantedByNoSelector() {
        byte[] message = SimulatedClient.message(7, 1, new byte[0], true, 4, 0, "red");
        ByteBuffer buffer = ByteBuffer.wrap(message);
        Consumer picking = TestConsumer.of(1, link, "tag = 'red' OR tag IS NULL", MOST);
        assertThat(picking.wants(buffer, 0, 1)).isTrue();
        buffer.putShort(MessageLayout.propertiesAt(buffer, 0) + 2, (short) 9_999);
        assertThat(picking.wants(buffer, 0, 1)).isFalse();
        assertThat(consumer.wants(buffer, 0, 1)).isTrue();
    }
}
