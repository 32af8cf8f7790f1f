package org.larchmq.broker.shard;

import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.larchmq.broker.administration.Administrator;
import org.larchmq.broker.administration.Changes;
import org.larchmq.broker.administration.KeyOwner;
import org.larchmq.broker.bulk.MessageChanges;
import org.larchmq.broker.query.Listings;
import org.larchmq.broker.query.MessageListing;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.MessageFilter;
import org.larchmq.broker.session.Views.Page;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;

/**
 * Lets the stories of tests say in one line what an administrator does: words, then operands with tabs between them. Results
 * become lines of name=value.
 */
public final class OperatorScript {
    private OperatorScript() {}

    public static void run(Administrator administrator, String line, Consumer<Answer> then) {
        CompletableFuture.completedFuture(line)
                .thenCompose(text -> start(administrator, text))
                .whenComplete((result, failure) -> {
                    Throwable cause = failure == null ? null : failure.getCause();
                    if (cause instanceof ProtocolException refusal)
                        then.accept(new Answer.Refused(refusal.code(), refusal.getMessage()));
                    else if (cause instanceof IllegalArgumentException)
                        then.accept(new Answer.Refused(ErrorCode.ILLEGAL_STATE, cause.getMessage()));
                    else if (cause != null) then.accept(new Answer.Refused(ErrorCode.INTERNAL, cause.toString()));
                    else if (result instanceof Page<?> page)
                        then.accept(new Answer.Report(
                                page.items().stream().map(OperatorScript::line).collect(Collectors.joining()), true));
                    else then.accept(result instanceof Record ? new Answer.Report(line(result), true) : Answer.DONE);
                });
    }

    private static CompletableFuture<?> start(Administrator administrator, String line) {
        String[] words = (line + "\t".repeat(8)).split("[ \t]", 3);
        String[] operands = words[2].split("\t", -1);
        Changes changes = administrator.changes();
        KeyOwner queue = new KeyOwner(false, operands[1], "");
        return switch (words[0] + " " + words[1]) {
            case "destination set" -> changes.set(operands[0], operands[1], operands[2]);
            case "destination unset" -> changes.unset(operands[0], operands[1]);
            case "destination delete" ->
                changes.delete(operands[0].startsWith("topic"), operands[0].split(" ", 2)[1], false);
            case "destination pause", "destination resume" ->
                changes.pause(false, operands[0], words[1].equals("pause"), true);
            case "subscription delete" -> changes.unsubscribe(operands[1], operands[0], false);
            case "transactions list" -> CompletableFuture.completedFuture(administrator.transactions(0, 100));
            case "transactions commit", "transactions rollback" ->
                changes.decide(operands[0], words[1].equals("commit"));
            case "transactions forget" -> changes.forget(operands[0]);
            case "keys list" -> CompletableFuture.completedFuture(administrator.keys(queue, 0, 200));
            case "keys retry", "keys deadletter" ->
                changes.decideKey(queue, operands[0], words[1].equals("deadletter"));
            case "change purge", "change move", "change copy", "change redrive" -> change(changes, words[1], operands);
            case "messages begin", "messages last" ->
                CompletableFuture.completedFuture(administrator
                        .messages()
                        .page(new MessageListing.Search(operands[0], MessageFilter.ALL, 0, 60), words[1], 100));
            case "show figures" -> administrator.figures();
            case "show space" -> administrator.space().usage();
            case "show destinations" ->
                administrator.listings().destinations((isTopic, name) -> true, Listings.Order.UNSETTLED, "", 100);
            case "show subscriptions" -> administrator.listings().subscriptions((isTopic, name) -> true, "", 100);
            case "show consumers" -> administrator.listings().consumers((isTopic, name) -> true, 0, "", 100);
            case "show connections" -> administrator.listings().connections("", "", 100);
            default -> throw new AssertionError("no rule for " + line);
        };
    }

    /** @param operands most, from, queue, target, selector, origin, about */
    private static CompletableFuture<?> change(Changes changes, String verb, String[] operands) {
        var change =
                MessageChanges.Change.valueOf(verb.replace("purge", "delete").toUpperCase(Locale.ROOT));
        var request = new MessageChanges.Request(
                change, operands[2], new MessageFilter(operands[4], operands[5], operands[6], ""), operands[3]);
        return changes.messages(request, operands[1], Integer.parseInt(operands[0]));
    }

    private static String line(Object record) {
        String text = record.toString();
        return text.substring(text.indexOf('[') + 1, text.length() - 1).replaceAll(", (\\w+=)", "\t$1") + "\n";
    }
}
