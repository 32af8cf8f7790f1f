package org.larchmq.scram;

import java.util.Base64;

/** Reads the attributes of a message, {@code a=value,b=value}, in their prescribed order. */
final class ScramMessage {
    private static final int MAX_CHARACTERS = 4096;
    private static final int MAX_NONCE_CHARACTERS = 512;
    private static final int NONCE_BYTES = 18;

    private final String[] attributes;
    private int next;

    ScramMessage(String text) throws ScramException {
        if (text.length() > MAX_CHARACTERS)
            throw new ScramException("a message is longer than " + MAX_CHARACTERS + " characters");
        attributes = text.split(",", -1);
    }

    static String newNonce() {
        return ScramCrypto.base64(ScramCrypto.random(NONCE_BYTES));
    }

    static String escape(String user) {
        return user.replace("=", "=3D").replace(",", "=2C");
    }

    String text(char name) throws ScramException {
        if (next == attributes.length || !attributes[next].startsWith(name + "=")) {
            throw new ScramException("the attribute '" + name + "' is missing");
        }
        return attributes[next++].substring(2);
    }

    String nonce() throws ScramException {
        String nonce = text('r');
        boolean isPrintable = nonce.chars().allMatch(c -> c > ' ' && c <= '~');
        if (nonce.isEmpty() || nonce.length() > MAX_NONCE_CHARACTERS || !isPrintable)
            throw new ScramException("the nonce is malformed");
        return nonce;
    }

    /** Reads canonical Base64 that is not empty. */
    byte[] bytes(char name) throws ScramException {
        String text = text(name);
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            bytes = new byte[0];
        }
        if (bytes.length > 0 && ScramCrypto.base64(bytes).equals(text)) return bytes;
        throw new ScramException("the attribute '" + name + "' is not Base64");
    }
}
