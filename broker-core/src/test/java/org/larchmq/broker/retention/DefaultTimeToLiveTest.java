package org.larchmq.broker.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.bulk.MessageChanges;
import org.larchmq.broker.session.ImportedMessage;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.shard.Draft;
import org.larchmq.broker.shard.Worker;
import org.larchmq.broker.state.Destination;
import org.larchmq.broker.state.Traffic;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;

class DefaultTimeToLiveTest extends RetainedOrders {
    @Test
    void appliesToEveryKindOfSendWithoutAnExpiration() {
        send(message());
        set("expiry.timeToLive", "1min");
        set("expiry.queue", "expired");
        send(
                message(),
                message().persistent(false),
                message().expiresAfter(600_000),
                message().dueAfter(120_000));
        int id = orders().id();
        producer.sendLarge(0, id, message().bodyBytes(300_000).encode(6, 0), code -> {});
        succeed(then -> producer.commit(1, List.of(id), List.of(message().encode(7, 0)), then));
        BranchId branch = new BranchId(1, new byte[1], new byte[0]);
        succeed(then -> producer.startBranch(branch, false, 2, 0, then));
        succeed(then ->
                producer.endBranch(branch, false, List.of(id), List.of(message().encode(8, 0)), then));
        succeed(then -> producer.commitBranch(branch, true, then));

        pass(150_000);
        assertThat(numbersIn("expired")).containsExactlyInAnyOrder(2, 3, 6, 7, 8);
        assertThat(numbersIn("orders")).containsExactly(1, 4, 5);
        pass(40_000);
        assertThat(numbersIn("orders")).containsExactly(1, 4);
    }

    @Test
    void reschedulingMovesADefaultExpirationButNotTheProducersOwn() {
        set("expiry.timeToLive", "1min");
        set("expiry.queue", "expired");
        long start = clock.currentTimeMillis();
        Draft later = message().dueAfter(600_000);
        send(later, later, message().dueAfter(600_000).expiresAfter(660_000));
        set("expiry.timeToLive", "1h");
        relocateAll();
        losePower();

        admin("schedule move ID:7-1 " + (start + 300_000));
        admin("schedule move ID:7-1 " + (start + 100_000));
        admin("schedule move ID:7-2 " + (start + 900_000));
        admin("schedule move ID:7-3 " + (start + 100_000));

        pass(start + 140_000 - clock.currentTimeMillis());
        assertThat(numbersIn("orders")).containsExactly(1, 3);
        pass(40_000);
        assertThat(numbersIn("expired")).containsExactly(1);
        pass(760_000);
        assertThat(numbersIn("orders")).containsExactly(2);
        assertThat(numbersIn("expired")).containsExactly(1, 3);
        pass(40_000);
        assertThat(numbersIn("orders")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anImportedDelayedMessageKeepsItsTrailAndAgesFromItsArrival(boolean isRescheduled) {
        orders();
        set("expiry.timeToLive", "1min");
        Trail trail = Trail.ofMoved(DestinationKind.QUEUE, "elsewhere");
        byte[] bytes = message().dueAfter(isRescheduled ? 6_000_000 : 600_000).encode(1, clock.currentTimeMillis());
        var content = new MessageRef(ByteBuffer.wrap(bytes), 0, bytes.length);
        var imported =
                new ImportedMessage(false, "orders", List.of(), false, true, trail, null, false, 0, 0, content, false);
        broker.administer(admin -> admin.changes().importMessages(List.of(imported), "", false));
        relocateAll();
        crashAndLoseCatalog();

        pass(590_000);
        assertThat(numbersIn("orders")).isEmpty();
        if (isRescheduled) admin("schedule move ID:7-1 1");
        pass(40_000);
        assertThat(deliveriesFrom("orders")).extracting(each -> each.trail()).containsExactly(trail);
        pass(60_000);
        assertThat(numbersIn("orders")).isEmpty();
    }

    @Test
    void aBridgedDeadLetterIsExemptAfterAMoveAndUntilItsRedrive() {
        orders();
        var trail = new Trail(
                DestinationKind.QUEUE,
                "orders",
                "",
                "BRIDGED: it was a dead letter on another broker",
                "",
                0,
                0,
                "",
                0);
        byte[] bytes = message().encode(1, clock.currentTimeMillis());
        var content = new MessageRef(ByteBuffer.wrap(bytes), 0, bytes.length);
        var imported =
                new ImportedMessage(false, "bridged", List.of(), false, true, trail, null, false, 0, 0, content, false);
        broker.administer(admin -> admin.changes().importMessages(List.of(imported), "", false));
        broker.administer(admin -> admin.changes().create(false, "DLQ"));
        admin("destination set queue://DLQ\texpiry.timeToLive\t1min");
        set("expiry.timeToLive", "1min");
        var move = new MessageChanges.Request(MessageChanges.Change.MOVE, "bridged", MessageFilter.ALL, "DLQ");
        broker.administer(admin -> admin.changes().messages(move, "begin", 1));

        pass(120_000);
        assertThat(numbersIn("DLQ")).containsExactly(1);

        admin("change redrive 100\tbegin\tDLQ");
        assertThat(numbersIn("orders")).containsExactly(1);
        pass(120_000);
        assertThat(numbersIn("orders")).isEmpty();
    }

    @Test
    void boundsADeadLetterQueueFromArrivalAndSparesUnacknowledgedMessages() {
        set("redelivery.maxDeliveries", 1);
        send(601, message().expiresAfter(7_200_000));
        Worker early = worker(600);
        early.rollBack();
        pass(3_000_000);
        worker(1).rollBack();
        relocateAll();
        Worker holder = workerOf("DLQ", 1, "");
        admin("destination set queue://DLQ\texpiry.timeToLive\t1h");
        Destination deadLetters = broker.shard.state().find(false, "DLQ");
        pass(60_000);
        assertThat(deadLetters.unsettledMessages()).isEqualTo(601);

        pass(600_000);
        assertThat(deadLetters.counted(Traffic.Event.EXPIRED)).isEqualTo(599);
        holder.disconnect();
        pass(20_000);
        assertThat(numbersIn("DLQ")).containsExactly(601);
        losePower();
        pass(3_600_000);
        assertThat(numbersIn("DLQ")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadLetterKeepsItsTrailThroughArchivesAndIsRedrivenToItsOrigin(boolean ofSubscription) {
        Worker failing = ofSubscription ? subscriber("failing", true, PLENTY) : worker(PLENTY);
        Worker other = ofSubscription ? subscriber("other", true, PLENTY) : null;
        set("redelivery.maxDeliveries", 1);
        send(message());
        failing.fail(1);
        Trail trail = deliveriesFrom("DLQ").get(0).trail();

        admin("destination set queue://DLQ\texpiry.queue\tarchive");
        admin("destination set queue://archive\texpiry.queue\tcellar");
        admin("destination set queue://DLQ\texpiry.timeToLive\t1s");
        admin("destination set queue://archive\texpiry.timeToLive\t1s");
        pass(60_000);

        assertThat(deliveriesFrom("cellar").get(0).trail()).isEqualTo(trail);
        admin("change redrive 100\tbegin\tcellar\t\t");
        assertThat(failing.got()).containsExactly(1, 1);
        if (ofSubscription) assertThat(other.got()).containsExactly(1);
    }
}
