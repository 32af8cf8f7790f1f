package org.larchmq.broker.session;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.MessageRef;
import org.larchmq.message.Trail;

/**
 * A message that an operator imports.
 *
 * @param subscription the only durable subscription of the topic that receives it; empty for all
 * @param trail        its history as a dead letter or moved message
 */
@NullMarked
public record ImportedMessage(
        boolean isTopic,
        String name,
        String subscription,
        Optional<String> clientId,
        @Nullable Trail trail,
        MessageRef content) {
    /**
     * The outcome of a batch.
     *
     * @param imported        how many messages at its start were accepted
     * @param rejection       why the next one was not; empty if all were
     * @param maxMessageBytes the broker's limits.maxMessage
     */
    public record Result(int imported, String rejection, int maxMessageBytes) {}
}
