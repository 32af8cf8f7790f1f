package org.larchmq.message;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decodes text that users write: UTF-8, or UTF-16 with a byte-order mark as Windows PowerShell writes it. The mark is
 * dropped. Malformed input throws {@link CharacterCodingException} and is never replaced.
 */
@NullMarked
public final class TextFiles {
    private static final int MAX_PASSWORD_FILE_BYTES = 1 << 20;
    private static final char BYTE_ORDER_MARK = 0xFEFF;

    private TextFiles() {}

    /** Reads a whole file, unless it exceeds a limit. */
    public static String read(Path file, int maxBytes) throws IOException {
        return decode(bytes(file, maxBytes));
    }

    /** Like {@link #read}, but rejects UTF-16. For password files, whose raw bytes other tools such as OpenSSL use. */
    public static String readUtf8(Path file) throws IOException {
        return decode(bytes(file, MAX_PASSWORD_FILE_BYTES), StandardCharsets.UTF_8);
    }

    /** Decodes the contents of a file. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        return decode(bytes, charset(bytes.length > 1 ? (bytes[0] & 0xFF) << 8 | (bytes[1] & 0xFF) : 0));
    }

    private static String decode(byte[] bytes, Charset charset) throws CharacterCodingException {
        String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        if (text.indexOf(0) >= 0) throw new CharacterCodingException(); // binary, or UTF-16 without a mark
        return text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text;
    }

    /** Decodes a stream such as standard input. Blocks until the first character is available. */
    public static BufferedReader reader(InputStream stream) throws IOException {
        InputStream in = new BufferedInputStream(stream);
        in.mark(2);
        int first = in.read();
        Charset charset = charset(first >= 0xFE ? first << 8 | in.read() : 0);
        in.reset();
        BufferedReader reader = new BufferedReader(new InputStreamReader(in, charset.newDecoder()));
        reader.mark(1);
        if (first >= 0 && reader.read() != BYTE_ORDER_MARK) reader.reset();
        return reader;
    }

    /**
     * Like {@link BufferedReader#readLine}, but stops reading a line that exceeds a limit. It blocks after a carriage return
     * until the next character is available.
     *
     * @throws IOException naming the limit
     */
    public static @Nullable String readLine(BufferedReader reader, int maxChars) throws IOException {
        StringBuilder line = new StringBuilder();
        int next = reader.read();
        if (next < 0) return null;
        for (; next >= 0 && next != '\n' && next != '\r'; next = reader.read()) {
            if (line.length() == maxChars)
                throw new IOException("a line is longer than the limit of " + maxChars + " characters");
            line.append((char) next);
        }
        if (next == '\r') {
            reader.mark(1);
            if (reader.read() != '\n') reader.reset();
        }
        return line.toString();
    }

    private static Charset charset(int firstTwoBytes) {
        return firstTwoBytes == 0xFEFF || firstTwoBytes == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }

    private static byte[] bytes(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes)
                throw new IOException("it is larger than the limit of " + Units.size(maxBytes));
            return bytes;
        }
    }
}
