package org.larchmq.broker.door;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.larchmq.broker.session.ConsumerRequest.Source;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.broker.shard.SimulatedBroker;
import org.larchmq.broker.shard.SimulatedClient;
import org.larchmq.broker.state.StateText;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.SimulatedClock;
import org.larchmq.store.io.SimulatedDisk;
import org.larchmq.store.io.StoreException;

/**
 * Clients that ask for anything in any order: each is answered, refused or thrown out, and the broker goes on. Any other
 * exception would end it for everybody.
 */
class HostileSessionTest {
    private static final int SEEDS = 15;
    private static final int STEPS = 300;
    private static final int CLIENTS = 3;
    private static final long PLENTY = 1L << 40;

    private final SimulatedClock clock = new SimulatedClock();
    private SimulatedDisk disk;
    private SimulatedBroker broker;
    private Random random;
    private long delivered;
    /** Whether the log has no room now and then. */
    private boolean isShort;

    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<String> asked = new ArrayList<>();

    private SimulatedClient connect() {
        SimulatedClient client =
                random.nextInt(3) == 0 ? broker.connectAs(Authenticator.OPERATOR) : broker.connectAs("alice");
        client.isWritable = random.nextInt(8) > 0;
        client.onHandedOut = delivery -> delivered++;
        client.open(DestinationKind.QUEUE, "a", reply -> {});
        client.open(DestinationKind.TOPIC, "b", reply -> {});
        if (random.nextBoolean()) client.consume(1, DestinationKind.QUEUE, "a", "", 20, reply -> {});
        return client;
    }

    private void ask(int which) {
        SimulatedClient client = clients.get(which);
        String request = "nothing";
        boolean goesOn = true;
        try {
            AnyRequest any = new AnyRequest(client, random, clock.currentTimeMillis());
            request = any.name();
            asked.add(which + " " + request);
            any.run();
            goesOn = !request.equals("leave");
        } catch (ProtocolException e) {
            goesOn = false;
        } catch (StoreException e) {
            if (!isShort || !e.error().isPassing()) throw e;
            goesOn = false;
        } catch (RuntimeException | Error e) {
            throw new AssertionError("asked for " + request + " after " + asked, e);
        }
        if (goesOn && random.nextInt(60) > 0) return;
        broker.run();
        client.disconnect();
        clients.set(which, connect());
    }

    private void live(long seed) {
        random = new Random(seed);
        disk = new SimulatedDisk(seed);
        broker = SimulatedBroker.on(disk, clock);
        clients.clear();
        asked.clear();
        for (int i = 0; i < CLIENTS; i++) clients.add(connect());
        for (int step = 0; step < STEPS; step++) {
            ask(random.nextInt(CLIENTS));
            if (random.nextInt(4) == 0) broker.run();
            if (random.nextInt(30) == 0) broker.advance(random.nextInt(3_000));
            if (isShort && random.nextInt(40) == 0) changeRoom();
        }
        disk.capacity(PLENTY);
        clients.forEach(SimulatedClient::disconnect);
        for (int i = 0; i < 5; i++) broker.advance(1_000);
        servesOthers();
    }

    private void changeRoom() {
        if (random.nextBoolean()) broker.fillTheLog(disk, Integer.MAX_VALUE);
        else disk.capacity(PLENTY);
    }

    @Test
    @Tag("slow")
    void nothingThatClientsAskForStopsTheBrokerOrLeavesAnythingBehind() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            live(seed);
            assertThat(broker.used("selectors of open consumers"))
                    .as("seed %d", seed)
                    .isZero();
            assertThat(broker.used("large messages arrived in part"))
                    .as("seed %d", seed)
                    .isZero();
            assertThat(broker.used("temporary destinations"))
                    .as("seed %d", seed)
                    .isZero();
        }
        assertThat(delivered).as("messages that they got").isGreaterThan(20L * SEEDS);
    }

    private void servesOthers() {
        SimulatedClient client = broker.connect();
        byte[] message = SimulatedClient.message(99, 1, new byte[1], true, 4, 0);
        assertThat(broker.receipt(then -> client.send(client.queue("untouched"), message, then)))
                .isEqualTo(ErrorCode.OK);
        client.consume(1, DestinationKind.QUEUE, "untouched", "", 1, reply -> {});
        broker.run();
        assertThat(client.deliveries).hasSize(1);
    }

    @Test
    @Tag("slow")
    void aRestartFindsWhatTheClientsLeft() {
        for (long seed = 1001; seed <= 1000 + SEEDS; seed++) {
            live(seed);
            String before = StateText.of(broker.shard.state());
            SimulatedBroker restarted = SimulatedBroker.on(disk.afterPowerLoss(), clock);
            assertThat(StateText.difference(before, StateText.of(restarted.shard.state())))
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    /** Whatever throws half way for want of room is done later, or not at all. */
    @Test
    @Tag("slow")
    void aLogWithoutRoomNowAndThenStopsNothingEither() {
        isShort = true;
        for (long seed = 2001; seed <= 2000 + SEEDS; seed++) {
            live(seed);
            String before = StateText.of(broker.shard.state());
            SimulatedBroker restarted = SimulatedBroker.on(disk.afterPowerLoss(), clock);
            assertThat(StateText.difference(before, StateText.of(restarted.shard.state())))
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    void anEndedSessionMayBeEndedAgain() {
        random = new Random(1);
        broker = SimulatedBroker.on(new SimulatedDisk(1), clock);
        SimulatedClient client = broker.connect();
        client.session.openBrowser(1, 1, new Source(DestinationKind.QUEUE, "a", "n > 1"));
        for (int i = 0; i < 3; i++) client.session.ended();
        broker.run();
        assertThat(broker.used("selectors of open consumers")).isZero();
    }
}
