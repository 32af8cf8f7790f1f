package org.larchmq.cluster.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.NioMessage;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.AuthHeader;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.SeqnoList;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.cluster.link.MutualTls;
import org.larchmq.cluster.member.SaidInLog;
import org.larchmq.tls.SelfSigned;
import org.larchmq.tls.TlsFiles;

class GroupTest {
    private final List<Group> groups = new ArrayList<>();
    private final List<String> suspected = new CopyOnWriteArrayList<>();

    @AfterEach
    void leave() {
        groups.forEach(Group::close);
    }

    private Group start(GroupSettings settings, String address, MutualTls tls, String... expected) {
        Group group = new Group("shop", settings, "127.0.0.1", address, tls);
        groups.add(group);
        group.expect(List.of(expected));
        group.start(suspected::add);
        until(() -> group.port() != 0);
        return group;
    }

    private static void until(Callable<Boolean> holds) {
        await().atMost(Duration.ofSeconds(60)).until(holds);
    }

    @Test
    @Tag("slow")
    void membersSeeEachOtherComeAndGoOverTls(@TempDir Path directory) throws IOException {
        TlsFiles files = SelfSigned.write(directory, List.of("127.0.0.1"), 1);
        MutualTls tls = new MutualTls(files, List.of());
        Group first = start(GroupSettings.DEFAULT, "127.0.0.1:1", tls);
        String channel = "127.0.0.1:" + first.port();
        start(GroupSettings.DEFAULT, "127.0.0.1:8", null, channel);
        start(
                GroupSettings.DEFAULT,
                "127.0.0.1:9",
                new MutualTls(TlsFiles.of(null, null, files.trust()), List.of("127.0.0.1")),
                channel);
        Group second = start(GroupSettings.DEFAULT, "127.0.0.1:2", tls, channel);
        until(() -> first.members().contains("127.0.0.1:2") && second.members().contains("127.0.0.1:1"));
        assertThat(first.members()).doesNotContain("127.0.0.1:8", "127.0.0.1:9");
        second.close();
        until(() -> suspected.contains("127.0.0.1:2"));
    }

    @Test
    void noObjectIsReadButARequestToSendAgain() throws Exception {
        new GuardedTransport();
        SeqnoList missing = new SeqnoList(8, 1).add(3);
        assertThat(throughBytes(missing).<SeqnoList>getObject()).containsExactly(3L);
        assertThatThrownBy(() -> throughBytes(new ArrayList<>())).hasMessageContaining("brokers do not send");
    }

    private static Message throughBytes(Object payload) throws Exception {
        return received(new ObjectMessage(null, payload));
    }

    private static Message received(Message sent) throws Exception {
        var bytes = Util.messageToBuffer(sent);
        return Util.messageFromBuffer(bytes.getArray(), bytes.getOffset(), bytes.getLength());
    }

    @Test
    void aLongFrameIsRefusedUnreadAndItsSenderIsNamedOnce() {
        try (SaidInLog log = new SaidInLog()) {
            GuardedTransport transport = new GuardedTransport();
            IpAddress sender = new IpAddress(InetAddress.getLoopbackAddress(), 7800);
            for (int i = 0; i < 3; i++)
                assertThatThrownBy(() -> transport.receive(sender, null, 1 << 30))
                        .isInstanceOf(IOException.class);
            assertThat(log.lines("LMQ502")).singleElement().asString().contains(":7800", "1073741824 bytes");
        }
    }

    /** JGroups asks whatever has the header of a request to send again for its object. */
    @Test
    void noOtherTypeOfMessageYieldsASerializedObject() throws Exception {
        new GuardedTransport();
        Object payload = new ArrayList<>(List.of("gadget"));
        Object read = received(new BytesMessage(null, payload)).getObject();
        assertThat(read).isInstanceOf(byte[].class);
        assertThatThrownBy(() -> received(new NioMessage(null, ByteBuffer.allocate(1))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** This header creates a token of any class that it names. */
    @Test
    void headersOfOtherProtocolsAreNotRead() {
        new GuardedTransport();
        Message message = new BytesMessage(null, new byte[1]).putHeader((short) 1, new AuthHeader());
        assertThatThrownBy(() -> received(message)).isInstanceOf(ClassNotFoundException.class);
    }

    /** They would run operations for anybody who sends a datagram. */
    @Test
    void theDiagnosticsOfJGroupsAreOff() throws Exception {
        Protocols protocols = new Protocols(GroupSettings.DEFAULT, "127.0.0.1", "127.0.0.1", null);
        try (JChannel channel = new JChannel(protocols.stack(failure -> {}))) {
            var transport = channel.getProtocolStack().getTransport();
            assertThat(transport.getDiagnosticsHandler().isEnabled()).isFalse();
        }
    }
}
