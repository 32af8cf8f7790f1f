package org.larchmq.broker.position;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.TreeMap;
import org.larchmq.broker.retention.RetainedOrders;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.PositionAnswer;
import org.larchmq.broker.session.PositionAnswer.Batch;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.PositionRequest.CommitMode;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.Worker;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.catalog.RestoreMarker;
import org.larchmq.store.io.SimulatedDisk;

/** A simulated broker whose topic "orders" is read by position. */
abstract class PositionedOrders extends RetainedOrders {
    static final String GROUP = "billing@orders";

    PositionedOrders() {
        useTopic();
    }

    /** The hash code of the message group "0" is 48, a multiple of the number of queues. */
    static Draft in(int queue) {
        return message().key(Integer.toString(queue));
    }

    final Reply ask(PositionRequest request) {
        return broker.answer(then -> producer.session.positions(producer.request(then), request));
    }

    final <T> T ask(PositionRequest request, Class<T> type) {
        Answer answer = ask(request).answer();
        assertThat(answer).isInstanceOf(type);
        return type.cast(answer);
    }

    final void open(String group) {
        ask(new PositionRequest.Open("orders", group), PositionAnswer.Queues.class);
    }

    final PositionAnswer.Range range(String group, int queue) {
        return ask(new PositionRequest.Describe("orders", group), PositionAnswer.Queues.class)
                .ranges()
                .get(queue);
    }

    static PositionRequest.Read reading(String group, int queue, long offset, String selector, int waitMillis) {
        return new PositionRequest.Read(
                "orders", group, queue, offset, selector, !group.isEmpty(), PLENTY, PLENTY, waitMillis);
    }

    final Batch read(String group, int queue, long offset) {
        return ask(reading(group, queue, offset, "", 0), Batch.class);
    }

    /** The numbers of a queue's messages, by offset. */
    final TreeMap<Long, Integer> contents(String group, int queue) {
        TreeMap<Long, Integer> found = new TreeMap<>();
        PositionAnswer.Range range = range(group, queue);
        for (long offset = range.min(); offset < range.max(); ) {
            Batch batch = read(group, queue, offset);
            batch.messages().forEach(each -> found.put(each.offset(), numberOf(each)));
            assertThat(batch.next()).isGreaterThan(offset);
            offset = batch.next();
        }
        return found;
    }

    static int numberOf(PositionAnswer.Message message) {
        return (int) MessageLayout.sequence(message.encoded(), 0);
    }

    static List<Integer> numbersOf(Batch batch) {
        return batch.messages().stream().map(PositionedOrders::numberOf).toList();
    }

    final Reply commit(int queue, long offset, CommitMode mode) {
        return ask(new PositionRequest.Commit("orders", GROUP, queue, offset, mode));
    }

    /** Continues on an earlier copy of the disk. */
    final void restore(SimulatedDisk backup) {
        disk = backup;
        RestoreMarker.write(disk);
        losePower();
    }

    final Worker acknowledgingMember(String selector, int credit) {
        Worker worker = new Worker(broker);
        var request = new ConsumerRequest(
                Worker.ID,
                new ConsumerRequest.Source(DestinationKind.TOPIC, "orders", selector),
                ConsumerRequest.Terms.ofGroup(GROUP, ConsumerRequest.GroupStart.AUTO),
                ConsumerRequest.Handling.ACKNOWLEDGED,
                new ConsumerRequest.Credit(credit, Integer.MAX_VALUE));
        succeed(then -> worker.client.session.consume(worker.client.request(then), request));
        return worker;
    }
}
