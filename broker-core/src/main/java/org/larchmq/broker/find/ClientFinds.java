package org.larchmq.broker.find;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.access.Access;
import org.larchmq.broker.access.AuditEvent;
import org.larchmq.broker.access.Permission;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Client;
import org.larchmq.broker.session.DeliveryStatus;
import org.larchmq.broker.session.FindQuery;
import org.larchmq.broker.session.Found;
import org.larchmq.broker.session.Views;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.message.Trail;

/**
 * Answers the finds of messaging clients. The answer's first line is the continuation. The others have tab-separated,
 * form-encoded fields; a message's subscriptions and dead-letter trail precede it.
 *
 * <pre>
 * S  name, client id, state, attempts, holder
 * D  origin, subscription, reason, cause, attempts, consumer, time, redriven
 * M  id, destination, state, time, omitted subscriptions
 * </pre>
 */
@NullMarked
public final class ClientFinds {
    private static final int PAGE_MESSAGES = 100;
    /** Leaves searches for administrators. */
    private static final int MAX_RUNNING = 32;

    private final Finder finder;
    private final Access access;
    private int running;

    public ClientFinds(Finder finder, Access access) {
        this.finder = finder;
        this.access = access;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    public void find(Client client, int requestId, String key, String after) {
        try {
            admit(client);
            var query = new FindQuery(
                    key,
                    (kind, name) -> !kind.isTemporary()
                            && access.rules().allows(client.caller(), Permission.BROWSE, kind, name),
                    after,
                    PAGE_MESSAGES);
            var page = finder.find(query, 0);
            running++;
            page.whenComplete((found, failure) -> {
                running--;
                if (!client.hasEnded())
                    client.output().answered(requestId, failure == null ? report(client, found) : refusal(failure));
            });
        } catch (ProtocolException | IllegalArgumentException e) {
            client.output().answered(requestId, refusal(e));
        }
    }

    private void admit(Client client) {
        if (access.rules().patterns(client.caller(), Permission.BROWSE).isEmpty()) {
            access.audit().record(AuditEvent.refused(client.caller(), "browse", "", "no permission"));
            throw new ProtocolException(
                    ErrorCode.AUTHORIZATION,
                    client.caller().who()
                            + " has the permission 'browse' on no destination; an administrator can grant it with"
                            + " `larchmq permission grant ROLE browse PATTERN`");
        }
        if (running == MAX_RUNNING)
            throw new ProtocolException(
                    ErrorCode.LIMIT_REACHED,
                    "clients are already running " + MAX_RUNNING + " searches; try again later");
    }

    private static Answer refusal(Throwable failure) {
        ProtocolException refusal = Finder.refusalFor(failure);
        return new Answer.Refused(refusal.code(), String.valueOf(refusal.getMessage()));
    }

    private Answer report(Client client, Views.Page<Found> page) {
        page.items().stream()
                .map(Found::destination)
                .distinct()
                .forEach(destination ->
                        access.audit().record(AuditEvent.ok(client.caller(), "browse", destination, "find")));
        StringBuilder lines = new StringBuilder(page.next());
        for (Found found : page.items()) {
            for (DeliveryStatus status : found.subscriptions())
                line(lines, "S", status.name(), status.client(), status.state(), status.attempts(), status.holder());
            found.message()
                    .trail()
                    .filter(Trail::isDeadLetter)
                    .ifPresent(trail -> line(
                            lines,
                            "D",
                            Views.address(trail.originKind().isTopic(), trail.originName()),
                            trail.subscription(),
                            trail.reason(),
                            trail.cause(),
                            trail.attempts(),
                            trail.consumer(),
                            trail.atMillis(),
                            trail.redriven()));
            line(
                    lines,
                    "M",
                    found.id(),
                    found.destination(),
                    found.state(),
                    found.message().timeMillis(),
                    found.omittedSubscriptions());
        }
        return new Answer.Report(lines.toString(), page.next().isEmpty());
    }

    private static void line(StringBuilder lines, String kind, Object... fields) {
        lines.append('\n').append(kind);
        for (Object field : fields)
            lines.append('\t').append(URLEncoder.encode(field.toString(), StandardCharsets.UTF_8));
    }
}
