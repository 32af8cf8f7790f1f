package org.larchmq.server.cli;

import java.io.IOException;
import java.net.ConnectException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.cluster.link.Addresses;
import org.larchmq.cluster.link.Question;
import org.larchmq.cluster.status.ClusterReply;
import org.larchmq.cluster.status.ClusterRequest;
import org.larchmq.cluster.status.ClusterStatus;
import org.larchmq.tls.TlsFiles;

/**
 * Asks brokers on their cluster port, which works without a leader.
 *
 * @param tls a member's certificate; null in a cluster without TLS
 */
@NullMarked
record ClusterPortTransport(String address, @Nullable TlsFiles tls) implements ClusterTransport {
    @Override
    public ClusterStatus status(String broker) throws IOException {
        try {
            return Question.status(broker, tls, List.of(host(broker)));
        } catch (ConnectException e) {
            throw notListening(broker, e);
        }
    }

    @Override
    public ClusterReply send(String broker, ClusterRequest request) throws IOException {
        try {
            return ClusterReply.decode(Question.ask(broker, request.encode(), tls, List.of(host(broker))));
        } catch (ConnectException e) {
            throw notListening(broker, e);
        }
    }

    private static String host(String broker) {
        try {
            return Addresses.parse(broker).getHostString();
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCodes.USAGE, "--seed " + e.getMessage() + "; it is '" + broker + "'", e);
        }
    }

    private static CommandException notListening(String broker, ConnectException cause) {
        return new CommandException(
                ExitCodes.NOT_RUNNING,
                "no broker of a cluster listens at " + broker + ". Remedy: ask another one",
                cause);
    }
}
