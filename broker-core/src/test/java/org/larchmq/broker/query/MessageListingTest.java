package org.larchmq.broker.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.StoredView;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

class MessageListingTest {
    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient client = broker.connect();
    private final int orders = client.queue("orders");
    private final MessageListing listing = broker.shard.administrator().messages();

    /** Sends a message whose timestamp is its number. */
    private void send(long number, boolean persistent, int priority) {
        byte[] message = SimulatedClient.message(7, number, new byte[100], persistent, priority, 0);
        ByteBuffer.wrap(message).putLong(MessageLayout.TIMESTAMP, number);
        assertThat(broker.receipt(then -> client.send(orders, message, then))).isEqualTo(ErrorCode.OK);
    }

    private Page<StoredView> page(String from, long sinceMillis, int limit) {
        return listing.page(new MessageListing.Search("orders", MessageFilter.ALL, sinceMillis, 10), from, limit);
    }

    private List<Long> numbers(String from, long sinceMillis, int limit) {
        List<Long> numbers = new ArrayList<>();
        for (String next = from; !next.isEmpty(); ) {
            Page<StoredView> page = page(next, sinceMillis, limit);
            page.items().forEach(message -> numbers.add(MessageLayout.sequence(message.encoded(), 0)));
            next = page.next();
        }
        return numbers;
    }

    @Test
    void messagesAreListedInTheOrderOfDeliveryAndTakenByNobody() {
        for (int i = 1; i <= 250; i++) send(i, i % 2 == 0, i % 3);
        List<Long> listed = numbers(MessageListing.FIRST, 0, 7);
        client.consume(1, DestinationKind.QUEUE, "orders", "", 1000, reply -> {});
        broker.run();
        assertThat(listed).hasSize(250).startsWith(2L, 5L).endsWith(249L);
        assertThat(client.deliveries).hasSize(250).noneMatch(SimulatedClient.Delivery::redelivered);
    }

    @Test
    void aListBeginsAtATimeInEveryPriority() {
        for (int i = 1; i <= 100; i++) send(i, i % 2 == 0, i % 3);
        assertThat(numbers(MessageListing.FIRST, 95, 2)).containsExactly(95L, 98L, 97L, 100L, 96L, 99L);
        assertThat(numbers(MessageListing.FIRST, 101, 2)).isEmpty();
    }

    @Test
    void theLastPageIsFullDespiteSettledMessagesInIt() {
        for (int i = 1; i <= 100; i++) send(i, true, 4);
        broker.answer(then -> client.admin("change purge\t1\t4L98\torders", then));
        assertThat(numbers(MessageListing.beforeLast(3), 0, 3)).containsExactly(97L, 98L, 100L);
    }

    @Test
    void theLastMessagesAreThoseOfTheLowestPriorityWhetherInMemoryOrInTheLog() {
        for (int i = 1; i <= 30; i++) send(i, i > 10, i > 20 ? 5 : 4);
        assertThat(numbers(MessageListing.beforeLast(3), 0, 100))
                .endsWith(18L, 19L, 20L)
                .doesNotContain(30L);
        assertThat(numbers(MessageListing.beforeLast(22), 0, 100)).hasSize(22).startsWith(29L, 30L, 1L);
    }

    @Test
    void aPlaceNamesOneMessageAndNoOtherWhenThatIsGone() {
        for (int i = 1; i <= 9; i++) send(i, i % 2 == 0, i % 3);
        for (StoredView message : page(MessageListing.FIRST, 0, 9).items()) {
            assertThat(page(message.place(), 0, 9).items()).containsExactly(message);
            broker.answer(then -> client.admin("change purge\t9\t" + message.place() + "\torders", then));
            assertThat(page(message.place(), 0, 9).items()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "4-1", "10-0-0", "4--1-0", "4-1-99999999999999999999"})
    void whatIsNoPositionIsRefused(String from) {
        assertThatThrownBy(() -> page(from, 0, 1)).hasMessageContaining("cursor looks like");
    }

    @Test
    void aPositionPastTheEndFindsNothing() {
        send(1, true, 4);
        send(2, false, 4);
        assertThat(numbers("4-9223372036854775807-9223372036854775807", 0, 1)).isEmpty();
    }

    @Test
    void aLargeBodyIsReadPartByPart() {
        byte[] body = new byte[100_000];
        new Random(1).nextBytes(body);
        client.sendLarge(0, orders, SimulatedClient.message(7, 1, body, true, 4, 0), code -> {});
        broker.run();
        assertThat(page("4L0", 0, 1).items().get(0).bodyBytes()).isEqualTo(body.length);
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        for (int part = 0; part < 100; part++)
            listing.bodyPart(MessageSource.queue("orders"), "4L0", part).ifPresent(read::writeBytes);
        assertThat(read.toByteArray()).isEqualTo(body);
    }

    @Test
    void aDeadLetterQueueIsSearchedForATimeMessageByMessage() {
        int deadLetters = client.queue("DLQ");
        for (long time : List.of(1000L, 800L, 801L)) {
            byte[] message = SimulatedClient.message(7, time, new byte[100], true, 4, 0);
            ByteBuffer.wrap(message).putLong(MessageLayout.TIMESTAMP, time);
            assertThat(broker.receipt(then -> client.send(deadLetters, message, then)))
                    .isEqualTo(ErrorCode.OK);
        }
        var search = new MessageListing.Search("DLQ", MessageFilter.ALL, 900, 10);
        assertThat(listing.page(search, MessageListing.FIRST, 9).items())
                .extracting(StoredView::place)
                .containsExactly("4L0");
    }

    @Test
    void aListFromATimeLeavesOutEarlierMessagesThatCameLater() {
        for (long time : List.of(1L, 10L, 11L, 12L, 2L)) send(time, true, 4);
        assertThat(numbers(MessageListing.FIRST, 10, 2)).containsExactly(10L, 11L, 12L);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void theLastMessagesHaveNoGapHoweverLogAndMemoryAreMixed(long seed) {
        Random random = new Random(seed);
        for (int i = 1; i <= 60; i++) send(i, random.nextInt(4) > 0 == i > 30, random.nextInt(2));
        for (StoredView message : page(MessageListing.FIRST, 0, 60).items()) {
            if (random.nextInt(4) == 0)
                broker.answer(then -> client.admin("change purge\t1\t" + message.place() + "\torders", then));
        }
        List<Long> all = numbers(MessageListing.FIRST, 0, 7);
        for (int last = 1; last <= all.size(); last++) {
            List<Long> listed = numbers(MessageListing.beforeLast(last), 0, 7);
            assertThat(listed)
                    .hasSizeGreaterThanOrEqualTo(last)
                    .isEqualTo(all.subList(all.size() - listed.size(), all.size()));
        }
    }
}
