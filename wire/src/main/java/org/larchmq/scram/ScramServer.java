package org.larchmq.scram;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/** The broker's side of one exchange: {@link #challenge}, then {@link #finish}. Both are quick. */
public final class ScramServer {
    private static final int HEADER_CHARACTERS = 3;

    private final String user;
    private final ScramVerifier verifier;
    private final String ownNonce;
    private String header;
    private String nonce;
    private String firstMessages;

    /** @param user who the client has said that it is */
    public ScramServer(String user, ScramVerifier verifier) {
        this(user, verifier, ScramMessage.newNonce());
    }

    ScramServer(String user, ScramVerifier verifier, String ownNonce) {
        this.user = user;
        this.verifier = verifier;
        this.ownNonce = ownNonce;
    }

    /** Answers the client's first message. */
    public String challenge(String clientFirst) throws ScramException {
        if (!clientFirst.startsWith("n,,") && !clientFirst.startsWith("y,,")) {
            throw new ScramException("channel binding and authorization identities are not supported");
        }
        header = clientFirst.substring(0, HEADER_CHARACTERS);
        String bare = clientFirst.substring(HEADER_CHARACTERS);
        ScramMessage message = new ScramMessage(bare);
        if (!message.text('n').equals(ScramMessage.escape(user))) throw new ScramException("the user name has changed");
        nonce = message.nonce() + ownNonce;
        String serverFirst = "r=" + nonce + "," + verifier.saltAndIterations();
        firstMessages = bare + "," + serverFirst + ",";
        return serverFirst;
    }

    /** Checks the client's proof. Returns the broker's own proof, or nothing when the password is wrong. */
    public Optional<String> finish(String clientFinal) throws ScramException {
        ScramMessage message = new ScramMessage(clientFinal);
        if (!Arrays.equals(message.bytes('c'), header.getBytes(StandardCharsets.US_ASCII))) {
            throw new ScramException("the channel binding has changed");
        }
        if (!message.nonce().equals(nonce)) throw new ScramException("the nonce has changed");
        int lastComma = clientFinal.lastIndexOf(',');
        byte[] proof = new ScramMessage(clientFinal.substring(lastComma + 1)).bytes('p');
        if (proof.length != ScramCrypto.KEY_BYTES) throw new ScramException("the proof has the wrong length");
        String authMessage = firstMessages + clientFinal.substring(0, lastComma);
        return verifier.acceptsProof(proof, authMessage)
                ? Optional.of("v=" + verifier.sign(authMessage))
                : Optional.empty();
    }
}
