package org.larchmq.protocol.larch;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.SessionOutput;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;
import org.larchmq.wire.Frames;

/** A client's end that takes what it is sent when it pleases, and remembers only what it can misuse. */
final class HostileLink implements SessionOutput {
    private final Random random;
    private final Runnable touched;
    private final Map<Integer, Long> lastSequence = new HashMap<>();
    private boolean isTouched;
    boolean writable = true;
    int lastHandle;
    String lastName = "";
    String temporaryQueue = "";
    int temporaryHandle;
    final Map<ErrorCode, Integer> answers = new HashMap<>();

    HostileLink(Random random, java.util.function.Consumer<SessionOutput> touched) {
        this.random = random;
        this.touched = () -> touched.accept(this);
    }

    private void touch() {
        if (isTouched) return;
        isTouched = true;
        touched.run();
    }

    /** Of the last delivery to a consumer; 0 for none. */
    long lastSequence(int consumerId) {
        return lastSequence.getOrDefault(consumerId, 0L);
    }

    @Override
    public boolean isWritable() {
        return writable;
    }

    @Override
    public void deliver(int consumerId, long sequence, int deliveryCount, MessageRef message, Trail trail) {
        touch();
        lastSequence.put(consumerId, sequence);
        if (random.nextInt(20) == 0) writable = false;
    }

    @Override
    public void confirmed(long sendSequence) {
        touch();
        answers.merge(ErrorCode.OK, 1, Integer::sum);
    }

    @Override
    public void refused(long sendSequence, ErrorCode code, String why) {
        touch();
        answers.merge(code, 1, Integer::sum);
    }

    @Override
    public void answered(int requestId, Answer answer) {
        touch();
        Frames.Reply reply = AnswerFrames.of(requestId, answer);
        ErrorCode code = reply.code();
        long value = reply.value();
        String name = reply.name();
        answers.merge(code, 1, Integer::sum);
        if (value > 0 && value < Integer.MAX_VALUE) lastHandle = (int) value;
        if (!name.isEmpty() && name.length() < 200) lastName = name;
        if (name.startsWith("temporary-queue-")) {
            temporaryQueue = name;
            temporaryHandle = (int) value;
        }
    }

    @Override
    public void recall(int consumerId) {
        touch();
    }

    @Override
    public void flush() {
        isTouched = false;
    }

    // There is no connection to close or to pause.

    @Override
    public void close(ErrorCode code, String why) {}

    @Override
    public void hold() {}

    @Override
    public void goOn() {}
}
