package org.larchmq.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.MessageSource;
import org.larchmq.broker.session.SeekRequest;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.message.DestinationKind;

class ReplicatedRetentionTest {
    private BrokerStory story;

    @Test
    void newReplicaReplaysTheSameMessagesAfterRelocationAndFailover() {
        BrokerSimulation.quietly(this::replayOnNewReplica);
    }

    private void replayOnNewReplica() {
        story = new BrokerStory();
        story.client.admin("destination set queue://orders\tretention.time\t7d", reply -> {});
        story.leader.run();
        long middle = story.leader.member.machine.currentTimeMillis() + 500;
        for (int n = 0; n < 300; n++) story.client.send(story.queue(), order(n, 10, 0), code -> {});
        story.client.send(story.queue(), order(300, 10, middle + 100), code -> {});
        story.leader.advance(1_500);
        story.client.sendLarge(0, story.queue(), order(301, 40_000, 0), code -> {});
        story.client.commit(1, List.of(story.queue()), List.of(order(302, 10, 0)), reply -> {});
        List<String> first = drain("orders");
        assertThat(first).hasSize(303);

        long end = story.leader.member.store().log().endOffset();
        for (int i = 0; i < 10; i++) {
            for (int n = 0; n < 8; n++)
                story.client.send(story.client.queue("traffic"), order(n, 10_000, 0), code -> {});
            drain("traffic");
        }
        SimulatedMember fresh = story.follower();
        fresh.empty();
        story.end();
        assertThat(fresh.store().log().startOffset())
                .as("it has only relocated copies")
                .isGreaterThan(end);
        story.cluster.moveLeader(story.leader.member, fresh.id);
        story.connect();
        assertThat(story.leader.member).isSameAs(fresh);
        seek(new SeekRequest.AtTime(middle));
        assertThat(drain("orders")).isEqualTo(first.subList(300, 303));

        seek(new SeekRequest.Beginning());
        fresh.kill(true);
        story.connect();
        assertThat(drain("orders")).isEqualTo(first);
        story.end();
    }

    private static byte[] order(int number, int bodyBytes, long dueMillis) {
        byte[] body = new byte[bodyBytes];
        new Random(number).nextBytes(body);
        return SimulatedClient.keyed("account", SimulatedClient.message(1, number, body, true, 4, 0, null, dueMillis));
    }

    private void seek(SeekRequest.Position to) {
        story.client.seek(
                new SeekRequest(MessageSource.queue("orders"), to, false, false),
                reply -> assertThat(reply.text()).isEmpty());
        story.leader.run();
    }

    private List<String> drain(String queue) {
        List<String> received = new ArrayList<>();
        SimulatedClient consumer = story.leader.connect();
        consumer.onDelivery = delivery -> {
            received.add(delivery.messageSequence() + " " + Arrays.hashCode(delivery.body()));
            consumer.acknowledge(false, reply -> {}, new long[] {1, delivery.sequence(), 1});
        };
        consumer.consume(1, DestinationKind.QUEUE, queue, "", 1_000, reply -> {});
        story.leader.advance(1_000);
        consumer.disconnect();
        return received;
    }
}
