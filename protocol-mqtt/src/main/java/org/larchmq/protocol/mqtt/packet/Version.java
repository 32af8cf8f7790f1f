package org.larchmq.protocol.mqtt.packet;

import org.jspecify.annotations.NullMarked;

/** The versions of MQTT. */
@NullMarked
public enum Version {
    V3_1("MQTT 3.1"),
    V3_1_1("MQTT 3.1.1"),
    V5("MQTT 5");

    private final String title;

    Version(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }
}
