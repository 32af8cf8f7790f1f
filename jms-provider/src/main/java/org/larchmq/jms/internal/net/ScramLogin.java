package org.larchmq.jms.internal.net;

import jakarta.jms.JMSException;
import java.io.IOException;
import org.larchmq.scram.SaltedPasswords;
import org.larchmq.scram.ScramClient;
import org.larchmq.scram.ScramException;
import org.larchmq.scram.ScramVerifier;
import org.larchmq.wire.Frames;

/** Runs the SCRAM exchange of a handshake. A class of its own, so that a client without a user loads nothing of SCRAM. */
final class ScramLogin {
    private ScramLogin() {}

    static void run(Frames.Hello hello, SaltedPasswords salted, Handshake broker) throws IOException, JMSException {
        ScramClient scram = new ScramClient(hello.user(), hello.password(), salted);
        try {
            String challenge = broker.answer(ScramVerifier.MECHANISM + " " + scram.first());
            scram.verify(broker.answer(scram.prove(challenge)));
        } catch (ScramException e) {
            throw broker.unproven(e.getMessage());
        }
    }
}
