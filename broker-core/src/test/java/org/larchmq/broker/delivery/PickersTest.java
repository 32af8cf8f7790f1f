package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.selector.Selector;
import org.larchmq.broker.session.RecordingLink;
import org.larchmq.broker.shard.OrdersQueue;
import org.larchmq.broker.shard.Worker;

/** Consumers with one selector share their place in the queue, and take turns. */
class PickersTest extends OrdersQueue {
    private final Pickers pickers = new Pickers(Selector.parse(RED), null);

    private Consumer join(int id) {
        Consumer consumer = TestConsumer.of(id, new RecordingLink(), RED, Integer.MAX_VALUE);
        pickers.join(consumer);
        return consumer;
    }

    private int takeTurn() {
        int id = pickers.next().id();
        pickers.tookTurn();
        return id;
    }

    @Test
    void turnsGoRoundAmongThoseWithCredit() {
        join(1);
        join(2).revokeCredit();
        join(3);
        assertThat(Stream.generate(this::takeTurn).limit(5)).containsExactly(1, 3, 1, 3, 1);
    }

    @Test
    void theLastOneIsFoundAfterAllOthersHaveLeft() {
        Consumer staying = join(1);
        List<Consumer> leaving = List.of(join(2), join(3), join(4));
        for (int i = 0; i < 3; i++) takeTurn();
        leaving.forEach(pickers::leave);
        assertThat(pickers.next()).isSameAs(staying);
        pickers.leave(staying);
        assertThat(pickers.next()).isNull();
    }

    @Test
    void unlimitedCreditsDoNotOverflowTogether() {
        join(1);
        join(2);
        assertThat(pickers.mayTake()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void aSelectorThatReturnsFindsWhatCameBackWithoutIt() {
        Worker holder = worker(1);
        send(message().tag("red"));
        worker(10, RED).disconnect();
        holder.fail(1);
        assertGot(worker(10, RED), 1);
    }

    @Test
    void aReservationServesAnotherConsumerWhenItsOwnHasLeft() {
        send(3, message().tag("red"));
        stallTheDisk();
        Worker leaving = worker(10, RED);
        long logEnd = broker.shard.log().endOffset();
        Worker staying = worker(10, RED);
        leaving.disconnect();
        assertThat(broker.shard.log().endOffset())
                .as("nothing is reserved twice")
                .isEqualTo(logEnd);
        broker.releaseFlushes();
        broker.run();
        assertThat(staying.gotWithCounts()).containsExactly("1x1", "2x1", "3x1");
    }

    @Test
    void deletingAMessageDuringItsReservationStallsNobody() {
        send(2, message().tag("red"));
        stallTheDisk();
        Worker worker = worker(1, RED);
        producer.admin("change purge 1\tbegin\torders", reply -> {});
        broker.releaseFlushes();
        broker.run();
        assertGot(worker, 2);
    }
}
