package remoting;

import java.util.List;
import java.util.Map;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;

/** Tag and SQL92 filters, which apply when a message is read. */
@SuppressWarnings("deprecation")
final class Filters extends Fixture {
    private Member member(MessageSelector filter) throws Exception {
        return member(new DefaultMQPushConsumer(group), topic, filter);
    }

    /** A body of the form "TAG AMOUNT" gives the message that tag and property. */
    private void sendTagged(MessageQueue queue, String... bodies) throws Exception {
        for (String body : bodies) {
            Message message = message(body);
            message.setTags(body.split(" ")[0]);
            message.putUserProperty("amount", body.split(" ")[1]);
            send(queue, message);
        }
    }

    @Scenario
    void changedFilterAppliesToTheBacklog() throws Exception {
        MessageQueue queue = createQueue();
        sendTagged(queue, "refunded 1", "paid 2");
        deploy(MessageSelector.byTag("paid"), "paid 2");
        sendTagged(queue, "refunded 3", "lost 4", "paid 5");
        deploy(MessageSelector.byTag("paid || refunded"), "refunded 3", "paid 5");
        sendTagged(queue, "paid 6", "lost 7", "refunded 8", "paid 10");
        deploy(MessageSelector.bySql("amount between 7 and 10 and TAGS <> 'refunded'"), "lost 7", "paid 10");
        sendTagged(queue, "paid 9", "refunded 11");
        deploy(MessageSelector.bySql("amount > 10"), "refunded 11");
        sendTagged(queue, "lost 0");
        deploy(MessageSelector.byTag("*"), "lost 0");
    }

    private void deploy(MessageSelector filter, String... expected) throws Exception {
        member(filter).start().expectExactly(List.of(expected)).stop();
    }

    @Scenario
    void runningConsumerChangesItsTags() throws Exception {
        MessageQueue queue = createQueue();
        sendTagged(queue, "refunded 1", "kept 2");
        Member member = member(MessageSelector.byTag("paid || kept")).start().expectExactly(List.of("kept 2"));
        member.consumer.subscribe(topic, "refunded || kept");
        // The pull that is waiting still has the old filter; this message ends it.
        sendTagged(queue, "kept 3");
        member.awaitMessages(2);
        sendTagged(queue, "paid 4", "refunded 5");
        member.expectExactly(List.of("kept 2", "kept 3", "refunded 5"));
    }

    @Scenario
    void eachPullHasItsOwnFilter() throws Exception {
        MessageQueue queue = createQueue();
        sendTagged(queue, "Aa 1", "BB 2", "it's 30", "Aa 4.5"); // Aa and BB have the same hash code
        send(queue, message("untagged"));
        DefaultMQPullConsumer consumer = puller();
        Map<MessageSelector, List<Long>> matches = Map.of(
                MessageSelector.byTag("Aa"), List.of(0L, 3L),
                MessageSelector.byTag(" BB||it's "), List.of(1L, 2L),
                MessageSelector.byTag("aa"), List.of(),
                MessageSelector.byTag(""), List.of(0L, 1L, 2L, 3L, 4L),
                MessageSelector.bySql("amount is null"), List.of(4L),
                MessageSelector.bySql("amount > 4.0"), List.of(2L, 3L),
                MessageSelector.bySql("amount = '2' or amount = 30"), List.of(1L, 2L),
                MessageSelector.bySql("TAGS in ('BB', 'it''s')"), List.of(1L, 2L),
                MessageSelector.bySql("TAGS is not null and not (TAGS = 'Aa')"), List.of(1L, 2L));
        for (var match : matches.entrySet()) {
            String filter = match.getKey().getExpression();
            expect(filter + match.getValue(), filter + offsets(drain(consumer, queue, 0, match.getKey())));
        }
    }

    @Scenario
    void sqlMatchesPartsOfStrings() throws Exception {
        MessageQueue queue = createQueue();
        sendTagged(queue, "paid 1", "unpaid 2", "pa_d 3");
        DefaultMQPullConsumer consumer = puller();
        Map<String, List<Long>> matches = Map.of(
                "TAGS contains 'a_'", List.of(2L),
                "TAGS STARTSWITH 'pa'", List.of(0L, 2L),
                "TAGS not endswith 'paid' or amount = 1", List.of(0L, 2L));
        for (var match : matches.entrySet())
            expect(match.getValue(), offsets(drain(consumer, queue, 0, MessageSelector.bySql(match.getKey()))));
    }

    @Scenario
    void matchBehindManyOtherMessagesIsFound() throws Exception {
        MessageQueue queue = createQueue();
        fill(queue, 0, 10_000);
        sendTagged(queue, "rare 1");
        MessageSelector rare = MessageSelector.byTag("rare");
        expect(List.of(10_000L), offsets(drain(puller(group + "-pull"), queue, 0, rare)));
        deploy(rare, "rare 1");
    }

    @Scenario(slow = true)
    void offsetPassesMessagesThatDoNotMatch() throws Exception {
        MessageQueue queue = createQueue();
        Member member = member(MessageSelector.byTag("paid")).start().awaitQueues(1);
        sendTagged(queue, "paid 1", "lost 2", "lost 3");
        await(3L, () -> committed(group, queue));
        member.expectExactly(List.of("paid 1"));
    }

    @Scenario
    void invalidSqlIsRefused() throws Exception {
        MessageQueue queue = createQueue();
        MessageSelector invalid = MessageSelector.bySql("amount between");
        expect(true, isRefused(() -> member(invalid).start()));
        DefaultMQPullConsumer consumer = puller(group + "-pull");
        expect(differs("Pull with invalid SQL", false, true), isRefused(() -> consumer.pull(queue, invalid, 0, 32)));
    }
}
