package org.larchmq.broker.shard;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.BrokerSession;
import org.larchmq.broker.settings.BrokerSettings;
import org.larchmq.broker.settings.HalfSettings;
import org.larchmq.broker.shard.ShardCrashRun.Mutant;
import org.larchmq.broker.state.Schedule;
import org.larchmq.checker.AckMode;
import org.larchmq.checker.CheckerSettings;
import org.larchmq.checker.HistoryRecord;
import org.larchmq.checker.Mid;
import org.larchmq.checker.Mode;
import org.larchmq.checker.Op;
import org.larchmq.checker.Phase;
import org.larchmq.message.BranchId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.MessageLayout;
import org.larchmq.message.ProtocolException;
import org.larchmq.store.io.StoreException;

/**
 * Clients that do a little of everything, go from one broker to the next, and write the checker's history. What a broker has
 * not answered is sent again to the next one, or asked about there.
 */
public final class SimulatedLoad {
    /** A selector that every message matches, so that its consumer picks, and must get the same. */
    private static final String PICKS_ALL = "JMSPriority >= 0";

    static final boolean TRACE = Boolean.getBoolean("larchmq.shard.trace");
    private static final int QUEUES = 3;
    /** The queues, and a topic with shared durable subscriptions. */
    private static final int DESTINATIONS = QUEUES + 1;

    private static final int SUBSCRIPTIONS = 2;
    private static final int KEYS = 3;
    private static final int DEAD_LETTERS = QUEUES + 1;
    private static final int FIRST_SUBSCRIBER = QUEUES + 2;
    private static final int SOFT_SUBSCRIBER = FIRST_SUBSCRIBER + SUBSCRIPTIONS;
    private static final int LARGEST_WHOLE_BODY = 12_000;
    /** More than a page of a queue holds. */
    private static final int BULK = 210;
    /** Delayed messages that may still be cancelled, or were. */
    private static final int CANCELLABLE = 20;

    /** The brokers need these settings. */
    public static final BrokerSettings SETTINGS =
            SimulatedBroker.SETTINGS.with(new HalfSettings(100, 300, 3, HalfSettings.Undecided.DEAD_LETTER, 1_000));

    /** How the durable subscriptions and then the non-durable ones name the topic. The seed chooses a row. */
    private static final List<List<String>> TOPIC_NAMES = List.of(
            List.of("t3", "t3", "t3"), List.of("t3", "t3.#", ">"), List.of("t3", "t3", "*"), List.of("*", "#", "*"));

    private final List<String> topicNames;
    private final Random random;
    private final Mutant mutant;
    private final boolean sendsManyOften;
    private final LongSupplier wallMillis;
    private final List<HistoryRecord> history = new ArrayList<>();
    private final long[] nextSequence = new long[DESTINATIONS];
    private LoadedBroker broker;
    private SimulatedClient producer;
    private SimulatedClient manager;
    private final List<Unit> sessions = new ArrayList<>();
    private final HalvesInCrashes halves;
    private final ReplayLoad replay;
    private final boolean usesRetention;
    private final SettingsInCrashes settings = new SettingsInCrashes();
    private final int[] handles = new int[DESTINATIONS];
    /** Messages, and how often they were brought back before. */
    private final Set<String> deadLetters = new HashSet<>();

    private final Deque<Mid> cancellable = new ArrayDeque<>();
    private int names;
    private int transactions;
    private String doing = "start";
    private long ticks;
    private boolean draining;
    private long lastDueMillis;
    private final List<Unanswered> unanswered = new ArrayList<>();
    private final List<UnansweredCommit> unansweredCommits = new ArrayList<>();
    private long position;
    /** When messages with a time to live expire. */
    private final Map<Mid, Long> expirations = new HashMap<>();

    private boolean managerIsLost;
    private boolean mayRefuse;

    /** A send whose answer has not come: it is sent again on the next connection. */
    private record Unanswered(
            Mid mid, Mode mode, int priority, long delay, long ttl, int queue, byte[] message, long sentSince) {}

    /** A commit whose answer has not come: its outcome is asked for on the next connection. */
    private record UnansweredCommit(String session, String tx, long producerId, long number, long sentSince) {}
    /** What the transaction manager knows, whatever dies: branches that are asked to prepare and have not ended. */
    private final Map<String, Decision> branches = new LinkedHashMap<>();

    private enum Decision {
        PREPARING,
        NONE,
        COMMIT,
        ROLLBACK
    }

    /** A consuming session: CLIENT_ACKNOWLEDGE, transacted, or working for branches of distributed transactions. */
    private final class Unit {
        final SimulatedClient client = broker.connect();
        final String name = "c" + names++;
        final boolean transacted;
        final boolean distributed;
        final List<SimulatedClient.Delivery> unsettled = new ArrayList<>();
        final List<SimulatedClient.Delivery> unseen = new ArrayList<>();
        /** What the client has and the application has not asked for. */
        final Deque<SimulatedClient.Delivery> prefetched = new ArrayDeque<>();

        String tx;
        boolean busy;
        /** Number of the local transaction in which messages are staged, and whether one of them was refused. */
        long number;

        boolean refused;
        boolean staged;
        private long stagedSequence;
        /** Subscriptions whose end was asked for and not answered. */
        final List<String> ending = new ArrayList<>();

        Unit(boolean transacted) {
            this.transacted = transacted;
            this.distributed = transacted && random.nextBoolean();
            add(of(Op.OPEN, Phase.OK).session(name).ackMode(transacted ? AckMode.TRANSACTED : AckMode.CLIENT));
            client.onDelivery = this::delivered;
        }

        /** Its consumers and its first transaction. */
        void begin() {
            for (int queue = 0; queue <= QUEUES; queue++) {
                if (queue < QUEUES && !draining && random.nextBoolean()) continue;
                if (queue == QUEUES && !draining) continue;
                String dest = queue == QUEUES ? "DLQ" : "q" + queue;
                add(of(Op.SUBSCRIBE, Phase.OK).session(name).dest("queue:" + dest));
                client.consume(
                        queue + 1,
                        DestinationKind.QUEUE,
                        dest,
                        random.nextInt(3) == 0 ? PICKS_ALL : "",
                        draining ? 100_000 : 1 + random.nextInt(8),
                        r -> {});
            }
            for (int sub = 0; sub < SUBSCRIPTIONS; sub++) if (draining || random.nextInt(3) == 0) subscribe(sub);
            if (!draining && random.nextInt(6) == 0) listen();
            beginTransaction();
        }

        /** A subscription that ends with this session. */
        private void listen() {
            client.subscribe(
                    SOFT_SUBSCRIBER, topicNames.get(SUBSCRIPTIONS), "", 0, "", 1 + random.nextInt(8), reply -> {
                        if (reply.code() != ErrorCode.OK) throw new AssertionError(reply.text());
                        add(of(Op.SUBSCRIBE, Phase.OK)
                                .session(name)
                                .dest(destination(QUEUES))
                                .sub("soft-" + name));
                    });
        }

        /**
         * It exists from the answer on, or from before. A new one is not owed what was sent earlier; sent again after a crash,
         * that would come to it behind what was sent since, so that nothing may be unanswered.
         */
        private void subscribe(int sub) {
            if (isUnansweredByTopic()) return;
            client.subscribe(
                    FIRST_SUBSCRIBER + sub,
                    topicNames.get(sub),
                    "sub" + sub,
                    SimulatedClient.DURABLE | SimulatedClient.SHARED,
                    "",
                    draining ? 100_000 : 1 + random.nextInt(8),
                    reply -> {
                        if (reply.code() != ErrorCode.OK) throw new AssertionError(reply.text());
                        add(of(Op.SUBSCRIBE, Phase.OK)
                                .session(name)
                                .dest(destination(QUEUES))
                                .sub("sub" + sub)
                                .durable(true));
                    });
        }

        void unsubscribe() {
            int sub = random.nextInt(SUBSCRIPTIONS);
            ending.add("sub" + sub);
            client.unsubscribe("sub" + sub, reply -> {
                ending.remove("sub" + sub);
                if (reply.code() == ErrorCode.OK) ended("sub" + sub, Phase.OK); // else unknown, or in use
            });
            broker.run(); // so that nobody subscribes anew before this is on record
        }

        private void ended(String sub, Phase phase) {
            add(of(Op.UNSUBSCRIBE, phase)
                    .session(name)
                    .dest(destination(QUEUES))
                    .sub(sub)
                    .durable(true));
        }

        void beginTransaction() {
            tx = transacted ? "tx" + transactions++ : null;
            number = transactions;
            refused = staged = false;
            if (distributed) client.startBranch(idOf(tx), false, transactions, 0, reply -> {});
        }

        private void delivered(SimulatedClient.Delivery delivery) {
            boolean ofQueue =
                    delivery.consumerId() < DEAD_LETTERS; // a subscription that ends owes nobody what it holds
            boolean isKept = !draining && ofQueue && (!prefetched.isEmpty() || random.nextInt(3) == 0);
            if (TRACE)
                System.out.println("got " + name + " kept=" + isKept + " " + delivery.consumerId() + " seq "
                        + delivery.sequence() + " " + midOf(delivery));
            if (isKept) prefetched.add(delivery);
            else show(delivery);
        }

        /**
         * The broker asks for what the application has not seen. Were it shown instead, it would be in the history later than
         * it was handed out, and judged by what was available then.
         */
        void giveBack() {
            giveBackPrefetched(random.nextInt(prefetched.size() + 1));
            giveBackPrefetched(prefetched.size());
        }

        /** The last ones first, as it is done to keep the order of those that stay. */
        private void giveBackPrefetched(int count) {
            if (count == 0) return;
            long[][] ranges = new long[count][];
            for (int i = 0; i < count; i++) {
                SimulatedClient.Delivery last = prefetched.pollLast();
                ranges[i] = new long[] {last.consumerId(), last.sequence(), 1};
                if (TRACE) System.out.println("back " + name + " " + midOf(last));
            }
            client.giveBack(false, reply -> {}, ranges);
            for (long[] range : ranges) client.credit((int) range[0], 1);
        }

        private void show(SimulatedClient.Delivery delivery) {
            if (busy && !transacted) { // acknowledge() blocks: the application sees this afterwards
                unseen.add(delivery);
                return;
            }
            int consumer = delivery.consumerId();
            boolean topic = consumer >= FIRST_SUBSCRIBER;
            int redriven = delivery.trail() == null ? 0 : delivery.trail().redriven();
            if (consumer == DEAD_LETTERS && !deadLetters.add(midOf(delivery) + " " + redriven)) {
                unsettled.add(delivery); // a second subscription has given up its own copy
                return;
            }
            Long expiration = expirations.get(midOf(delivery));
            if (expiration != null && redriven == 0 && wallMillis.getAsLong() > expiration) {
                unsettled.add(delivery); // it has expired on its way, and the application does not see it
                return;
            }
            boolean soft = consumer == SOFT_SUBSCRIBER;
            String dest =
                    topic ? destination(QUEUES) : consumer == DEAD_LETTERS ? "queue:DLQ" : destination(consumer - 1);
            boolean redelivered = delivery.redelivered() && mutant != Mutant.NO_REDELIVERED_FLAG;
            add(of(Op.DELIVER, Phase.OK)
                    .session(name)
                    .dest(dest)
                    .sub(soft ? "soft-" + name : topic ? "sub" + (consumer - FIRST_SUBSCRIBER) : null)
                    .durable(topic && !soft)
                    .mid(midOf(delivery))
                    .group(soft ? null : keyOf(midOf(delivery)))
                    .tx(tx)
                    .redelivered(redelivered)
                    .deliveryCount(redelivered ? delivery.count() : 1)
                    .redriven(redriven)
                    .deliveryTimeMillis(delivery.deliveryTimeMillis())
                    .jmsId(delivery.producerId() + "-" + delivery.messageSequence())
                    .bodyCrc(crc(delivery.body())));
            unsettled.add(delivery);
        }

        private Mid midOf(SimulatedClient.Delivery delivery) {
            int index = (int) delivery.producerId();
            if (index >= 1000) {
                return new Mid("p", "xs" + index, destination(index % 10), delivery.messageSequence());
            }
            return new Mid("p", "ps" + index, destination(index), delivery.messageSequence());
        }

        private long[][] ranges() {
            return unsettled.stream()
                    .map(d -> new long[] {d.consumerId(), d.sequence(), 1})
                    .toArray(long[][]::new);
        }

        void acknowledge() {
            if (unsettled.isEmpty() || busy || transacted) return;
            busy = true;
            add(of(Op.ACK, Phase.INVOKE).session(name));
            client.acknowledge(
                    true,
                    reply -> {
                        busy = false;
                        add(of(Op.ACK, Phase.OK).session(name));
                        List<SimulatedClient.Delivery> now = List.copyOf(unseen);
                        unseen.clear();
                        now.forEach(this::show);
                    },
                    ranges());
            creditBack();
        }

        /** Ends the work for the branch with a few messages, and prepares it. */
        void prepare() {
            if (!distributed) return;
            List<Integer> to = new ArrayList<>();
            List<byte[]> messages = new ArrayList<>();
            int count = random.nextInt(4);
            for (int i = 0; i < count; i++) {
                int queue = random.nextInt(DESTINATIONS);
                long producer = 1000 + number * 10 + queue; // visible later than what is sent after it
                Mid mid = new Mid("p", "xs" + producer, destination(queue), i);
                byte[] body = body(600);
                boolean persistent = random.nextInt(5) > 0;
                Mode mode = persistent ? Mode.PERSISTENT : Mode.NON_PERSISTENT;
                add(of(Op.SEND, Phase.INVOKE)
                        .proc("p")
                        .session(mid.session())
                        .mid(mid)
                        .group(keyOf(mid))
                        .mode(mode)
                        .tx(tx)
                        .bodyCrc(crc(body)));
                add(of(Op.SEND, Phase.OK)
                        .proc("p")
                        .session(mid.session())
                        .mid(mid)
                        .mode(mode)
                        .tx(tx));
                to.add(handles[queue]);
                messages.add(keyed(mid, SimulatedClient.message(producer, i, body, persistent, 4, 0)));
            }
            boolean readOnly = count == 0 && unsettled.isEmpty();
            String preparing = tx;
            client.endBranch(idOf(tx), false, to, messages, reply -> {}, ranges());
            if (!readOnly) {
                add(of(Op.PREPARE, Phase.INVOKE).session(name).tx(preparing));
                branches.put(preparing, Decision.PREPARING);
            }
            client.prepareBranch(idOf(tx), reply -> {
                if (readOnly) return;
                if (reply.code() != ErrorCode.OK) {
                    if (!mayRefuse) throw new AssertionError("prepare: " + reply);
                    add(of(Op.PREPARE, Phase.FAIL).session(name).tx(preparing));
                    branches.remove(preparing);
                    if (sessions.remove(this)) lose();
                    return;
                }
                add(of(Op.PREPARE, Phase.OK).session(name).tx(preparing));
                branches.put(preparing, Decision.NONE);
            });
            beginTransaction();
            creditBack();
        }

        /** Sends a message before the commit. */
        void stage() {
            if (!transacted || distributed || busy) return;
            int queue = random.nextInt(DESTINATIONS);
            long from = 1000 + number * 10 + queue; // visible later than what is sent after it
            Mid mid = new Mid("p", "xs" + from, destination(queue), stagedSequence++);
            byte[] body = body();
            long delay = delay();
            add(of(Op.SEND, Phase.INVOKE)
                    .proc("p")
                    .session(mid.session())
                    .mid(mid)
                    .group(keyOf(mid))
                    .tx(tx)
                    .delayMillis(delay)
                    .bodyCrc(crc(body)));
            byte[] message =
                    keyed(mid, SimulatedClient.message(from, mid.seq(), body, true, 4, 0, null, deliveryTime(delay)));
            String in = tx;
            staged = true;
            java.util.function.Consumer<ErrorCode> answered = code -> {
                if (code != ErrorCode.OK && !mayRefuse) throw new AssertionError("stage: " + code);
                boolean isCurrent = in.equals(tx);
                if (code != ErrorCode.OK) refused |= isCurrent;
                else if (isCurrent)
                    add(of(Op.SEND, Phase.OK)
                            .proc("p")
                            .session(mid.session())
                            .mid(mid)
                            .delayMillis(delay)
                            .tx(in));
            };
            if (body.length > LARGEST_WHOLE_BODY) {
                client.sendLarge(number, handles[queue], message, BrokerSession.SMALLEST_PART_BYTES, answered);
            } else {
                client.send(number, handles[queue], message, answered);
            }
        }

        void commit() {
            if (distributed) prepare();
            if (busy || !transacted || distributed) return;
            if (staged) broker.run(); // the client knows what became of each send
            if (refused) {
                rollBack();
                return;
            }
            busy = true;
            List<Integer> to = new ArrayList<>();
            List<byte[]> messages = new ArrayList<>();
            List<Mid> mids = new ArrayList<>();
            int count = random.nextInt(4);
            for (int i = 0; i < count; i++) {
                int queue = random.nextInt(DESTINATIONS);
                // beside a full disk a small commit passes a large message of another connection that waits for room
                long from = mayRefuse ? 1_000_000 + Integer.parseInt(name.substring(1)) * 10 + queue : queue;
                Mid mid = from == queue
                        ? nextMid(queue)
                        : new Mid("p", "xs" + from, destination(queue), stagedSequence++);
                byte[] body = body(600);
                long delay = delay();
                add(of(Op.SEND, Phase.INVOKE)
                        .proc("p")
                        .session(mid.session())
                        .mid(mid)
                        .group(keyOf(mid))
                        .tx(tx)
                        .delayMillis(delay)
                        .bodyCrc(crc(body)));
                add(of(Op.SEND, Phase.OK)
                        .proc("p")
                        .session(mid.session())
                        .mid(mid)
                        .delayMillis(delay)
                        .tx(tx));
                byte[] message = keyed(
                        mid, SimulatedClient.message(from, mid.seq(), body, true, 4, 0, null, deliveryTime(delay)));
                mids.add(mid);
                to.add(handles[queue]);
                messages.add(message);
            }
            String committing = tx;
            add(of(Op.COMMIT, Phase.INVOKE).session(name).tx(committing));
            boolean named = random.nextBoolean();
            UnansweredCommit open = new UnansweredCommit(name, committing, name.hashCode(), number, broker.position());
            if (named) unansweredCommits.add(open);
            client.commit(
                    named ? open.producerId : null,
                    open.number,
                    to,
                    messages,
                    reply -> {
                        busy = false;
                        unansweredCommits.remove(open);
                        if (reply.code() != ErrorCode.OK) {
                            if (!mayRefuse) throw new AssertionError("commit: " + reply);
                            add(of(Op.COMMIT, Phase.FAIL).session(name).tx(committing));
                            if (sessions.remove(this)) lose(); // what it has received comes again
                            return;
                        }
                        add(of(Op.COMMIT, Phase.OK).session(name).tx(committing));
                    },
                    ranges());
            beginTransaction();
            creditBack();
        }

        private void creditBack() {
            List<SimulatedClient.Delivery> done = List.copyOf(unsettled);
            unsettled.clear();
            for (SimulatedClient.Delivery delivery : done) client.credit(delivery.consumerId(), 1);
        }

        void rollBack() {
            if (unsettled.isEmpty() && !staged || busy) return;
            String rolledBack = tx;
            long rolledBackNumber = number;
            boolean anyStaged = staged;
            if (transacted) {
                add(of(Op.ROLLBACK, Phase.OK).session(name).tx(tx));
                beginTransaction();
            } else {
                add(of(Op.RECOVER, Phase.OK).session(name));
            }
            List<SimulatedClient.Delivery> back = List.copyOf(unsettled);
            long[][] ranges = ranges();
            if (mutant == Mutant.FOLLOWERS_NOT_GIVEN_BACK) prefetched.forEach(this::show);
            giveBackPrefetched(prefetched.size()); // they come again behind what is given back
            if (distributed) {
                unsettled.clear();
                for (SimulatedClient.Delivery delivery : back) client.credit(delivery.consumerId(), 1);
                client.endBranch(idOf(rolledBack), random.nextBoolean(), List.of(), List.of(), reply -> {}, ranges);
                client.rollbackBranch(idOf(rolledBack), reply -> {});
                return;
            }
            unsettled.clear();
            for (SimulatedClient.Delivery delivery : back) client.credit(delivery.consumerId(), 1);
            if (anyStaged) client.rollback(rolledBackNumber, reply -> {});
            if (ranges.length > 0) client.giveBack(true, reply -> {}, ranges);
        }

        void lose() {
            for (String sub : ending) ended(sub, Phase.INFO);
            add(of(Op.LOST, Phase.OK).session(name));
            client.onDelivery = tooLate -> {};
            client.disconnect();
        }
    }

    /** @param wallMillis the clock of the clients */
    public SimulatedLoad(long seed, LongSupplier wallMillis) {
        this(seed, new Random(seed), wallMillis, Mutant.NONE, false);
    }

    SimulatedLoad(long seed, Random random, LongSupplier wallMillis, Mutant mutant, boolean sendsManyOften) {
        this.topicNames = TOPIC_NAMES.get(Math.floorMod(seed, TOPIC_NAMES.size()));
        this.random = random;
        this.wallMillis = wallMillis;
        this.mutant = mutant;
        this.sendsManyOften = sendsManyOften;
        this.replay = new ReplayLoad(new Random(seed), this::deliveryTime);
        this.usesRetention = mutant == Mutant.NONE && seed % 3 == 0;
        this.halves = new HalvesInCrashes(
                new HalvesInCrashes.Recorder() {
                    @Override
                    public HistoryRecord.Builder of(Op op, Phase phase) {
                        return SimulatedLoad.this.of(op, phase);
                    }

                    @Override
                    public void add(HistoryRecord.Builder record) {
                        SimulatedLoad.this.add(record);
                    }

                    @Override
                    public byte[] keyed(Mid mid, byte[] message) {
                        return SimulatedLoad.this.keyed(mid, message);
                    }
                },
                new Random(seed),
                mutant == Mutant.SECOND_DECISION_WINS);
    }

    /** Returns what the clients did and saw so far. */
    public List<HistoryRecord> history() {
        return Collections.unmodifiableList(history);
    }

    /** Returns how the history is to be judged. */
    public static CheckerSettings checkerSettings() {
        return CheckerSettings.defaults().withClockSkewMillis(0).withMaxDeliveries(SimulatedBroker.MAX_DELIVERIES);
    }

    /** Refusals for want of room are in order from now on. */
    public void allowRefusals() {
        mayRefuse = true;
    }

    /** Names the request that was made last. */
    String doing() {
        return doing;
    }

    void doing(String what) {
        doing = what;
    }

    /** Has one client do one thing, or lets the broker work. */
    public void step() {
        if (usesRetention && !isTaken("replay", replay::step)) replay.disconnect();
        int dice = random.nextInt(120);
        if (dice < 33) send();
        else if (dice < 35) forSome("stage", Unit::stage);
        else if (dice < 60) broker.run();
        else if (dice < 63) connect();
        else if (dice < 72) forSome("acknowledge", Unit::acknowledge);
        else if (dice < 82) forSome("commit", Unit::commit);
        else if (dice < 86) forSome("roll back", Unit::rollBack);
        else if (dice < 87) forSome("unsubscribe", Unit::unsubscribe);
        else if (dice < 88) disconnect();
        else if (dice < 89) reconnectProducer();
        else if (dice < 92) decide();
        else if (dice < 95) broker.advance(random.nextInt(200));
        else if (dice < 100) broker.runOne();
        else if (dice < 101) forSome("stage", Unit::stage);
        else if (dice < 111) forSome("give back", Unit::giveBack);
        else if (dice < 112) isTaken("set", () -> settings.change(random));
        else if (dice < 115) cancel();
        else if (dice < 117)
            half("prepare a half", () -> {
                int queue = random.nextInt(QUEUES);
                halves.prepare(handles[queue], destination(queue), queue);
            });
        else if (dice < 119) half("decide a half", halves::decide);
        else if (random.nextInt(sendsManyOften ? 3 : 12) == 0) sendMany();
    }

    /**
     * As the endpoint does it: a request for which there is no room ends its connection, and whatever else the store fails
     * with ends the shard.
     */
    private boolean isTaken(String what, Runnable requests) {
        doing = what;
        try {
            requests.run();
            return true;
        } catch (StoreException e) {
            if (broker.failure() != null) throw e;
            if (mutant == Mutant.GOES_ON_AFTER_FAILED_APPLICATION && !e.error().isPassing()) {
                broker.shard().log().applied();
                return false;
            }
            if (e.error().isPassing()) return false;
            broker.shard().fail(e);
            throw e;
        } catch (ProtocolException e) {
            if (broker.failure() != null) throw broker.failure(); // a request after the one that ended the shard
            throw e;
        }
    }

    /** Connects the clients to the next broker. */
    public void connectTo(LoadedBroker next) {
        broker = next;
        replay.connectTo(next);
        add(of(Op.BROKER_START, Phase.OK));
        settings.started(broker, mutant != Mutant.DISK_LIES);
        connectProducer();
        connectManager(true);
        isTaken("connect", () -> halves.connect(broker));
        connect();
    }

    /** As a client that fails over: what was not answered on the connection before is sent again, or asked about. */
    private void connectProducer() {
        producer = broker.connect();
        position = broker.position();
        if (isTaken("connect", this::openDestinations) && isTaken("send again", this::sendAgain)) return;
        producer.disconnect();
        producer = null;
    }

    private void openDestinations() {
        for (int queue = 0; queue < QUEUES; queue++) handles[queue] = producer.queue("q" + queue);
        handles[QUEUES] = producer.handle(DestinationKind.TOPIC, "t" + QUEUES);
    }

    private void sendAgain() {
        for (UnansweredCommit commit : List.copyOf(unansweredCommits)) {
            producer.outcome(commit.producerId, commit.number, commit.sentSince, reply -> decided(commit, reply));
        }
        for (Unanswered send : List.copyOf(unanswered)) {
            int handle = handles[send.queue];
            if (mutant == Mutant.NO_DUPLICATE_DETECTION && send.message.length <= LARGEST_WHOLE_BODY) {
                producer.send(handle, send.message, code -> answeredAgain(send, code));
            } else if (send.message.length > LARGEST_WHOLE_BODY) {
                producer.resendLarge(send.sentSince, handle, send.message, code -> answeredAgain(send, code));
            } else {
                producer.resend(send.sentSince, handle, send.message, code -> answeredAgain(send, code));
            }
        }
    }

    /**
     * No broker remembers what the one before it had in memory only: a message that was sent to that one, too, and is refused
     * now may have reached somebody.
     */
    private void answeredAgain(Unanswered send, ErrorCode code) {
        boolean isLogged = send.mode == Mode.PERSISTENT && send.queue < QUEUES;
        if (code == ErrorCode.OK || isLogged) answered(send, code);
        else unanswered.remove(send);
    }

    private void answered(Unanswered send, ErrorCode code) {
        unanswered.remove(send);
        if (code == ErrorCode.OUTCOME_FORGOTTEN) return; // stays unknown
        if (code != ErrorCode.OK && !mayRefuse) throw new AssertionError("refused: " + code);
        add(of(Op.SEND, code == ErrorCode.OK ? Phase.OK : Phase.FAIL)
                .session(send.mid.session())
                .mid(send.mid)
                .mode(send.mode)
                .delayMillis(send.delay)
                .priority(send.priority)
                .ttlMillis(send.ttl)
                .note(code.toString()));
    }

    private void decided(UnansweredCommit commit, Reply reply) {
        unansweredCommits.remove(commit);
        if (reply.answer() == Answer.Fact.FORGOTTEN) return;
        boolean committed = reply.answer() == Answer.Fact.COMMITTED;
        add(of(Op.COMMIT, committed ? Phase.OK : Phase.FAIL)
                .session(commit.session)
                .tx(commit.tx));
    }

    // ---- the transaction manager

    private static BranchId idOf(String tx) {
        return new BranchId(1, tx.getBytes(StandardCharsets.US_ASCII), new byte[0]);
    }

    /** Decides some branch that is prepared. */
    private void decide() {
        if (managerIsLost) {
            reconnectManager();
            return;
        }
        for (Map.Entry<String, Decision> branch : branches.entrySet()) {
            if (branch.getValue() != Decision.NONE || random.nextBoolean()) continue;
            branch.setValue(random.nextInt(3) > 0 ? Decision.COMMIT : Decision.ROLLBACK);
            add(of(branch.getValue() == Decision.COMMIT ? Op.COMMIT : Op.ROLLBACK, Phase.INVOKE)
                    .tx(branch.getKey()));
            carryOut(branch.getKey(), branch.getValue());
            return;
        }
    }

    private void carryOut(String tx, Decision decision) {
        Op op = decision == Decision.COMMIT ? Op.COMMIT : Op.ROLLBACK;
        java.util.function.Consumer<Reply> answered = reply -> {
            boolean done = reply.code() == ErrorCode.OK;
            add(of(op, done ? Phase.OK : Phase.FAIL).tx(tx).note(reply.text()));
            branches.remove(tx);
        };
        boolean taken = isTaken(decision == Decision.COMMIT ? "commit of a branch" : "rollback of a branch", () -> {
            if (decision == Decision.COMMIT) manager.commitBranch(idOf(tx), false, answered);
            else manager.rollbackBranch(idOf(tx), answered);
        });
        if (!taken) managerIsLost = true;
    }

    private void half(String what, Runnable request) {
        if (!isTaken(what, request)) isTaken("connect", () -> halves.connect(broker));
    }

    private void connectManager(boolean isNewBroker) {
        managerIsLost = false;
        manager = broker.connect();
        recoverBranches(isNewBroker);
    }

    private void reconnectManager() {
        manager.disconnect();
        connectManager(false);
    }

    /**
     * What was decided is carried out again; after a crash what was not prepared for certain is rolled back.
     *
     * @param isNewBroker whether there was a crash
     */
    private void recoverBranches(boolean isNewBroker) {
        Set<String> listed = new LinkedHashSet<>();
        manager.recoverBranches(found -> {
            for (BranchId id : found) {
                String tx = new String(id.globalId(), StandardCharsets.US_ASCII);
                listed.add(tx);
                add(of(Op.XA_LISTED, Phase.OK).tx(tx));
            }
            add(of(Op.XA_SCAN, Phase.OK));
            for (String tx : new ArrayList<>(branches.keySet())) {
                if (isNewBroker || branches.get(tx) != Decision.PREPARING) recover(tx, listed.contains(tx));
            }
        });
        broker.run();
    }

    private void recover(String tx, boolean isListed) {
        Decision decision = branches.get(tx);
        if (decision == Decision.NONE) return;
        Op op = decision == Decision.COMMIT ? Op.COMMIT : Op.ROLLBACK;
        if (!isListed) {
            add(of(op, Phase.OK).tx(tx)); // it was carried out, or never prepared
            branches.remove(tx);
            return;
        }
        if (decision == Decision.PREPARING) {
            branches.put(tx, Decision.ROLLBACK);
            add(of(op, Phase.INVOKE).tx(tx));
        }
        carryOut(tx, branches.get(tx));
    }

    private void connect() {
        Unit unit = new Unit(random.nextBoolean());
        sessions.add(unit);
        act(unit, "connect", Unit::begin);
    }

    private void forSome(String what, java.util.function.Consumer<Unit> action) {
        if (!sessions.isEmpty()) act(sessions.get(random.nextInt(sessions.size())), what, action);
    }

    private void act(Unit unit, String what, java.util.function.Consumer<Unit> action) {
        if (isTaken(what, () -> action.accept(unit))) return;
        sessions.remove(unit);
        unit.lose();
    }

    private void disconnect() {
        if (sessions.isEmpty()) return;
        sessions.remove(random.nextInt(sessions.size())).lose();
    }

    private void reconnectProducer() {
        if (producer != null) producer.disconnect();
        connectProducer();
    }

    private void send() {
        if (producer == null) connectProducer();
        else send(random.nextInt(DESTINATIONS), body());
    }

    private void sendMany() {
        int queue = random.nextInt(QUEUES);
        for (int i = 0; i < BULK && producer != null; i++) {
            send(queue, new byte[8]);
            if (i % 50 == 0) broker.run();
        }
    }

    private void send(int queue, byte[] body) {
        Mid mid = nextMid(queue);
        boolean persistent = random.nextInt(5) > 0;
        Mode mode = persistent ? Mode.PERSISTENT : Mode.NON_PERSISTENT;
        int priority = random.nextInt(4) == 0 ? random.nextInt(10) : 4;
        long delay = delay();
        long ttl = random.nextInt(8) == 0 ? delay + 1 + random.nextInt(400) : 0;
        long expiration = ttl == 0 ? 0 : wallMillis.getAsLong() + ttl;
        if (ttl > 0) expirations.put(mid, expiration);
        add(of(Op.SEND, Phase.INVOKE)
                .proc("p")
                .session(mid.session())
                .mid(mid)
                .group(keyOf(mid))
                .mode(mode)
                .priority(priority)
                .delayMillis(delay)
                .ttlMillis(ttl)
                .bodyCrc(crc(body)));
        byte[] message = SimulatedClient.tracked(keyed(
                mid,
                SimulatedClient.message(
                        queue, mid.seq(), body, persistent, priority, expiration, null, deliveryTime(delay))));
        if (delay > 0) cancellable.add(mid);
        if (cancellable.size() > CANCELLABLE) cancellable.remove();
        Unanswered send = new Unanswered(mid, mode, priority, delay, ttl, queue, message, position);
        unanswered.add(send);
        boolean taken = isTaken("send", () -> {
            if (random.nextInt(40) == 0)
                producer.part(0, message, 0, message.length); // of a message that is never sent
            if (body.length > LARGEST_WHOLE_BODY) {
                producer.sendLarge(0, handles[queue], message, code -> answered(send, code));
            } else {
                producer.send(handles[queue], message, code -> answered(send, code));
            }
        });
        if (taken) return;
        producer.disconnect();
        producer = null;
    }

    /** Cancels a delayed message, or asks again what became of it: the answer stays the same over any crash. */
    private void cancel() {
        if (producer == null || cancellable.isEmpty()) return;
        Mid mid = cancellable.remove();
        cancellable.add(mid);
        int from = Integer.parseInt(mid.session().substring("ps".length()));
        add(of(Op.CANCEL, Phase.INVOKE).mid(mid));
        boolean taken = isTaken(
                "cancel",
                () -> producer.admin("schedule cancel " + MessageLayout.messageId(from, mid.seq()), reply -> {
                    boolean isCancelled = reply.name().endsWith("outcome=cancelled\n");
                    if (reply.code() == ErrorCode.OK)
                        add(of(Op.CANCEL, isCancelled ? Phase.OK : Phase.FAIL).mid(mid));
                }));
        if (!taken) {
            producer.disconnect();
            producer = null;
        } else if (mutant == Mutant.CANCEL_ANSWERED_BEFORE_FLUSH
                && broker.shard().state().schedule().outcome(from, mid.seq()) == Schedule.Outcome.CANCELLED) {
            add(of(Op.CANCEL, Phase.OK).mid(mid));
        }
    }

    private boolean isUnansweredByTopic() {
        return unanswered.stream().anyMatch(send -> send.queue >= QUEUES);
    }

    /** Most messages have one of a few keys; which one follows from the message, so that its receiver knows it too. */
    static String keyOf(Mid mid) {
        return mid.seq() % 4 == 0 ? null : "k" + mid.seq() % KEYS;
    }

    private byte[] keyed(Mid mid, byte[] message) {
        return keyOf(mid) == null || mutant == Mutant.KEYS_NOT_HELD
                ? message
                : SimulatedClient.keyed(keyOf(mid), message);
    }

    private Mid nextMid(int queue) {
        return new Mid("p", "ps" + queue, destination(queue), nextSequence[queue]++);
    }

    private static String destination(int index) {
        return index < QUEUES ? "queue:q" + index : "topic:t" + index;
    }

    /** A third of the messages is delayed, some of them beyond the next crashes (7.9). */
    private long delay() {
        int dice = random.nextInt(9);
        if (dice > 2) return 0;
        return 1 + random.nextInt(dice == 0 ? 20 : dice == 1 ? 500 : 5_000);
    }

    private long deliveryTime(long delay) {
        if (delay == 0) return 0;
        long due = wallMillis.getAsLong() + delay;
        lastDueMillis = Math.max(lastDueMillis, due);
        return mutant == Mutant.DELAY_FORGOTTEN ? 0 : due;
    }

    private byte[] body() {
        return body(random.nextInt(20) == 0 ? 50_000 : 600);
    }

    private byte[] body(int most) {
        byte[] body = new byte[random.nextInt(most)];
        random.nextBytes(body);
        return body;
    }

    // ---- ends

    /** Ends the connections to a broker that still runs. */
    public void leave() {
        for (Unit unit : sessions) unit.lose();
        sessions.clear();
        doing = "stop";
        replay.disconnect();
        if (producer != null) producer.disconnect();
        producer = null;
        manager.disconnect();
    }

    /** Writes down that the broker is gone with its connections, and with what it had in memory. */
    public void brokerFailed() {
        producer = null;
        for (Unit unit : sessions) for (String sub : unit.ending) unit.ended(sub, Phase.INFO);
        add(of(Op.BROKER_KILL, Phase.INFO));
        for (Unit unit : sessions) add(of(Op.LOST, Phase.INFO).session(unit.name));
        sessions.clear();
    }

    /** Decides what is undecided and consumes everything, on a broker that has no more faults. */
    public void drain(LoadedBroker lastBroker) {
        draining = true;
        broker = lastBroker;
        add(of(Op.BROKER_START, Phase.OK));
        settings.started(broker, mutant != Mutant.DISK_LIES);
        connectProducer();
        broker.run();
        connectManager(true);
        for (int i = 0; i < 1000 && !branches.isEmpty(); i++) {
            decide();
            broker.run();
        }
        halves.end(broker);
        Unit last = new Unit(false);
        last.begin();
        broker.run();
        last.acknowledge();
        broker.run();
        while (broker.shard().state().schedule().size() > 0) {
            if (wallMillis.getAsLong() > lastDueMillis + 1_000) throw new AssertionError("more than 1 s late");
            broker.advance(100);
            last.acknowledge();
            broker.run();
        }
        if (!broker.answersInNoTime()) broker.run(); // the last message may have come due just now
        else if (!last.unsettled.isEmpty()) throw new AssertionError("more came after everything");
        if (mayRefuse) broker.advance(10_000); // what a full disk kept from the dead letters is given up then
        while (!last.unsettled.isEmpty()) {
            last.acknowledge();
            broker.run();
        }
        add(of(Op.DRAINED, Phase.OK));
        replay.verify(broker, mayRefuse);
    }

    static long crc(byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(body);
        return crc.getValue();
    }

    private HistoryRecord.Builder of(Op op, Phase phase) {
        ticks++;
        return HistoryRecord.of(op, phase).at(ticks * 1000, wallMillis.getAsLong());
    }

    private void add(HistoryRecord.Builder record) {
        history.add(record.build());
        if (TRACE) System.out.println(history.get(history.size() - 1));
    }
}
