package org.larchmq.protocol.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslChallenge;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.security.SaslResponse;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.broker.access.Caller;
import org.larchmq.broker.access.Mechanism;
import org.larchmq.broker.settings.Authenticator;
import org.larchmq.message.ErrorCode;
import org.larchmq.message.ProtocolException;
import org.larchmq.protocol.connection.EdgeConnection;
import org.larchmq.protocol.edge.Origin;

/** The SASL layer (specification 5.3). */
@NullMarked
final class SaslExchange {
    private static final String ANONYMOUS = "ANONYMOUS";
    private static final String EXTERNAL = "EXTERNAL";

    private final EdgeConnection connection;
    private final FrameOutput out;
    private final Consumer<Caller> accepted;
    private final List<String> offered = new ArrayList<>();
    /** Takes the response to the last challenge; null before sasl-init. */
    private @Nullable Consumer<String> expected;

    private @Nullable String serverProof;

    SaslExchange(EdgeConnection connection, FrameOutput out, Consumer<Caller> accepted) {
        this.connection = connection;
        this.out = out;
        this.accepted = accepted;
    }

    void start() {
        Authenticator authenticator = connection.endpoint().logins().authenticator();
        Origin origin = connection.route().origin();
        if (authenticator.identityOf(origin.chain()).isPresent()) offered.add(EXTERNAL);
        for (Mechanism mechanism : Mechanism.values()) {
            if (authenticator.mechanisms().contains(mechanism) && (mechanism != Mechanism.PLAIN || origin.isPrivate()))
                offered.add(mechanism.toString());
        }
        if (connection.endpoint().logins().offersOnlyPlain(origin)) offered.remove(Mechanism.SCRAM_SHA_256.toString());
        // the list must not be empty; a refused anonymous login at least explains itself in the log
        if (authenticator.letsAnyoneIn() || offered.isEmpty()) offered.add(ANONYMOUS);
        out.protocolHeader(AmqpProtocol.SASL_HEADER);
        out.sasl(new SaslMechanisms()
                .setSaslServerMechanisms(offered.stream().map(Symbol::valueOf).toArray(Symbol[]::new)));
    }

    /** Reading pauses until the frame is answered. */
    void frame(byte[] frame) {
        Object body = decode(frame);
        connection.pauseReads();
        if (body instanceof SaslInit init && expected == null)
            begin(String.valueOf(init.getMechanism()), text(init.getInitialResponse()));
        else if (body instanceof SaslResponse response && expected != null)
            expected.accept(text(response.getResponse()));
        else throw ProtocolException.malformed("a SASL frame is out of sequence");
    }

    private static @Nullable Object decode(byte[] frame) {
        if (frame[5] != FrameOutput.SASL_FRAME) throw ProtocolException.malformed("a SASL frame was expected");
        try {
            Decoder decoder = CodecFactory.getSaslDecoder();
            return decoder.readObject(
                    ProtonByteArrayBufferAllocator.wrapped(frame).setReadOffset(4 * (frame[4] & 0xFF)),
                    decoder.newDecoderState());
        } catch (RuntimeException e) { // its text could quote a password
            throw ProtocolException.malformed("a SASL frame cannot be decoded");
        }
    }

    private static String text(@Nullable ProtonBuffer bytes) {
        return bytes == null ? "" : bytes.toString(UTF_8);
    }

    private void begin(String mechanism, String response) {
        if (mechanism.equals(ANONYMOUS)) login("", null, "");
        else if (!offered.contains(mechanism))
            throw new ProtocolException(
                    ErrorCode.AUTHENTICATION, "the client must use one of the SASL mechanisms " + offered);
        else if (mechanism.equals(EXTERNAL)) login("", null, "");
        else if (response.isEmpty() && expected == null) challenge("", first -> begin(mechanism, first));
        else if (mechanism.equals(Mechanism.PLAIN.toString())) plain(response.split("\0", -1));
        else scram(response);
    }

    private void plain(String[] parts) {
        if (parts.length != 3 || parts[1].isEmpty() || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) {
            throw new ProtocolException(
                    ErrorCode.AUTHENTICATION,
                    "SASL PLAIN needs a user and a password, and no other authorization identity");
        }
        login(parts[1], Mechanism.PLAIN, parts[2]);
    }

    private void scram(String clientFirst) {
        String[] attributes = clientFirst.split(",", 4);
        if (attributes.length < 4 || !attributes[2].startsWith("n=") || attributes[2].length() == 2) {
            throw new ProtocolException(ErrorCode.AUTHENTICATION, "the first SCRAM message names no user");
        }
        login(attributes[2].substring(2).replace("=2C", ",").replace("=3D", "="), Mechanism.SCRAM_SHA_256, clientFirst);
    }

    private void login(String user, @Nullable Mechanism mechanism, String response) {
        connection.authentication(this::challenge, this::succeeded).begin(user, mechanism, response);
    }

    private void challenge(String text, @Nullable Consumer<String> answered) {
        if (answered == null) {
            serverProof = text;
            return;
        }
        expected = answered;
        out.sasl(new SaslChallenge().setChallenge(new Binary(text.getBytes(UTF_8))));
        connection.resumeReads();
    }

    private void succeeded(Caller caller) {
        String proof = serverProof;
        serverProof = null;
        if (proof != null) { // not every client reads the additional data of an outcome
            challenge(proof, empty -> succeeded(caller));
            return;
        }
        out.sasl(new SaslOutcome().setCode(SaslCode.OK));
        connection.resumeReads();
        accepted.accept(caller);
    }

    /** Clients retry only after a temporary failure. A malformed exchange has no outcome. */
    void fail(ErrorCode code) {
        if (code == ErrorCode.PROTOCOL) return;
        out.sasl(new SaslOutcome().setCode(code == ErrorCode.AUTHENTICATION ? SaslCode.AUTH : SaslCode.SYS_TEMP));
    }
}
