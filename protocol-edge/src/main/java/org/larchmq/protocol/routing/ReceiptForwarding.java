package org.larchmq.protocol.routing;

import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.broker.session.Answer;
import org.larchmq.broker.session.Deliveries;
import org.larchmq.protocol.routing.ProxyFrames.Call;

/** Carries a {@link ReceiptRequest} to the {@link ReceiptRegistry} of another shard's leader. */
@NullMarked
final class ReceiptForwarding {
    private ReceiptForwarding() {}

    static void forward(ShardLinks links, ReceiptRequest request, Consumer<Answer> done) {
        ShardLink link = links.routes().shardNames().stream()
                .filter(shard -> ReceiptHandle.hashOf(shard) == request.handle().shardHash())
                .findFirst()
                .map(links::to)
                .orElse(links.local());
        if (link == links.local()) {
            done.accept(ReceiptRequest.STALE);
        } else if (link.isOpen()) {
            send(link, request, done);
        } else {
            // The shard's revision is known once it has answered something.
            link.query((broker, id) -> broker.acknowledge(id, new Deliveries()), answer -> {
                if (answer instanceof Answer.Refused) done.accept(answer);
                else send(link, request, done);
            });
        }
    }

    /** A leader of release 0.3 does not know the call, and cannot have issued the handle. */
    private static void send(ShardLink link, ReceiptRequest request, Consumer<Answer> done) {
        ShardConnection connection = link.connection();
        if (connection.revision() == 0) done.accept(ReceiptRequest.STALE);
        else
            link.query(
                    (broker, id) ->
                            request.encode(connection.begin(Call.SETTLE_RECEIPT).putInt(id)),
                    done);
    }
}
