package org.larchmq.broker.session;

import java.util.ArrayList;
import java.util.List;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;

/** A client's link that writes down what it is told, as text. */
public class RecordingLink implements SessionOutput {
    private final List<String> said;
    private final String name;
    public boolean writable = true;

    public RecordingLink() {
        this("", new ArrayList<>());
    }

    /** @param said what all links that share it are told, in its order, each with the link's name */
    public RecordingLink(String name, List<String> said) {
        this.name = name.isEmpty() ? "" : name + " ";
        this.said = said;
    }

    /** What was said since the last call. */
    public List<String> take() {
        List<String> all = List.copyOf(said);
        said.clear();
        return all;
    }

    private void say(String text) {
        said.add(name + text);
    }

    @Override
    public boolean isWritable() {
        return writable;
    }

    @Override
    public void deliver(int consumerId, long sequence, int deliveryCount, MessageRef message, Trail trail) {
        int lastByte = message.buffer().get(message.at() + message.size() - 1);
        say("deliver " + consumerId + ":" + sequence + " body " + lastByte + " count " + deliveryCount);
    }

    @Override
    public void confirmed(long sendSequence) {
        say("receipt " + sendSequence);
    }

    @Override
    public void refused(long sendSequence, ErrorCode code, String why) {
        say("refused " + sendSequence + " " + code);
    }

    @Override
    public void answered(int requestId, Answer answer) {
        say("answer " + requestId + " " + answer);
    }

    @Override
    public void recall(int consumerId) {
        say("recall " + consumerId);
    }

    @Override
    public void sendWindow(int bytes) {
        say("window " + bytes);
    }

    @Override
    public void flush() {}

    // There is no connection to close or to pause.

    @Override
    public void close(ErrorCode code, String why) {}

    @Override
    public void hold() {}

    @Override
    public void goOn() {}
}
