package org.larchmq.broker.shard;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.larchmq.broker.session.HalfRequest.Decide;
import org.larchmq.broker.session.HalfRequest.Knowledge;
import org.larchmq.broker.session.HalfRequest.Listen;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.checker.HistoryRecord;
import org.larchmq.checker.Mid;
import org.larchmq.checker.Op;
import org.larchmq.checker.Phase;

/**
 * Half messages in the lives of a shard that dies: each is decided several times, by its sender and by who is asked, and by
 * somebody who wants it otherwise.
 */
final class HalvesInCrashes {
    private static final String GROUP = "shop";
    private static final int MOST_MESSAGES = 3;
    private static final long FIRST_PRODUCER = 50_000_000;

    private final Recorder recorder;
    private final Random random;
    private final boolean secondDecisionWins;
    private final List<Half> halves = new ArrayList<>();
    private final Deque<Half> asked = new ArrayDeque<>();
    private SimulatedClient client;

    /** Writes the history. */
    interface Recorder {
        HistoryRecord.Builder of(Op op, Phase phase);

        void add(HistoryRecord.Builder record);

        byte[] keyed(Mid mid, byte[] message);
    }

    private static final class Half {
        final String tx;
        final MessageId id;
        boolean isDecided;

        Half(String tx, MessageId id) {
            this.tx = tx;
            this.id = id;
        }
    }

    HalvesInCrashes(Recorder recorder, Random random, boolean secondDecisionWins) {
        this.recorder = recorder;
        this.random = random;
        this.secondDecisionWins = secondDecisionWins;
    }

    void connect(LoadedBroker broker) {
        client = broker.connect();
        asked.clear();
        client.onCheck = check -> {
            for (Half half : halves) if (half.id.equals(check.half())) asked.add(half);
        };
        client.half(new Listen(GROUP, true), reply -> {});
    }

    private Knowledge knowledge() {
        return Knowledge.values()[random.nextInt(Knowledge.values().length)];
    }

    /** @param destination of the queue, as histories name it @param index of the queue, from 0 to 9 */
    void prepare(int handle, String destination, int index) {
        long producer = FIRST_PRODUCER + halves.size() * 10L + index;
        Half half = new Half("half" + halves.size(), new MessageId(producer, 0));
        halves.add(half);
        List<byte[]> messages = new ArrayList<>();
        for (int left = 1 + random.nextInt(MOST_MESSAGES); left > 0; left--) {
            byte[] body = new byte[random.nextInt(600)];
            random.nextBytes(body);
            Mid mid = new Mid("p", "xs" + producer, destination, messages.size());
            for (Phase phase : List.of(Phase.INVOKE, Phase.OK)) {
                recorder.add(recorder.of(Op.SEND, phase)
                        .proc("p")
                        .session(mid.session())
                        .mid(mid)
                        .group(SimulatedLoad.keyOf(mid))
                        .tx(half.tx)
                        .bodyCrc(phase == Phase.INVOKE ? SimulatedLoad.crc(body) : -1));
            }
            byte[] message = SimulatedClient.message(producer, mid.seq(), body, random.nextInt(4) > 0, 4, 0);
            messages.add(recorder.keyed(mid, message));
        }
        recorder.add(recorder.of(Op.HALF, Phase.INVOKE).tx(half.tx));
        client.prepareHalf(GROUP, handle, messages, reply -> {
            boolean isStored = reply.text().isEmpty();
            if (!isStored) halves.set(halves.indexOf(half), new Half(half.tx + " refused", new MessageId(0, 0)));
            recorder.add(recorder.of(Op.HALF, isStored ? Phase.OK : Phase.FAIL).tx(half.tx));
        });
    }

    /** Answers the broker's questions, and decides one of the last halves, perhaps again and otherwise. */
    void decide() {
        while (!asked.isEmpty()) decide(asked.remove(), knowledge(), true);
        if (halves.isEmpty()) return;
        int back = random.nextInt(Math.min(8, halves.size()));
        decide(halves.get(halves.size() - 1 - back), knowledge(), false);
    }

    private void decide(Half half, Knowledge knowledge, boolean isCheck) {
        if (half.id.producerId() == 0) return;
        if (knowledge == Knowledge.COMMITTED)
            recorder.add(recorder.of(Op.COMMIT, Phase.INVOKE).tx(half.tx));
        client.half(new Decide(GROUP, half.id, knowledge, isCheck), reply -> told(half, knowledge, reply.name()));
    }

    private void told(Half half, Knowledge asked, String answer) {
        String outcome = answer.replaceAll("outcome=([a-z_]*).*", "$1").strip();
        if (secondDecisionWins && half.isDecided && asked == Knowledge.ROLLED_BACK) outcome = "rolled_back";
        switch (outcome) {
            case "undecided" -> {}
            case "unknown" ->
                recorder.add(recorder.of(Op.HALF_DECIDED, Phase.INFO).tx(half.tx));
            default -> {
                half.isDecided = true;
                Phase phase = outcome.equals("rolled_back") ? Phase.FAIL : Phase.OK;
                recorder.add(recorder.of(Op.HALF_DECIDED, phase).tx(half.tx).note(answer));
            }
        }
    }

    /** Decides what is left, and asks about everything once more. */
    void end(LoadedBroker broker) {
        connect(broker);
        for (Half half : halves) {
            decide(half, Knowledge.ROLLED_BACK, false);
            broker.run();
        }
    }
}
