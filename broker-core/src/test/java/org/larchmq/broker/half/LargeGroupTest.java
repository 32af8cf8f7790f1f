package org.larchmq.broker.half;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.Login;
import org.larchmq.broker.session.RecordingLink;
import org.larchmq.broker.session.ScheduleRequest.MessageId;

class LargeGroupTest {
    private static final long SHOP = 1;

    private int visits;

    @Test
    void aQuestionVisitsOnlyTheMemberThatIsAsked() {
        RecordingLink link = new RecordingLink() {
            @Override
            public boolean isWritable() {
                visits++;
                return true;
            }
        };
        Listeners listeners = new Listeners();
        for (int i = 1; i <= 1_000; i++) listeners.add(SHOP, new Client(i, "", new Login("alice", "", "", ""), link));
        assertThat(listeners.ask(SHOP, 900, new MessageId(7, 1)).number()).isEqualTo(900);
        assertThat(listeners.ask(SHOP, 0, new MessageId(7, 2)).number()).isEqualTo(1);
        assertThat(visits).isEqualTo(2);
    }
}
