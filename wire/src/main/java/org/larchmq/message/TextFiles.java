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

/**
 * Decodes text that users write: UTF-8, or UTF-16 with a byte-order mark as Windows PowerShell writes it. The mark is
 * dropped. Malformed input throws {@link CharacterCodingException} and is never replaced.
 */
@NullMarked
public final class TextFiles {
    private static final int MAX_FILE_BYTES = 64 << 20;
    private static final char BYTE_ORDER_MARK = 0xFEFF;

    private TextFiles() {}

    /** Reads a whole file. */
    public static String read(Path file) throws IOException {
        return decode(bytes(file));
    }

    /** Like {@link #read}, but rejects UTF-16. For password files, whose raw bytes other tools such as OpenSSL use. */
    public static String readUtf8(Path file) throws IOException {
        return decode(bytes(file), StandardCharsets.UTF_8);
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

    private static Charset charset(int firstTwoBytes) {
        return firstTwoBytes == 0xFEFF || firstTwoBytes == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }

    private static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) throw new IOException("it is larger than " + Units.size(MAX_FILE_BYTES));
            return bytes;
        }
    }
}
