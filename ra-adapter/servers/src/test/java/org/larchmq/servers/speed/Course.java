package org.larchmq.servers.speed;

import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Singleton;
import java.util.function.Supplier;

/** Knows the lap that is being run. */
@Singleton
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
public class Course {
    private volatile Lap lap = new Lap(0, 0);

    public Lap prepare(int messages, int workMillis) {
        lap = new Lap(messages, workMillis);
        return lap;
    }

    /** Returns what gives the current lap without a call through the container, which would be measured too. */
    public Supplier<Lap> laps() {
        return () -> lap;
    }
}
