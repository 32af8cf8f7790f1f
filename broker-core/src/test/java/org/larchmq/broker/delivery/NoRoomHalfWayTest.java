package org.larchmq.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreException;

/**
 * Messages that were held go back, some to the dead letters, and the log becomes full at any of the entries that this takes:
 * what is left is done when there is room, nothing twice, and the outcome is the same.
 */
class NoRoomHalfWayTest {
    private static final BranchId BRANCH = new BranchId(1, new byte[] {1}, new byte[0]);
    private static final int[] PRIORITIES = {4, 9, 4, 0, 9, 4, 4};
    private static final String[] QUEUES = {"orders", "bills"};
    /** Small entries for which there is room in the end: more than what goes back takes. */
    private static final int MOST_ROOM = 30;

    /** How the messages go back. */
    enum End {
        LOST_CONSUMERS,
        LOST_BRANCH,
        ROLLED_BACK_BRANCH,
        ROLLED_BACK_PREPARED_BRANCH
    }

    private SimulatedDisk disk;
    private SimulatedBroker broker;
    private SimulatedClient holder;

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void theOutcomeIsThatOfALogWithRoom(End end) {
        holdMessages(end);
        goBack(end);
        List<String> expected = outcome();
        assertThat(expected).as("some are dead").anyMatch(line -> line.startsWith("DLQ"));

        holdMessages(end);
        int most = broker.fillTheLog(disk, Integer.MAX_VALUE);
        for (int room = 0; room < MOST_ROOM; room++) {
            holdMessages(end);
            assertThat(broker.fillTheLog(disk, most - room)).isEqualTo(most - room);
            goBack(end);
            disk.capacity(1L << 40);
            broker.advance(500);
            broker.advance(500);
            assertThat(outcome())
                    .as("%s with room for %d small entries", end, room)
                    .isEqualTo(expected);
        }
    }

    /** Two queues, of which every second message has one attempt left. */
    private void holdMessages(End end) {
        disk = new SimulatedDisk(1);
        broker = SimulatedBroker.on(disk, new SimulatedClock());
        SimulatedClient sender = broker.connect();
        for (String queue : QUEUES) {
            int handle = sender.queue(queue);
            for (int i = 0; i < PRIORITIES.length; i++) {
                boolean persistent = i != 2;
                sender.send(
                        handle, SimulatedClient.message(7, i, new byte[9], persistent, PRIORITIES[i], 0), code -> {});
            }
        }
        holder = broker.connect();
        int number = PRIORITIES.length;
        for (int i = 0; i < QUEUES.length; i++) {
            holder.consume(i, DestinationKind.QUEUE, QUEUES[i], "", number, reply -> {});
            broker.run();
            for (int attempt = 1; attempt < SimulatedBroker.MAX_DELIVERIES; attempt++) {
                long first = 1 + (attempt - 1L) * number;
                for (long each = first; each < first + number; each++) {
                    holder.giveBack(each % 2 == first % 2, reply -> {}, new long[] {i, each, 1});
                }
                holder.credit(i, number);
                broker.run();
            }
        }
        if (end != End.LOST_CONSUMERS) workInBranch(end);
    }

    private void workInBranch(End end) {
        int number = PRIORITIES.length;
        long first = 1 + (SimulatedBroker.MAX_DELIVERIES - 1L) * number;
        holder.startBranch(BRANCH, false, 5, 0, reply -> {});
        long[][] ranges = {{0, first, number}, {1, first, number}};
        holder.endBranch(BRANCH, false, List.of(), List.of(), reply -> {}, ranges);
        if (end == End.ROLLED_BACK_PREPARED_BRANCH) holder.prepareBranch(BRANCH, reply -> {});
        broker.run();
    }

    /** A request that finds no room ends its connection; a transaction manager asks again on another one. */
    private void goBack(End end) {
        if (end == End.LOST_CONSUMERS || end == End.LOST_BRANCH) {
            for (int i = 0; i < QUEUES.length; i++)
                holder.seen(i, (long) SimulatedBroker.MAX_DELIVERIES * PRIORITIES.length);
            holder.disconnect();
            broker.run();
            return;
        }
        try {
            holder.rollbackBranch(BRANCH, reply -> {});
            broker.run();
        } catch (StoreException e) {
            assertThat(e.error().isPassing()).isTrue();
            disk.capacity(1L << 40);
            broker.advance(20_000);
            broker.connect().rollbackBranch(BRANCH, reply -> {});
            broker.run();
        }
    }

    /** What is in the queues, and how often it was delivered. */
    private List<String> outcome() {
        holder.disconnect();
        SimulatedClient reader = broker.connect();
        List<String> queues = List.of("orders", "bills", "DLQ");
        List<String> found = new ArrayList<>();
        reader.onDelivery = delivery -> found.add(
                queues.get(delivery.consumerId()) + " #" + delivery.messageSequence() + " x" + delivery.count());
        for (int i = 0; i < queues.size(); i++) {
            reader.consume(i, DestinationKind.QUEUE, queues.get(i), "", 100, reply -> {});
            broker.run();
        }
        return found;
    }
}
