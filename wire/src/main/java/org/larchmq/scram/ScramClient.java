package org.larchmq.scram;

import java.security.MessageDigest;

/** The client's side of one exchange: {@link #first}, {@link #prove}, then {@link #verify}. */
public final class ScramClient {
    private final SaltedPasswords remembered;
    private final String password;
    private final String ownNonce;
    private final String bareFirst;
    private byte[] expectedSignature;

    public ScramClient(String user, String password, SaltedPasswords remembered) {
        this(user, password, remembered, ScramMessage.newNonce());
    }

    ScramClient(String user, String password, SaltedPasswords remembered, String ownNonce) {
        this.remembered = remembered;
        this.password = password;
        this.ownNonce = ownNonce;
        this.bareFirst = "n=" + ScramMessage.escape(user) + ",r=" + ownNonce;
    }

    /** Returns the message that begins the exchange. */
    public String first() {
        return "n,," + bareFirst;
    }

    /** Answers the broker's challenge with the proof. Slow unless the salted password is remembered. */
    public String prove(String serverFirst) throws ScramException {
        ScramMessage message = new ScramMessage(serverFirst);
        String nonce = message.nonce();
        if (!nonce.startsWith(ownNonce) || nonce.equals(ownNonce))
            throw new ScramException("the nonce does not extend the client's");
        byte[] salted = remembered.of(password, message.bytes('s'), iterations(message.text('i')));
        String withoutProof = "c=biws,r=" + nonce; // biws is the Base64 of "n,,"
        String authMessage = bareFirst + "," + serverFirst + "," + withoutProof;
        expectedSignature = ScramCrypto.hmac(ScramCrypto.serverKey(salted), authMessage);
        byte[] key = ScramCrypto.clientKey(salted);
        return withoutProof + ",p="
                + ScramCrypto.base64(ScramCrypto.xor(key, ScramCrypto.hmac(ScramCrypto.hash(key), authMessage)));
    }

    private static int iterations(String text) throws ScramException {
        int count = text.matches("[1-9]\\d{0,8}") ? Integer.parseInt(text) : 0;
        if (count >= ScramVerifier.MIN_ITERATIONS && count <= ScramVerifier.MAX_ITERATIONS) return count;
        throw new ScramException("the iteration count is not from " + ScramVerifier.MIN_ITERATIONS + " to "
                + ScramVerifier.MAX_ITERATIONS);
    }

    /** Checks the broker's proof that it has the user's verifier. */
    public void verify(String serverFinal) throws ScramException {
        if (!MessageDigest.isEqual(expectedSignature, new ScramMessage(serverFinal).bytes('v')))
            throw new ScramException("the signature is wrong");
    }
}
