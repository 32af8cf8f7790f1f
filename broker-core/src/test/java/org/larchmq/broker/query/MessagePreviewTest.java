package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.session.Views.StoredView;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.Schedule;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;

/** What an administrator is shown of delayed messages and subscriptions before deleting them. */
class MessagePreviewTest extends QueryFixture {
    private static final MessageId FIRST = new MessageId(7, 1);

    @ParameterizedTest
    @CsvSource({"0, 0", "10, 10", "2147483647, 100"})
    void aPreviewIsCutAndTellsTheWholeSize(int wantedBytes, int copiedBytes) {
        byte[] message = delayedBy(60_000);
        publish("prices", message);
        StoredView view = administrator.delayedMessage(FIRST, wantedBytes).orElseThrow();
        assertThat(view.bodyBytes()).isEqualTo(100);
        assertThat(view.encoded()).isEqualTo(ByteBuffer.wrap(message, 0, message.length - 100 + copiedBytes));
    }

    @Test
    void aMessageThatCameDueHasAnOutcomeAndNoPreview() {
        send("orders", delayedBy(1_000));
        broker.advance(1_000);
        assertThat(administrator.delayedMessage(FIRST, 10)).isEmpty();
        assertThat(administrator.delayedOutcome(FIRST)).isEqualTo(Schedule.Outcome.DUE);
    }

    @Test
    void aDamagedDelayedMessageCanStillBeCancelled() {
        send("orders", delayedBy(60_000));
        broker.damage(disk, broker.shard.state().schedule().find(7, 1).physicalOffset());
        assertThat(administrator.delayedMessage(FIRST, 10)).isEmpty();
        var cancel = new ScheduleRequest.Cancel(List.of(new MessageId(7, 9), FIRST));
        assertThat(await(changes.reschedule(cancel))).containsExactly("unknown", "cancelled");
    }

    @Test
    void aSubscriptionShowsOnlyWhatItsSelectorWants() {
        client.subscribe(1, "prices", "urgent", SimulatedClient.DURABLE, "JMSPriority = 9", 0, reply -> {});
        client.closeConsumer(1, 0, reply -> {});
        broker.storeAllOf("prices");
        for (int priority : new int[] {4, 9, 4, 9}) publish("prices", message(true, priority));
        MessageListing listing = administrator.messages();
        assertThat(listing.ofSubscription("shop", "urgent", MessageListing.FIRST, 9, 0)
                        .items())
                .extracting(view -> MessageLayout.sequence(view.encoded(), 0))
                .containsExactly(2L, 4L);
        assertThat(listing.ofSubscription("other", "urgent", MessageListing.FIRST, 9, 0)
                        .items())
                .isEmpty();
    }

    @Test
    void aNoLocalSubscriptionDoesNotShowItsOwnersMessages() {
        client.subscribe(1, "prices", "others", SimulatedClient.DURABLE | SimulatedClient.NO_LOCAL, "", 0, reply -> {});
        client.closeConsumer(1, 0, reply -> {});
        broker.storeAllOf("prices");
        publish("prices", message());
        publish("prices", message(false, 4));
        SimulatedClient other = broker.connect("other");
        broker.receipt(then -> other.send(other.handle(DestinationKind.TOPIC, "prices"), message(), then));
        var page = administrator.messages().ofSubscription("shop", "others", MessageListing.FIRST, 9, 0);
        assertThat(page.items())
                .extracting(view -> MessageLayout.sequence(view.encoded(), 0))
                .containsExactly(3L);
    }
}
