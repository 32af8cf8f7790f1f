package org.larchmq.server.operation;

import static org.larchmq.server.operation.Operation.*;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.larchmq.broker.access.ConsoleRole;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.administration.Changes;
import org.larchmq.broker.administration.KeyOwner;
import org.larchmq.broker.bulk.MessageChanges;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.ScheduleRequest;
import org.larchmq.broker.session.ScheduleRequest.MessageId;
import org.larchmq.broker.session.Views.KeyView;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.broker.session.Views.ScheduledView;
import org.larchmq.broker.session.Views.TransactionView;
import org.larchmq.broker.state.Schedule;
import org.larchmq.message.GroupId;
import org.larchmq.message.MessageKeys;
import org.larchmq.server.job.Jobs;
import org.larchmq.server.json.Json;
import org.larchmq.server.monitor.Address;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.server.monitor.Words;

/** Operations on what waits for a time or a decision: delayed messages, transactions and ordered keys. */
final class PendingOperations {
    private static final Parameter<Optional<Address>> TO = Parameter.address(
                    "destination", "Only messages to this queue, or topic://NAME.")
            .optional();
    private static final Parameter<Optional<Long>> FROM = Parameter.futureTime(
                    "from", "Only messages due at this time or later.")
            .optional();
    private static final Parameter<Optional<Long>> BEFORE = Parameter.futureTime(
                    "before", "Only messages due before this time.")
            .optional();
    private static final Parameter<Optional<String>> TIMER = Parameter.text(
                    "timer", "Only the timer with this key (JMS_LARCH_TIMER).")
            .optional();
    private static final Parameter<String> MESSAGE = Parameter.text("id", "The JMSMessageID.");
    private static final Parameter<Optional<String>> ONE = MESSAGE.optional();
    private static final Parameter<Long> DUE = Parameter.futureTime(
            "due", "The new delivery time, such as 2030-01-31T08:00:00Z, or a delay such as 10min.");
    private static final Parameter<String> TRANSACTION =
            Parameter.text("id", "The branch or transactional message, as list shows it.");
    private static final Parameter<String> OWNER = Parameter.text(
            "queue",
            "The name of the queue; with a client id, of a subscription; topic://NAME for unnamed subscribers.");
    private static final Parameter<Optional<String>> CLIENT = Parameter.text(
                    "client", "The client id of the subscription; empty for none.")
            .optional();
    private static final Parameter<String> KEY = Parameter.text("key", "The JMSXGroupID.");

    private PendingOperations() {}

    static List<Operation> all() {
        return List.of(
                reading("schedule list", "List scheduled messages, earliest first.")
                        .shards(ShardPlan.rows(RowOrder.earliestFirst("due")))
                        .with(TO, FROM, BEFORE, TIMER)
                        .paged()
                        .lists(ScheduledView.class, PendingOperations::listScheduled),
                destroying("schedule cancel", "Cancel one delayed message, or all that match.")
                        .shards(ShardPlan.EVERY_HOLDER.unless(
                                call -> call.get(ONE).isPresent(), ShardPlan.ANY_HOLDER))
                        .with(ONE, TO, FROM, BEFORE, TIMER, JobOperations.DELETE_RATE)
                        .does(PendingOperations::cancel),
                changing(
                                "schedule move",
                                "Reschedule a delayed message, unless it is large (over about 192 KiB) or would expire first.")
                        .shards(ShardPlan.ANY_HOLDER)
                        .with(MESSAGE, DUE)
                        .does(PendingOperations::move),
                reading(
                                "transactions list",
                                "List prepared (in-doubt) and heuristically completed transaction branches, and"
                                        + " transactional (half) messages.")
                        .shards(ShardPlan.rows(RowOrder.BY_SHARD))
                        .paged()
                        .lists(
                                TransactionView.class,
                                call -> call.read(shard -> shard.transactions(call.afterNumber(), call.limit()))),
                destroying(
                                "transactions commit",
                                "Commit manually (heuristically), when the transaction manager or producer will not return.")
                        .shards(ShardPlan.EVERY_HOLDER)
                        .with(TRANSACTION)
                        .does(call -> decide(
                                call, "commit", "Committed", changes -> changes.decide(call.get(TRANSACTION), true))),
                destroying(
                                "transactions rollback",
                                "Roll back manually (heuristically), when the transaction manager or producer will not return.")
                        .shards(ShardPlan.EVERY_HOLDER)
                        .with(TRANSACTION)
                        .does(call -> decide(
                                call,
                                "roll back",
                                "Rolled back",
                                changes -> changes.decide(call.get(TRANSACTION), false))),
                destroying("transactions forget", "Forget a heuristically completed XA branch.")
                        .shards(ShardPlan.EVERY_HOLDER)
                        .with(TRANSACTION)
                        .does(call ->
                                decide(call, "forget", "Forgot", changes -> changes.forget(call.get(TRANSACTION)))),
                revealing(
                                "keys list",
                                "List the message groups (JMSXGroupID) that are assigned, awaiting reassignment, blocked after a failure, or waiting for a transactional message.")
                        .shards(ShardPlan.rows(RowOrder.BY_SHARD))
                        .with(OWNER, CLIENT)
                        .paged()
                        .lists(
                                KeyView.class,
                                call -> call.read(shard -> shard.keys(owner(call), keyCursor(call), call.limit()))),
                changing("keys retry", "Redeliver the first message of a blocked message group now.")
                        .shards(ShardPlan.ANY_HOLDER)
                        .with(OWNER, KEY, CLIENT)
                        .does(call -> decideKey(call, false)),
                changing(
                                "keys deadletter",
                                "Dead-letter the message that blocks a message group, so that the group continues. By default, dead letters in a dead-letter queue are refused.")
                        .shards(ShardPlan.ANY_HOLDER)
                        .with(OWNER, KEY, CLIENT)
                        .does(call -> decideKey(call, true)));
    }

    private static int keyCursor(Call call) {
        return call.after().matches("-\\d{1,9}") ? Integer.parseInt(call.after()) : call.afterNumber();
    }

    private static ScheduleRequest.Filter filter(Call call) {
        Optional<Address> to = call.get(TO);
        if (to.filter(Address::isTopic)
                .filter(topic -> call.read(shard -> shard.listings().isOnlyPattern(topic.name())))
                .isPresent())
            throw AdminError.BAD_REQUEST.because(
                    "messages are scheduled on topics, and not on the pattern " + to.get(),
                    "name one of its topics; a list without a destination shows them all");
        return new ScheduleRequest.Filter(
                to.map(address -> Json.word(address.kind())).orElse(""),
                to.map(Address::name).orElse(""),
                call.get(FROM).orElse(Long.MIN_VALUE),
                call.get(BEFORE).orElse(Long.MAX_VALUE));
    }

    private static Page<ScheduledView> listScheduled(Call call) {
        Page<ScheduledView> page = Scan.page(scheduled(call), call.after(), call.limit());
        return call.hasRole(ConsoleRole.OPERATOR) ? page.map(view -> withContents(call, view)) : page;
    }

    /** Reads one message per task of the shard. One that is corrupt, or due by now, stays without contents. */
    private static ScheduledView withContents(Call call, ScheduledView view) {
        var id = ScheduleRequest.MessageId.parse(view.id());
        return call.read(shard -> shard.delayedMessage(id, MessageReader.PREVIEW_BYTES))
                .map(MessageReader::new)
                .map(reader -> view.withContents(
                        reader.property(MessageKeys.PROPERTY),
                        reader.property(GroupId.PROPERTY),
                        reader.view().preview()))
                .orElse(view);
    }

    private static Scan.Source<ScheduledView> scheduled(Call call) {
        ScheduleRequest.Filter filter = filter(call);
        boolean readsMessages = call.hasRole(ConsoleRole.OPERATOR);
        Optional<String> timer = call.get(TIMER);
        if (timer.isPresent() && !readsMessages)
            throw AdminError.FORBIDDEN.because(
                    "the keys of timers are message contents, which a viewer may not read",
                    "use an account with the role operator");
        if (timer.isPresent()) return (after, most) -> call.read(shard -> shard.timers(filter, timer.get()));
        return (after, most) -> call.read(shard -> shard.schedule(filter, after, most))
                .map(view -> readsMessages ? view : view.withoutTimer());
    }

    private static Outcome cancel(Call call) {
        boolean hasFilter = call.get(TO).isPresent()
                || call.get(FROM).isPresent()
                || call.get(BEFORE).isPresent()
                || call.get(TIMER).isPresent();
        if (hasFilter == call.get(ONE).isPresent()) {
            throw AdminError.BAD_REQUEST.because(
                    "it is not clear which delayed messages are meant",
                    "give either an id, or any of destination, from, before and timer");
        }
        if (hasFilter) return cancelAll(call);
        MessageId id = MessageId.parse(call.get(MESSAGE));
        if (call.isDryRun()) return wouldCancel(call, id);
        reschedule(call, id, new ScheduleRequest.Cancel(List.of(id)));
        return Outcome.of("Cancelled " + id, 1);
    }

    private static Outcome wouldCancel(Call call, MessageId id) {
        Schedule.Outcome found = call.services().node().read(shard -> shard.delayedOutcome(id));
        refuseDueOrUnknown(id, Json.word(found));
        if (found == Schedule.Outcome.CANCELLED) return Outcome.of("Would do nothing: " + id + " is already cancelled");
        int copies = call.services().node().read(shard -> shard.delayedCopies(id));
        return Outcome.of("Would cancel " + id + (copies > 1 ? " in " + copies + " destinations" : ""), 1)
                .withSample(Samples.ofDelayed(call, id));
    }

    private static Outcome cancelAll(Call call) {
        Scan.Source<ScheduledView> source = scheduled(call);
        String where = call.get(TO).map(to -> " to " + to).orElse("");
        if (call.isDryRun()) {
            Scan.Count count = Scan.count(source, "");
            return Outcome.of("Would cancel " + count + where, count.messages())
                    .withSample(Samples.ofSchedule(call, source, count.messages()));
        }
        ScheduleRequest.Filter only = filter(call);
        long atMost = call.services().node().ask(Administrator::figures).delayed();
        return call.start(new Jobs.Plan(
                "cancel delayed messages" + where, atMost, call.get(JobOperations.DELETE_RATE), "", (from, most) -> {
                    Page<MessageId> page = source.slice(from, most).map(message -> MessageId.parse(message.id()));
                    List<String> outcomes =
                            call.change(changes -> changes.reschedule(new ScheduleRequest.Cancel(page.items(), only)));
                    int cancelled = Collections.frequency(outcomes, "cancelled");
                    int late = outcomes.size() - cancelled;
                    return new MessageChanges.Step(
                            page.next(), cancelled, 0, late, late == 0 ? "" : "they were already due");
                }));
    }

    private static Outcome move(Call call) {
        MessageId id = MessageId.parse(call.get(MESSAGE));
        String outcome = reschedule(call, id, new ScheduleRequest.Move(id, call.get(DUE)));
        if (!outcome.equals("moved"))
            throw AdminError.CONFLICT.because("the message " + id + " was cancelled", "send it again");
        return Outcome.of(id + " is due at " + Instant.ofEpochMilli(call.get(DUE)), 1);
    }

    private static String reschedule(Call call, MessageId id, ScheduleRequest request) {
        String outcome = call.change(changes -> changes.reschedule(request)).get(0);
        refuseDueOrUnknown(id, outcome);
        return outcome;
    }

    private static void refuseDueOrUnknown(MessageId id, String outcome) {
        if (outcome.equals("due"))
            throw AdminError.CONFLICT.because(id + " is already due", "look for it with 'larchmq message browse'");
        if (outcome.equals("unknown"))
            throw AdminError.NOT_FOUND.because(
                    "there is no delayed message " + id, "look it up with 'larchmq schedule list'");
    }

    private static Outcome decide(
            Call call, String verb, String past, Function<Changes, CompletableFuture<Answer>> decision) {
        TransactionView found = call.read(shard -> shard.transaction(call.get(TRANSACTION)));
        if (found.state().equals("committed") && !found.waitsFor().isEmpty())
            throw AdminError.CONFLICT.because(
                    found.id() + " is already committed, and waits for the earlier " + found.waitsFor(),
                    "decide that one");
        if (!call.isDryRun()) call.change(decision);
        return call.outcome(
                verb,
                past,
                found.id() + ", which sends " + Words.count(found.sends(), "message") + " and consumes "
                        + found.consumes(),
                found.sends() + found.consumes());
    }

    private static KeyOwner owner(Call call) {
        return call.get(CLIENT)
                .map(client -> new KeyOwner(true, call.get(OWNER), client))
                .orElseGet(() -> owner(Address.parse(call.get(OWNER))));
    }

    private static KeyOwner owner(Address address) {
        return address.isTopic() ? KeyOwner.ofTopic(address.name()) : new KeyOwner(false, address.name(), "");
    }

    private static Outcome decideKey(Call call, boolean deadLetters) {
        KeyOwner owner = owner(call);
        call.change(changes -> changes.decideKey(owner, call.get(KEY), deadLetters));
        return Outcome.of(
                deadLetters
                        ? "Moved the message that blocked the group to the dead-letter queue"
                        : "Redelivering the first message of the group",
                1);
    }
}
