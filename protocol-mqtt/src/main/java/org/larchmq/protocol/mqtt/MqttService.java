package org.larchmq.protocol.mqtt;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.loop.ShardLoop;
import org.larchmq.broker.session.RecordStore;
import org.larchmq.protocol.connection.Leadership;
import org.larchmq.protocol.mqtt.retained.RetainedMessages;
import org.larchmq.protocol.mqtt.session.Incidents;
import org.larchmq.protocol.mqtt.session.RedundantCopies;
import org.larchmq.protocol.mqtt.session.RetainedWrites;
import org.larchmq.protocol.mqtt.session.Services;
import org.larchmq.protocol.mqtt.session.SessionLoader;
import org.larchmq.protocol.mqtt.session.Sessions;
import org.larchmq.protocol.mqtt.session.SharedSubscriptions;

/** MQTT during one term of leadership. Clients and operators wait until the records are loaded. */
@NullMarked
final class MqttService {
    private final Services services;
    private final Sessions sessions;
    private final List<Runnable> awaitingLoad = new ArrayList<>();
    private boolean isLoaded;

    MqttService(Leadership leadership, MqttSettings settings) {
        RecordStore store = leadership.door().mqttRecords();
        var retained = new RetainedMessages(store, settings.retained(), leadership::timeMillis, loopOf(leadership));
        this.services = new Services(
                leadership,
                store,
                retained,
                new RetainedWrites(retained, leadership.door()),
                new SharedSubscriptions(),
                new RedundantCopies(),
                new Incidents(),
                settings.policy());
        store.retainWith(new ProducerRetainer(services, settings.maxPacketBytes()));
        this.sessions = new Sessions(services, settings.maxSessions(), settings.willGraceMillis());
    }

    private static ShardLoop loopOf(Leadership leadership) {
        return new ShardLoop() {
            @Override
            public void execute(Runnable task) {
                leadership.execute(task);
            }

            @Override
            public void executeLater(Runnable task, long delayMillis) {
                leadership.schedule(task, delayMillis);
            }
        };
    }

    void load() {
        new SessionLoader(services, sessions).load(() -> {
            isLoaded = true;
            awaitingLoad.forEach(Runnable::run);
            awaitingLoad.clear();
        });
    }

    void whenLoaded(Runnable task) {
        if (isLoaded) task.run();
        else awaitingLoad.add(task);
    }

    Services services() {
        return services;
    }

    Sessions sessions() {
        return sessions;
    }

    void close() {
        services.retained().close();
        ProducerRetainer.refuseAll(services.leadership().door());
    }
}
