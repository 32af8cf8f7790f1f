package org.larchmq.tls;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.larchmq.message.TextFiles;

/**
 * Cuts PEM text into its blocks (RFC 7468): {@code -----BEGIN label-----}, base64, {@code -----END label-----}. Text between
 * blocks is passed over, as most tools write some.
 */
final class Pem {
    private static final String BEGIN = "-----BEGIN ";
    private static final String END = "-----END ";
    private static final String DASHES = "-----";
    private static final Pattern DEK_INFO = Pattern.compile("DEK-Info: *([\\w-]+,(?:\\p{XDigit}{2}){8,16})");

    private Pem() {}

    /**
     * @param label what it holds, for example CERTIFICATE
     * @param dekInfo "cipher,IV" from the header of a traditionally encrypted key; otherwise empty
     */
    record Block(String label, String dekInfo, byte[] bytes) {}

    static boolean isPem(byte[] file) {
        return text(file).contains(BEGIN);
    }

    /** @throws IllegalArgumentException saying what is wrong, without a subject */
    static List<Block> blocks(byte[] file) {
        String text = text(file);
        List<Block> blocks = new ArrayList<>();
        for (int at = text.indexOf(BEGIN); at >= 0; at = text.indexOf(BEGIN, at)) {
            int labelEnd = text.indexOf(DASHES, at + BEGIN.length());
            if (labelEnd < 0) throw new IllegalArgumentException("ends within the first line of a block");
            String label = text.substring(at + BEGIN.length(), labelEnd);
            int bodyAt = labelEnd + DASHES.length();
            int end = text.indexOf(END + label + DASHES, bodyAt);
            if (end < 0) throw new IllegalArgumentException("has a truncated " + label + " block");
            String content = text.substring(bodyAt, end);
            Matcher header = DEK_INFO.matcher(content);
            blocks.add(
                    header.find()
                            ? new Block(label, header.group(1), body(label, content.substring(header.end())))
                            : new Block(label, "", body(label, content)));
            at = end;
        }
        return blocks;
    }

    private static byte[] body(String label, String base64) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("has a " + label + " that is not base64: " + e.getMessage(), e);
        }
    }

    private static String text(byte[] file) {
        try {
            return TextFiles.decode(file);
        } catch (CharacterCodingException e) {
            return new String(file, StandardCharsets.ISO_8859_1); // comments between blocks may be in any encoding
        }
    }
}
