package org.larchmq.broker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.session.OnReturn;
import org.larchmq.broker.session.PositionAnswer.Batch;
import org.larchmq.broker.session.PositionRequest;
import org.larchmq.broker.session.PositionRequest.Commit;
import org.larchmq.broker.session.PositionRequest.CommitMode;
import org.larchmq.broker.session.PositionRequest.Fail;
import org.larchmq.broker.session.PositionRequest.Read;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.shard.Reply;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;

/** One group consumes two topics, and alice may consume only one of them. Destinations are not created on first use. */
class RetryPermissionTest extends GuardFixture {
    private static final String RETRIES = "%RETRY%g", OPEN = "orders", SECRET = "hr.salaries";

    private SimulatedClient alice;
    private SimulatedClient owner;

    @BeforeEach
    void sendToBothTopics() {
        owner = broker.connectAs(Caller.OWNER);
        for (String topic : List.of(SECRET, OPEN)) {
            ask(owner, new PositionRequest.Open(topic, "g@" + topic));
            send(owner, owner.handle(DestinationKind.TOPIC, topic));
        }
        broker.stop();
        BrokerSettings settings = SimulatedBroker.SETTINGS.with(access);
        var declaredOnly = new BrokerSettings.Destinations(
                false, Map.of(), settings.destinations().rules());
        broker = new SimulatedBroker(disk, clock, false, settings.with(declaredOnly));
        owner = broker.connectAs(Caller.OWNER);
        alice = broker.connectAs("alice");
    }

    private Reply ask(SimulatedClient client, PositionRequest request) {
        return broker.answer(then -> client.session.positions(client.request(then), request));
    }

    private ErrorCode fail(SimulatedClient client, String topic, int maxDeliveries) {
        return ask(client, new Fail(topic, "g@" + topic, 0, 0, "", 0, maxDeliveries, new OnReturn(0, "", "")))
                .code();
    }

    private static Read read(String topic, String selector) {
        return new Read(topic, "g@" + topic, 0, 0, selector, true, 10, 10_000, 0);
    }

    private List<String> origins(SimulatedClient client, String topic) {
        Batch batch = (Batch) ask(client, read(topic, "")).answer();
        return batch.messages().stream().map(each -> each.trail().originName()).toList();
    }

    @Test
    void consumeOnTheTopicIsEnoughToRetryAndOnTheQueueToReadDeadLetters() {
        allowOnly("consume", OPEN);
        assertThat(ask(alice, new PositionRequest.Open(RETRIES, "g@" + RETRIES)).text())
                .isEmpty();
        assertThat(fail(alice, OPEN, 2)).isEqualTo(ErrorCode.OK);
        assertThat(origins(alice, RETRIES)).containsExactly(OPEN);
        assertThat(fail(alice, RETRIES, 2)).isEqualTo(ErrorCode.OK);
        allowOnly("consume", "topic://*");
        assertThat(ask(alice, read("%DLQ%g", "")).code()).isEqualTo(ErrorCode.AUTHORIZATION);
        allowOnly("consume", "queue://DLQ");
        assertThat(origins(alice, "%DLQ%g")).containsExactly(OPEN);
        assertThat(ask(alice, new PositionRequest.Open("%DLQ%new", "g@%DLQ%new"))
                        .text())
                .isEmpty();
    }

    @Test
    void retryOfAForbiddenTopicIsNeitherReadNorFailedNorSkipped() {
        allowOnly("consume", "topic://*"); // matches the retry topic's name too
        assertThat(fail(alice, SECRET, 0)).isEqualTo(ErrorCode.AUTHORIZATION);
        fail(owner, SECRET, 0);
        fail(alice, OPEN, 0);
        assertThat(origins(alice, RETRIES)).containsExactly(OPEN);
        assertThat(fail(alice, RETRIES, 1)).isEqualTo(ErrorCode.AUTHORIZATION);
        assertThat(ask(alice, read(RETRIES, "salary > 9")).code()).isEqualTo(ErrorCode.AUTHORIZATION);
        assertThat(consume(alice, 1, DestinationKind.TOPIC, RETRIES)).isEqualTo(ErrorCode.AUTHORIZATION);
        ask(alice, new Commit(RETRIES, "g@" + RETRIES, 0, 2, CommitMode.ADVANCE));
        ask(alice, new Commit(RETRIES, "g@" + RETRIES, 0, 0, CommitMode.SET));
        assertThat(origins(owner, RETRIES)).isEmpty();
        assertThat(origins(owner, SECRET)).containsExactly(SECRET);
    }
}
