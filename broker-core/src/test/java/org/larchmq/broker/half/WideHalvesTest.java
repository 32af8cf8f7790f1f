package org.larchmq.broker.half;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.journal.HalfTerms;
import org.larchmq.broker.session.HalfCheck;
import org.larchmq.broker.session.HalfRequest.Listen;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;

/** Halves with the most messages that one may have. */
class WideHalvesTest {
    private static final int HALVES = 4;

    private final SimulatedBroker broker = SimulatedBroker.on(new SimulatedDisk(1), new SimulatedClock());
    private final SimulatedClient sender = broker.connect();
    private final List<HalfCheck> asked = new ArrayList<>();

    @Test
    void aStepOfTheCheckBackReadsAboutAThousandMessagesAtMost() {
        for (long i = 0; i < HALVES; i++) {
            List<byte[]> messages = LongStream.range(i * HalfTerms.MOST_MESSAGES, (i + 1) * HalfTerms.MOST_MESSAGES)
                    .mapToObj(HalfFixture::message)
                    .toList();
            sender.prepareHalf(HalfFixture.GROUP, sender.queue("orders"), messages, reply -> {});
        }
        sender.onCheck = asked::add;
        sender.half(new Listen(HalfFixture.GROUP, true), reply -> {});
        broker.run();

        broker.advance(SimulatedBroker.SETTINGS.transactional().executeTimeoutMillis());
        assertThat(asked).hasSize(1);
        for (int i = 1; i < HALVES; i++) broker.advance(1);
        assertThat(asked).hasSize(HALVES);
    }
}
