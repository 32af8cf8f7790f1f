package org.larchmq.broker.upkeep;

import java.util.concurrent.Executor;
import org.larchmq.broker.state.Schedule;

/**
 * Has a follower tidy its schedule, as a leader does while it looks for messages that are due. No entry tells of that. The
 * messages of a deleted destination would keep the follower's log until their delivery time, and one waiting message would keep
 * the pages of thousands that were cancelled. Works in steps. Shard thread only.
 */
final class ScheduleTidying {
    private final Schedule schedule;
    private final Executor steps;
    private boolean isAtWork;

    ScheduleTidying(Schedule schedule, Executor steps) {
        this.schedule = schedule;
        this.steps = steps;
    }

    /** Begins, unless it is at work or the schedule is empty. */
    void start() {
        if (isAtWork || schedule.isIdle()) return;
        isAtWork = true;
        steps.execute(this::step);
    }

    private void step() {
        isAtWork = false; // a step that fails is tried again after the next checkpoint
        if (schedule.tidyFully()) start();
    }
}
