package org.larchmq.cluster.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.larchmq.cluster.group.TestChannels.until;

import java.util.List;
import org.jgroups.JChannel;
import org.jgroups.protocols.pbcast.GMS;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A merge needs messages that no other step sends: JGroups must still be able to read them. */
@Tag("slow")
class MergeTest {
    @AutoClose
    private final TestChannels channels = new TestChannels();

    @Test
    void twoViewsMergeAndGreetingsReachTheOtherSide() throws Exception {
        Sightings ofSecond = new Sightings(gone -> {});
        Sightings ofThird = new Sightings(gone -> {});
        JChannel first = channels.alone(new Sightings(gone -> {}));
        JChannel second = channels.joining(first, ofSecond);
        JChannel third = channels.alone(ofThird);
        assertThat(third.getView().getMembers()).containsExactly(third.getAddress());

        channels.merge();

        until(() -> channels.hasSent(GMS.GmsHeader.INSTALL_MERGE_VIEW));
        until(() -> {
            first.send(Sightings.greeting("first:1"));
            second.send(Sightings.greeting("second:2"));
            third.send(Sightings.greeting("third:3"));
            return ofSecond.addresses().contains("third:3")
                    && ofThird.addresses().containsAll(List.of("first:1", "second:2"));
        });
    }
}
