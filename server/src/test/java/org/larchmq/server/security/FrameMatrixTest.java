package org.larchmq.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.Grant;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.access.Role;
import org.larchmq.broker.access.RuleStore;
import org.larchmq.broker.settings.TlsSettings;
import org.larchmq.message.ByteWriter;
import org.larchmq.message.CrossShardId;
import org.larchmq.message.DestinationKind;
import org.larchmq.message.MessageLayout;
import org.larchmq.wire.CrossShardFrame;
import org.larchmq.wire.FrameType;
import org.larchmq.wire.Frames;
import org.larchmq.wire.HalfFrames;
import org.larchmq.wire.ReclaimFrame;
import org.larchmq.wire.RouteFrames;
import org.larchmq.wire.XaFrames;

/**
 * Every frame of a client against every permission and role, over a socket. Each cell is prepared with all permissions, on a
 * queue with one message; then the user keeps those of the column, and sends the frame.
 */
@Tag("slow")
class FrameMatrixTest {
    private static final int ID = FrameScript.ID;
    private static final DestinationKind QUEUE = DestinationKind.QUEUE,
            TOPIC = DestinationKind.TOPIC,
            TEMPORARY = DestinationKind.TEMPORARY_QUEUE;
    private static final int DURABLE = Frames.CreateConsumer.DURABLE | Frames.CreateConsumer.SHARED;
    private static final long LATER = System.currentTimeMillis() + 86_400_000;
    private static final Consumer<FrameScript> NOTHING = script -> {};

    private final List<Line> lines = new ArrayList<>();
    private final Rules store = new Rules();

    /** @param needs permissions with commas between those that are all needed, and bars between alternatives */
    private record Line(
            FrameType type, String variant, String needs, Consumer<FrameScript> prepare, Consumer<FrameScript> act) {}

    /** Spares the test two flushes of the users file for each cell. */
    private static final class Rules implements RuleStore {
        private volatile AccessRules rules;

        @Override
        public AccessRules rules() {
            return rules;
        }

        @Override
        public CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
            rules = change.apply(rules);
            return CompletableFuture.completedFuture(null);
        }
    }

    private void row(
            FrameType type, String variant, String needs, Consumer<FrameScript> prepare, Consumer<FrameScript> act) {
        lines.add(new Line(type, variant, needs, prepare, act));
    }

    private void frame(
            FrameType type, String needs, Consumer<FrameScript> prepare, BiConsumer<FrameScript, ByteWriter> body) {
        row(type, "", needs, prepare, s -> s.peer.write(type, out -> body.accept(s, out)));
    }

    private void connection() { // every script sends the first four
        for (FrameType type : List.of(FrameType.HELLO, FrameType.AUTH, FrameType.PRODUCER, FrameType.CLOSE))
            row(type, "", "", NOTHING, NOTHING);
        row(FrameType.RENEW, "", "", NOTHING, NOTHING); // it needs a token and no permission; see ExternalAccessTest
        frame(FrameType.PING, "", NOTHING, (s, out) -> out.putLong(0));
        frame(FrameType.PRODUCER_CLOSED, "", NOTHING, (s, out) -> out.putInt(ID));
        frame(FrameType.SET_CLIENT_ID, "", NOTHING, (s, out) -> out.putInt(ID).putShortString(s.name));
        row(FrameType.OPEN_DESTINATION, "existing", "send|create|delete", NOTHING, s -> s.open(QUEUE, s.name));
        frame(FrameType.CONFIRM_ROUTES, "", NOTHING, (s, out) -> out.putLong(0));
        row(
                FrameType.OPEN_ROUTED,
                "",
                "send|create|delete",
                NOTHING,
                s -> s.peer.write(new RouteFrames.OpenRouted(ID, QUEUE, s.name, 0)::encode));
        row(
                FrameType.DEFINE_SUBSCRIPTION,
                "",
                "consume",
                s -> s.open(TOPIC, s.name),
                s -> s.peer.write(
                        new Frames.CreateConsumer(ID, ID, TOPIC, s.name, "", DURABLE, s.name, 0, 0)
                                ::encodeAsDefinition));
        row(FrameType.OPEN_DESTINATION, "new", "create", NOTHING, s -> s.open(TOPIC, s.name));
        row(FrameType.OPEN_DESTINATION, "temporary", "create", NOTHING, s -> s.open(TEMPORARY, ""));
        row(
                FrameType.RESTORE_DESTINATION,
                "",
                "create",
                NOTHING,
                s -> s.peer.write(new Frames.RestoreDestination(
                        ID, TEMPORARY, "temporary-queue-" + s.identity.owner() + "-1")::encode));
        frame(
                FrameType.DELETE_DESTINATION,
                "delete",
                s -> s.open(TOPIC, s.name),
                (s, out) -> out.putInt(ID).putInt(s.handle));
    }

    private void sending() {
        Consumer<FrameScript> part =
                s -> s.peer.write(FrameType.PART, out -> out.putInt(0).putInt(1).putByte(0));
        Consumer<FrameScript> head = s -> s.peer.write(
                FrameType.SEND_LARGE, out -> s.message(out.putLong(9).putLong(0).putLong(-1), 0, 1));
        row(FrameType.SEND, "", "send", NOTHING, s -> s.send(0, 0));
        row(FrameType.SEND, "delayed", "send", NOTHING, s -> s.send(0, LATER));
        row(FrameType.SEND, "staged", "send", NOTHING, s -> s.send(1, 0));
        row(FrameType.SEND, "topic", "send", s -> s.open(TOPIC, s.name), s -> s.send(0, 0));
        row(FrameType.SEND, "own temporary", "", s -> s.open(TEMPORARY, ""), s -> s.send(0, 0));
        row(FrameType.PART, "", "send", NOTHING, part.andThen(head));
        row(FrameType.SEND_LARGE, "", "send", part, head);
        frame(
                FrameType.RESEND,
                "send",
                NOTHING,
                (s, out) -> s.oneMessage(out.putLong(9).putLong(Long.MAX_VALUE)));
        for (String command : List.of("cancel ID", "move ID " + LATER)) {
            row(
                    FrameType.ADMIN,
                    command.split(" ")[0],
                    "send",
                    s -> s.send(0, LATER),
                    s -> s.peer.write(
                            FrameType.ADMIN,
                            out -> out.putInt(ID)
                                    .putShortString("schedule "
                                            + command.replace("ID", MessageLayout.messageId(s.producer(), 2)))));
        }
    }

    private void receiving() {
        Consumer<FrameScript> consume = s -> s.consume(QUEUE, s.name, 0);
        Consumer<FrameScript> browser = s -> s.consume(QUEUE, s.name, Frames.CreateConsumer.BROWSER);
        Consumer<FrameScript> subscribe = s -> s.consume(TOPIC, s.name, DURABLE);
        Consumer<FrameScript> close = s -> s.peer.write(new Frames.CloseConsumer(ID, ID, 0)::encode);
        Consumer<FrameScript> take = consume.andThen(s -> s.peer.write(
                        FrameType.CREDIT, out -> out.putInt(ID).putInt(1).putInt(1000)))
                .andThen(FrameScript::sync);
        row(FrameType.CREATE_CONSUMER, "", "consume", NOTHING, consume);
        row(FrameType.CREATE_CONSUMER, "browser", "browse", NOTHING, browser);
        row(FrameType.CREATE_CONSUMER, "durable", "consume", s -> s.open(TOPIC, s.name), subscribe);
        row(FrameType.CREATE_CONSUMER, "new topic", "consume,create", NOTHING, subscribe);
        row(FrameType.CREDIT, "", "consume", NOTHING, take);
        row(
                FrameType.EXCUSE,
                "",
                "consume",
                NOTHING,
                take.andThen(s -> s.peer.write(
                        FrameType.EXCUSE,
                        out -> out.putByte(0)
                                .putShort(1)
                                .putInt(ID)
                                .putLong(1)
                                .putInt(1)
                                .putLong(1)
                                .putInt(1))));
        row(
                FrameType.CONSUMER_STATE,
                "",
                "consume",
                NOTHING,
                take.andThen(s -> s.peer.write(
                        FrameType.CONSUMER_STATE, out -> out.putInt(ID).putByte(1))));
        row(
                FrameType.ASK,
                "",
                "consume",
                NOTHING,
                take.andThen(s -> s.peer.write(FrameType.ASK, out -> out.putInt(ID))));
        row(
                FrameType.CLAIM_GROUPS,
                "",
                "consume",
                NOTHING,
                take.andThen(s -> s.peer.write(
                        FrameType.CLAIM_GROUPS, out -> out.putInt(ID).putInt(0).putByte(0))));
        row(
                FrameType.RECLAIM,
                "",
                "consume",
                NOTHING,
                take.andThen(s -> s.peer.write(new ReclaimFrame(ID, ID, 1)::encode)));
        row(
                FrameType.DRAIN,
                "",
                "consume",
                NOTHING,
                take.andThen(s -> s.peer.write(
                        FrameType.DRAIN, out -> out.putInt(ID).putInt(ID).putByte(0))));
        frame(
                FrameType.BROWSE,
                "browse",
                browser,
                (s, out) -> out.putInt(ID).putInt(ID).putInt(1).putInt(1000));
        frame(
                FrameType.UNSUBSCRIBE,
                "consume",
                subscribe.andThen(close),
                (s, out) -> out.putInt(ID).putShortString(s.name));
        // what was delivered with the permission can be settled without it
        row(FrameType.CLOSE_CONSUMER, "", "", take, close);
        frame(FrameType.RETRY, "", take, (s, out) -> out.putInt(ID).putLong(1).putShortString(""));
        frame(FrameType.PAUSE, "", take, (s, out) -> out.putInt(ID).putLong(1).putLong(0));
        frame(FrameType.SEEN, "", take, (s, out) -> out.putInt(ID).putLong(1));
        for (FrameType type : List.of(FrameType.RETURN_SAYING, FrameType.BRANCH_NOTE)) {
            frame(type, "", take, (s, out) -> {
                out.putInt(ID).putLong(1).putLong(-1).putShortString("").putShortString("");
                if (type == FrameType.BRANCH_NOTE) out.putByte(0);
            });
        }
        for (FrameType type : List.of(FrameType.ACK, FrameType.RETURN)) {
            frame(
                    type,
                    "",
                    take,
                    (s, out) -> out.putInt(ID)
                            .putByte(0)
                            .putShort(1)
                            .putInt(ID)
                            .putLong(1)
                            .putInt(1)
                            .putLong(1)
                            .putInt(1));
        }
    }

    private void transactions() {
        Consumer<FrameScript> half = s -> s.peer.write(
                FrameType.HALF_PREPARE, out -> s.oneMessage(out.putInt(ID).putShortString("g")));
        frame(
                FrameType.COMMIT,
                "send",
                NOTHING,
                (s, out) -> s.oneMessage(out.putInt(ID).putLong(1).putShort(0)));
        frame(
                FrameType.COMMIT_NAMED,
                "send",
                NOTHING,
                (s, out) -> s.oneMessage(
                        out.putLong(s.producer()).putInt(ID).putLong(1).putShort(0)));
        frame(
                FrameType.ROLLBACK,
                "",
                s -> s.send(1, 0),
                (s, out) -> out.putInt(ID).putLong(1));
        row(
                FrameType.TRANSACTION_OUTCOME,
                "",
                "",
                NOTHING,
                s -> s.peer.write(new Frames.TransactionOutcome(ID, s.producer(), 1, 0)::encode));
        frame(
                FrameType.HALF_LISTEN,
                "",
                NOTHING,
                (s, out) -> out.putInt(ID).putShortString("g").putByte(1));
        row(FrameType.HALF_PREPARE, "", "send", NOTHING, half);
        frame(
                FrameType.HALF_PREPARE_LARGE,
                "send",
                NOTHING,
                (s, out) -> s.oneMessage(out.putInt(ID).putShortString("g").putInt(0)));
        row(
                FrameType.HALF_DECIDE,
                "",
                "",
                half,
                s -> s.peer.write(out -> HalfFrames.encodeDecide(
                        ID, "g", new HalfFrames.Half(s.producer(), 2), HalfFrames.COMMITTED, 0, out)));
    }

    private void branches() {
        Consumer<FrameScript> start = s -> s.peer.write(out -> XaFrames.encodeStart(ID, s.branch(), 0, 1, 60_000, out));
        Consumer<FrameScript> end = s -> s.peer.write(FrameType.XA_END, out -> {
            s.branch().encode(out.putInt(ID));
            s.oneMessage(out.putByte(0).putShort(0));
        });
        Consumer<FrameScript> prepare =
                s -> s.peer.write(out -> XaFrames.encode(FrameType.XA_PREPARE, ID, s.branch(), 0, out));
        Consumer<FrameScript> commit =
                s -> s.peer.write(out -> XaFrames.encode(FrameType.XA_COMMIT, ID, s.branch(), 0, out));
        // the other steps need several shards; they check messages as COMMIT does
        CrossShardId unknown = new CrossShardId(new UUID(1, 2), "main");
        row(
                FrameType.CROSS_SHARD,
                "",
                "",
                NOTHING,
                s -> s.peer.write(
                        out -> CrossShardFrame.encode(ID, CrossShardFrame.ROLLBACK, unknown, rest -> {}, out)));
        row(FrameType.XA_START, "", "", NOTHING, start);
        row(FrameType.XA_END, "", "send", start, end.andThen(prepare).andThen(commit));
        row(FrameType.XA_PREPARE, "", "", start.andThen(end), prepare);
        row(FrameType.XA_COMMIT, "", "", start.andThen(end).andThen(prepare), commit);
        frame(
                FrameType.XA_ROLLBACK,
                "",
                start.andThen(end),
                (s, out) -> s.branch().encode(out.putInt(ID)));
        frame(FrameType.XA_FORGET, "", NOTHING, (s, out) -> s.branch().encode(out.putInt(ID)));
        row(FrameType.XA_RECOVER, "", "", NOTHING, s -> s.peer.write(out -> XaFrames.encodeRecover(ID, 0, out)));
    }

    @Test
    void everyFrameNeedsExactlyItsPermissions(@TempDir Path directory) throws Exception {
        connection();
        sending();
        receiving();
        transactions();
        branches();
        assertThat(lines)
                .extracting(Line::type)
                .as("frames that have a row")
                .containsAll(Stream.of(FrameType.values())
                        .filter(FrameType::isFromClient)
                        .toList());
        Matrix matrix = new Matrix();
        try (SecuredBroker server = new SecuredBroker(directory, TlsSettings.NONE, Mechanism.PLAIN)) {
            store.rules = AccessRules.CLOSED;
            server.security.keepIn(store);
            for (Matrix.Column column : Matrix.COLUMNS) server.change(column::addTo);
            for (Line line : lines) {
                for (Matrix.Column column : Matrix.COLUMNS) {
                    boolean expected = Stream.of(line.needs.split("\\|")).anyMatch(column::has);
                    matrix.add(line.type + " " + line.variant, column, expected, isAllowed(server, line, column));
                }
            }
        }
        matrix.printAndCheck("Frames");
    }

    private static boolean isAllowed(SecuredBroker server, Line line, Matrix.Column column) throws IOException {
        String name = line.type + "." + line.variant + "." + column.user();
        server.change(rules -> rules.grant(Role.EVERYBODY, Grant.of("all", "#")));
        try (FrameScript script = new FrameScript(server.broker.port(), column.user(), name)) {
            script.open(QUEUE, name);
            script.send(0, 0);
            line.prepare.accept(script);
            script.sync();
            assertThat(script.refusals).as(name).isEmpty();
            server.change(rules -> rules.revoke(Role.EVERYBODY, Grant.of("all", "#")));
            line.act.accept(script);
            script.leave();
            if (script.refusals.stream().noneMatch(why -> why.contains("the permission"))) {
                if (line.type != FrameType.XA_FORGET)
                    assertThat(script.refusals).as(name).isEmpty(); // nothing is there to forget
                return true;
            }
            assertThat(script.delivered)
                    .as("delivered in spite of the refusal: " + name)
                    .isZero();
        }
        try (FrameScript witness = new FrameScript(server.broker.port(), "all", name)) {
            assertThat(witness.browse())
                    .as("messages after the refusal: " + name)
                    .isOne();
        }
        return false;
    }
}
