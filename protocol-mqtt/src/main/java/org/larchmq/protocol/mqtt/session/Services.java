package org.larchmq.protocol.mqtt.session;

import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.MqttSubscriptions;
import org.larchmq.broker.session.RecordStore;
import org.larchmq.protocol.connection.Leadership;
import org.larchmq.protocol.mqtt.retained.RetainedMessages;

/** What all sessions share during one term of leadership. */
@NullMarked
public record Services(
        Leadership leadership,
        RecordStore store,
        RetainedMessages retained,
        RetainedWrites retainedWrites,
        SharedSubscriptions shared,
        RedundantCopies redundantCopies,
        Incidents incidents,
        SessionPolicy policy) {
    public MqttSubscriptions subscriptions() {
        return leadership.door().mqttSubscriptions();
    }

    /** Runs a task when all records so far are durable, unless the leadership has ended by then. */
    public void whenDurable(Runnable task) {
        store.whenDurable(() -> leadership.execute(task));
    }
}
