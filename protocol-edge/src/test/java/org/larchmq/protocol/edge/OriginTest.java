package org.larchmq.protocol.edge;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class OriginTest {

    @Test
    void anotherMachineIsNotLocalAndIsPrivateOnlyWithTls() throws Exception {
        InetAddress other = InetAddress.getByName("192.0.2.1");
        assertThat(new Origin(other, false, List.of()).isPrivate()).isFalse();
        assertThat(new Origin(other, true, List.of()).isPrivate()).isTrue();
        assertThat(new Origin(other, true, List.of()).caller("alice", false).isLoopback())
                .isFalse();
    }
}
