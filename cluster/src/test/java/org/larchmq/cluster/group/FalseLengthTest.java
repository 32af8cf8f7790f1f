package org.larchmq.cluster.group;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.sun.management.ThreadMXBean;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Header;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.View;
import org.jgroups.protocols.Discovery;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.NakAckHeader;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.JoinRsp;
import org.jgroups.util.MessageBatch;
import org.jgroups.util.SeqnoList;
import org.jgroups.util.SubmitToThreadPool;
import org.jgroups.util.UUID;
import org.jgroups.util.Util;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Measures what a frame allocates: JGroups catches an OutOfMemoryError, but a broker's JVM ends before that. */
class FalseLengthTest {
    private static final long MOST_BYTES = 16 << 20;
    private static final int[] LENGTHS = {-1, 0, 1 << 25, 1 << 28, 0x7fff7fff, Integer.MIN_VALUE};
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Logger log = (Logger) LoggerFactory.getLogger(GuardedTransport.class);
    private final GuardedTransport transport = new GuardedTransport();
    private final List<Message> received = new ArrayList<>();

    @BeforeEach
    void collectMessages() {
        log.setLevel(Level.OFF);
        transport.msgProcessingPolicy(new SubmitToThreadPool() {
            @Override
            public boolean process(Message message, boolean isOutOfBand) {
                return received.add(message);
            }

            @Override
            public boolean process(MessageBatch batch, boolean isOutOfBand) {
                for (Message message : batch) received.add(message);
                return true;
            }
        });
    }

    @AfterEach
    void logAgain() {
        log.setLevel(null);
    }

    @Test
    void aFalseLengthOfAPayloadIsRefused() throws IOException {
        assertRefusedWith(single(new BytesMessage(null, new byte[4])), 8, 1 << 25);
    }

    @Test
    void aFalseCountOfMessagesIsRefused() throws IOException {
        byte[] frame = batch(List.of(new EmptyMessage()));
        assertRefusedWith(frame, frame.length - 7, 1 << 25);
    }

    @Test
    void aFalseCountOfDiscoveredMembersIsRefused() throws IOException {
        Message found = new BytesMessage(null, new byte[4]).putHeader((short) 1, new PingHeader());
        assertRefusedWith(single(found), 4, 1 << 25);
    }

    @Test
    void aFalseCountOfMissingMessagesIsRefused() throws IOException {
        assertRefusedWith(single(requestToSendAgain()), 20, 1 << 28);
    }

    private void assertRefusedWith(byte[] frame, int bytesBeforeEnd, int length) {
        receive(frame);
        assertThat(received).hasSize(1);
        ByteBuffer.wrap(frame).putInt(frame.length - bytesBeforeEnd, length);
        assertThat(allocatedBy(() -> receive(frame))).isLessThan(MOST_BYTES);
        assertThat(received).isEmpty();
    }

    @Test
    @Tag("slow")
    void noChangeOfARecordedFrameTakesMuchMemory() throws Exception {
        List<byte[]> frames = recordedFrames();
        long seed = Long.getLong("larchmq.seed", 1);
        int rounds = Integer.getInteger("larchmq.group.frames", 5_000);
        Random random = new Random(seed);
        for (int round = 0; round < rounds; round++) {
            byte[] frame = changed(frames.get(random.nextInt(frames.size())), random);
            assertThat(allocatedBy(() -> receive(frame)))
                    .as(() -> "seed " + seed + ", frame " + HexFormat.of().formatHex(frame))
                    .isLessThan(MOST_BYTES);
        }
    }

    /** Returns what channels send to find each other, join and merge: each message alone, and twice in a batch. */
    private List<byte[]> recordedFrames() throws Exception {
        List<Message> messages = new ArrayList<>(List.of(requestToSendAgain()));
        try (TestChannels channels = new TestChannels()) {
            JChannel first = channels.alone(new Sightings(gone -> {}));
            channels.joining(first, new Sightings(gone -> {}));
            channels.alone(new Sightings(gone -> {}));
            channels.merge();
            messages.addAll(channels.sent());
        }
        List<byte[]> frames = new ArrayList<>();
        for (Message message : messages) {
            frames.add(single(message));
            frames.add(batch(List.of(message, message)));
        }
        for (byte[] frame : frames) {
            receive(frame);
            assertThat(received).as("the messages of an unchanged frame").isNotEmpty();
        }
        return frames;
    }

    private static byte[] changed(byte[] recorded, Random random) {
        byte[] frame = recorded.clone();
        for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
            int at = random.nextInt(frame.length - 3);
            switch (random.nextInt(4)) {
                case 0 -> frame[at] ^= (byte) (1 << random.nextInt(8));
                case 1 -> frame[at] = (byte) random.nextInt();
                default -> ByteBuffer.wrap(frame).putInt(at, LENGTHS[random.nextInt(LENGTHS.length)]);
            }
        }
        return random.nextInt(10) == 0 ? Arrays.copyOf(frame, random.nextInt(2 * frame.length)) : frame;
    }

    /** JGroups' usual bundler keeps buffers for each destination, and one frame can name thousands of senders. */
    @Test
    void answersToInventedSendersTakeLittleMemory() throws Exception {
        try (TestChannels channels = new TestChannels()) {
            var sender = channels.alone(new Sightings(gone -> {})).getProtocolStack();
            long bytes = allocatedBy(() -> {
                for (int name = 0; name < 300; name++) sender.getTransport().down(new EmptyMessage(new UUID(1, name)));
            });
            assertThat(bytes).isLessThan(MOST_BYTES);
        }
    }

    private static long allocatedBy(Runnable work) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        work.run();
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    /** Has the transport read a frame, and reads the payloads as the protocols of their headers do. */
    private void receive(byte[] frame) {
        received.clear();
        attempt(() -> {
            transport.receive(new UUID(1, 2), new DataInputStream(new ByteArrayInputStream(frame)), frame.length);
            return null;
        });
        for (Message message : received) {
            if (!(message instanceof BytesMessage)) continue;
            for (Header header : message.getHeaders().values()) attempt(() -> read(header, message.getArray()));
        }
    }

    private static Object read(Header header, byte[] payload) throws Exception {
        if (header instanceof PingHeader) return Discovery.deserialize(payload, 0, payload.length);
        if (header instanceof MERGE3.MergeHeader) {
            return Util.<View>streamableFromBuffer(View::new, payload, 0, payload.length);
        }
        if (!(header instanceof GMS.GmsHeader gms)) return null;
        if (gms.getType() != GMS.GmsHeader.JOIN_RSP) return GMS._readViewAndDigest(payload, 0, payload.length);
        return Util.<JoinRsp>streamableFromBuffer(JoinRsp::new, payload, 0, payload.length);
    }

    private static void attempt(Callable<Object> reading) {
        try {
            reading.call();
        } catch (Exception refused) {
            // JGroups drops the message or closes the connection
        }
    }

    private static Message requestToSendAgain() {
        return new ObjectMessage(null, new SeqnoList(8, 1).add(3))
                .putHeader((short) 1, NakAckHeader.createXmitRequestHeader(new UUID(1, 2)));
    }

    /** Returns a frame for all members, which a transport without an address takes, too. */
    private static byte[] single(Message message) throws IOException {
        var frame = new ByteArrayOutputStream();
        Util.writeMessage(message, new DataOutputStream(frame), true);
        return frame.toByteArray();
    }

    private static byte[] batch(List<Message> messages) throws IOException {
        var frame = new ByteArrayOutputStream();
        Util.writeMessageList(null, null, null, messages, new DataOutputStream(frame), true);
        return frame.toByteArray();
    }
}
