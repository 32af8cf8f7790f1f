package org.larchmq.jms.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.CompletionListener;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.larchmq.checker.waiting.Await;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.jms.internal.options.LarchUri;
import org.larchmq.jms.internal.options.Option;
import org.larchmq.message.ByteReader;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.MessageRef;
import org.larchmq.routing.PlacementRule;
import org.larchmq.routing.Routes;
import org.larchmq.routing.SlotTable;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.RouteFrames;
import org.larchmq.wire.SendFrame;

/** Sends in flight during a placement change, against a scripted broker. A message's priority identifies it. */
@Timeout(60)
class ReroutingTest {
    private static final PlacementRule SEALED = Routes.SINGLE
            .ruleFor("q")
            .prepare("q", SlotTable.wholeOn("b"), PlacementRule.Intent.CREATE, 1)
            .advance(2);

    private final List<Object> completions = new CopyOnWriteArrayList<>();
    private final List<String> sentIds = new ArrayList<>();
    private FakeBroker broker;
    private LarchConnection connection;
    private Session session;
    private MessageProducer producer;

    private void open(String sendTimeout) throws Exception {
        broker = new FakeBroker().start();
        LarchUri uri = LarchUri.parse(broker.failoverUri(""));
        connection = LarchConnection.open(uri.withOptions(uri.options().with(Option.SEND_TIMEOUT, sendTimeout)));
        session = connection.createSession();
        producer = session.createProducer(session.createQueue("q"));
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        broker.close();
    }

    @Test
    void refusedSendsGoAgainInOrderAndBeforeNewOnes() throws Exception {
        open("60s");
        for (int i = 1; i <= 3; i++) sendAsync(i);
        assertThat(arrivals(3)).containsExactly(1, 2, 3);
        broker.confirm(1, 1);
        push(SEALED.cancel(3));
        var next = CompletableFuture.runAsync(() -> Unchecked.run(() -> sendAsync(4)));

        broker.refuse(2, ErrorCode.STALE_ROUTE, "moved");
        assertThat(arrivals(1)).containsExactly(2);
        assertThat(next).as("waits for the outcome of the third").isNotDone();
        broker.refuse(3, ErrorCode.STALE_ROUTE, "moved");
        assertThat(arrivals(2)).containsExactly(3, 4);

        broker.confirm(4, 3);
        Await.until("all are complete", () -> completions.size() == 4);
        assertThat(sentIds).doesNotHaveDuplicates();
        assertThat(completions).containsExactly(sentIds.get(0), sentIds.get(3), sentIds.get(4), sentIds.get(5));
    }

    @Test
    void anIdleSessionReroutesWhenTheSealEnds() throws Exception {
        open("60s");
        sendAsync(1);
        arrivals(1);
        push(SEALED);
        broker.refuse(1, ErrorCode.STALE_ROUTE, "moved");
        push(SEALED.cancel(3));
        assertThat(arrivals(1)).containsExactly(1);
        broker.confirm(2, 1);
    }

    @Test
    void aSendToASealedSlotFailsAfterTheTimeout() throws Exception {
        open("100ms");
        push(SEALED);
        assertThatThrownBy(() -> producer.send(session.createMessage()))
                .hasMessageContaining("was not sent")
                .hasMessageContaining("queue://q");
        assertThat(broker.count(FrameType.SEND)).isZero();
    }

    @Test
    void aHandleIsOpenedAgainWhenItsRouteVersionReturns() throws Exception {
        open("60s");
        assertThat(broker.opens()).isOne();
        push(SEALED.cancel(3));
        broker.send(out -> RouteFrames.encodeRoutes(new Routes(4, List.of(), List.of(), List.of()), out));
        Await.until(
                "the rule is gone", () -> connection.core().shards().routes().version() == 4);

        sendAsync(1);
        arrivals(1);
        broker.confirm(1, 1);
        assertThat(broker.opens()).isEqualTo(2);
    }

    private void push(PlacementRule rule) throws Exception {
        broker.send(
                out -> RouteFrames.encodeRoutes(new Routes(rule.version(), List.of(), List.of(rule), List.of()), out));
        Await.until(
                "the client has the routes",
                () -> connection.core().shards().routes().version() == rule.version());
    }

    private void sendAsync(int priority) throws JMSException {
        producer.send(session.createMessage(), DeliveryMode.PERSISTENT, priority, 0, new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                completions.add(Unchecked.get(message::getJMSMessageID));
            }

            @Override
            public void onException(Message message, Exception e) {
                completions.add(e);
            }
        });
    }

    private List<Integer> arrivals(int count) throws InterruptedException {
        List<Integer> priorities = new ArrayList<>();
        while (priorities.size() < count) {
            ByteReader in = broker.expect(FrameType.SEND).body();
            in.skip(SendFrame.COUNT_AT);
            for (int left = in.getInt(); left > 0; left--) {
                in.getInt(); // the handle
                int size = in.getSize();
                var message = new MessageRef(in.buffer(), in.position(), size);
                priorities.add(message.priority());
                sentIds.add(MessageLayout.messageId(message.producerId(), message.sequence()));
                in.skip(size);
            }
        }
        return priorities;
    }
}
