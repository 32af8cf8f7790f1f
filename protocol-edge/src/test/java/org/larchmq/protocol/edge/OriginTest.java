package org.larchmq.protocol.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class OriginTest {

    @Test
    void anotherMachineIsNotLocalAndIsPrivateOnlyWithTls() throws Exception {
        InetAddress other = InetAddress.getByName("192.0.2.1");
        assertThat(new Origin(other, false, null).isPrivate()).isFalse();
        assertThat(new Origin(other, true, null).isPrivate()).isTrue();
        assertThat(new Origin(other, true, null).caller("alice", false).isLoopback())
                .isFalse();
    }
}
