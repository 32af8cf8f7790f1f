package org.larchmq.jms.extension;

import jakarta.jms.Message;
import java.time.Instant;
import java.util.List;
import org.larchmq.jms.internal.error.Unchecked;
import org.larchmq.jms.internal.half.HalfListeners;
import org.larchmq.jms.internal.half.Knowledge;
import org.larchmq.message.MessageLayout;
import org.larchmq.wire.HalfFrames;

/**
 * Messages that are stored, and seen by nobody until somebody decides about all of them. Safe from any thread, for as long as
 * its connection is open.
 */
public final class HalfMessage {
    private final HalfListeners connection;
    private final String group;
    private final HalfFrames.Half half;
    private final Contents contents;

    record Contents(List<Message> messages, Instant preparedAt, int checks) {
        Contents {
            messages = List.copyOf(messages);
        }
    }

    HalfMessage(HalfListeners connection, String group, HalfFrames.Half half, Contents contents) {
        this.connection = connection;
        this.group = group;
        this.half = half;
        this.contents = contents;
    }

    /** The JMSMessageID of the first message, which no other half ever has. */
    public String id() {
        return MessageLayout.messageId(half.producerId(), half.sequence());
    }

    public List<Message> messages() {
        return contents.messages;
    }

    /** When the broker has stored them, by its clock. */
    public Instant preparedAt() {
        return contents.preparedAt;
    }

    /** How often somebody was asked and did not know. */
    public int checks() {
        return contents.checks;
    }

    /** Has the messages delivered, unless somebody has decided before; returns what was decided. */
    public Outcome commit() {
        return decide(Knowledge.COMMITTED);
    }

    /** Forgets the messages, unless somebody has decided before; returns what was decided. */
    public Outcome rollback() {
        return decide(Knowledge.ROLLED_BACK);
    }

    Outcome decide(Knowledge how) {
        return Outcome.parse(Unchecked.get(() -> connection.halves().decide(group, half, how, false)));
    }

    /** Its local transaction runs, and the broker is told so when it asks. */
    void begins() {
        connection.begins(half);
    }

    /** Its local transaction has thrown. */
    void threw(Exception thrown) {
        String what = "The local transaction of " + this + " has thrown; the broker will ask how it has ended";
        connection.applicationFailures().warn("LMQ622 " + what, thrown);
    }

    void ended() {
        connection.ended(half);
    }

    @Override
    public String toString() {
        return "HalfMessage[" + id() + "]";
    }
}
