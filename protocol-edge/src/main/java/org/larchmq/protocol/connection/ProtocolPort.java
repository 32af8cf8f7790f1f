package org.larchmq.protocol.connection;

import org.jspecify.annotations.NullMarked;

/**
 * A port that a broker opens for a protocol.
 *
 * @param setting names the port in messages, for example {@code amqp.port}
 * @param port 0 for any free port
 */
@NullMarked
public record ProtocolPort(ClientProtocol protocol, String setting, int port, boolean isTls) {
    public ProtocolPort {
        if (port < 0 || port > 65_535)
            throw new IllegalArgumentException(setting + " must be from 0 to 65535, is " + port);
    }
}
