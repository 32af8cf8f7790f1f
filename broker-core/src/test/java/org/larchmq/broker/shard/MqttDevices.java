package org.larchmq.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.larchmq.broker.session.ConsumerRequest;
import org.larchmq.broker.session.MqttTerms;
import org.larchmq.broker.state.Destination;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.store.catalog.DataDirectory;

/** A simulated broker with sessions like those that the MQTT protocol opens. Each has one consumer, with the id 1. */
public abstract class MqttDevices extends PricesQueue {
    protected SimulatedClient device(String clientId) {
        SimulatedClient client = broker.connect(clientId);
        client.session.client().protocol(MqttTerms.PROTOCOL + "+ws");
        return client;
    }

    protected SimulatedClient subscribe(String clientId, String filter, int credit) {
        return subscribe(device(clientId), filter, MqttTerms.of(filter, true), credit);
    }

    protected SimulatedClient subscribe(
            SimulatedClient client, String filter, ConsumerRequest.Terms terms, int credit) {
        var request = new ConsumerRequest(
                1,
                new ConsumerRequest.Source(DestinationKind.TOPIC, filter, "", true),
                terms,
                ConsumerRequest.Handling.ACKNOWLEDGED,
                new ConsumerRequest.Credit(credit, 1 << 30));
        succeed(then -> client.session.consume(client.request(then), request));
        return client;
    }

    protected SimulatedClient subscribeWithJms(String filter, int credit) {
        return subscribe(broker.connect(""), filter, new ConsumerRequest.Terms("audit", true, true, false), credit);
    }

    protected ErrorCode tryPublish(SimulatedClient client, String topic, Draft draft) {
        int handle = client.handle(DestinationKind.TOPIC, topic);
        return broker.receipt(then -> client.send(handle, encode(draft), then));
    }

    protected void publish(SimulatedClient client, String topic, int count, Draft draft) {
        for (int i = 0; i < count; i++) {
            assertThat(tryPublish(client, topic, draft)).isEqualTo(ErrorCode.OK);
            broker.advance(1);
        }
    }

    protected List<Long> drain(SimulatedClient client) {
        client.credit(1, 100_000);
        pass(1_000);
        return received(client);
    }

    @Override
    protected void set(String setting, String value) {
        broker.administer(admin -> admin.changes().set("topic://#", setting, value));
    }

    protected Destination topic(String name) {
        return broker.shard.state().find(true, name);
    }

    protected void pass(long millis) {
        for (int i = 0; i < 20; i++) broker.advance(millis / 20);
    }

    protected void restartWithoutCatalog() {
        disk = disk.afterPowerLoss();
        for (String path : disk.paths()) if (path.startsWith(DataDirectory.CATALOG)) disk.delete(path);
        start();
    }
}
