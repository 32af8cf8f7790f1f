package org.larchmq.cluster.group;

import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.jgroups.Header;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.Protocol;

/** Channels with the protocols of a broker, and one message of each kind that they have sent. */
final class TestChannels implements AutoCloseable {
    private final List<JChannel> channels = new ArrayList<>();
    private final Map<String, Message> sent = new ConcurrentSkipListMap<>();

    /** Starts a channel that knows no other, and so has a view of its own. */
    JChannel alone(Receiver receiver) throws Exception {
        JChannel channel = make(receiver);
        GMS gms = channel.getProtocolStack().findProtocol(GMS.class);
        long usualMillis = gms.getJoinTimeout();
        gms.setJoinTimeout(1);
        channel.connect("shop");
        gms.setJoinTimeout(usualMillis);
        return channel;
    }

    /** Starts a channel in the view of another. */
    JChannel joining(JChannel first, Receiver receiver) throws Exception {
        JChannel channel = make(receiver);
        seed(channel, List.of(first));
        channel.connect("shop");
        until(() -> first.getView().containsMember(channel.getAddress())
                && channel.getView().containsMember(first.getAddress()));
        return channel;
    }

    private JChannel make(Receiver receiver) throws Exception {
        Protocols protocols = new Protocols(GroupSettings.DEFAULT, "127.0.0.1", "127.0.0.1", null);
        List<Protocol> stack = new ArrayList<>(protocols.stack(failure -> {}));
        stack.add(1, new Recorder());
        JChannel channel = new JChannel(stack).setReceiver(receiver);
        channels.add(0, channel); // the coordinator is closed last
        return channel;
    }

    /** Tells all channels of each other, and runs the timers of MERGE3 early until there is one view. */
    void merge() {
        channels.forEach(channel -> seed(channel, channels));
        until(() -> {
            if (channels.stream().allMatch(channel -> channel.getView().size() == channels.size())) return true;
            for (JChannel channel : channels) {
                MERGE3 merge = channel.getProtocolStack().findProtocol(MERGE3.class);
                merge.checkInconsistencies();
                merge.sendInfo();
            }
            return false;
        });
    }

    private static void seed(JChannel channel, List<JChannel> others) {
        TCPPING seeds = channel.getProtocolStack().findProtocol(TCPPING.class);
        seeds.setInitialHosts(others.stream().map(TestChannels::addressOf).toList());
    }

    private static InetSocketAddress addressOf(JChannel channel) {
        var address = (IpAddress) channel.getProtocolStack().getTransport().localPhysicalAddress();
        return new InetSocketAddress("127.0.0.1", address.getPort());
    }

    static void until(Callable<Boolean> holds) {
        await().atMost(Duration.ofSeconds(60)).until(holds);
    }

    List<Message> sent() {
        return List.copyOf(sent.values());
    }

    boolean hasSent(byte typeOfGms) {
        return sent().stream()
                .flatMap(message -> message.getHeaders().values().stream())
                .anyMatch(header -> header instanceof GMS.GmsHeader gms && gms.getType() == typeOfGms);
    }

    @Override
    public void close() {
        channels.forEach(JChannel::close);
    }

    /** Stands on the transport, which adds the sender and its own header. */
    private final class Recorder extends Protocol {
        @Override
        public Object down(Message message) {
            Object result = down_prot.down(message);
            String headers = message.getHeaders().values().stream()
                    .map(this::kindOf)
                    .sorted()
                    .collect(Collectors.joining(" "));
            sent.putIfAbsent(headers + " " + message.getType(), message.copy(true, true));
            return result;
        }

        private String kindOf(Header header) {
            if (header instanceof GMS.GmsHeader gms) return "GMS" + gms.getType();
            return header.getClass().getSimpleName();
        }
    }
}
