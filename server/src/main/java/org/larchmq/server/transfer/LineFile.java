package org.larchmq.server.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.TextFiles;
import org.larchmq.server.json.InputLimits;
import org.larchmq.server.monitor.AdminError;
import org.larchmq.wire.Protocol;

/**
 * The lines of an input, readable more than once. They stay bytes, so that invalid UTF-8 is reported for its line. A gzip file
 * is decompressed anew in each pass.
 */
@NullMarked
public final class LineFile implements AutoCloseable {
    /** No message has a longer line, so reading stops there. */
    private static final long MAX_MEASURED_BYTES = 2L * Protocol.MAX_MESSAGE_BYTES;

    private static final int BUFFER_BYTES = 64 << 10;
    private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(UTF_8);
    private static final Map<String, String> OTHER_ARCHIVES =
            Map.of("504b0304", "zip", "28b52ffd", "zstd", "fd377a58", "xz", "425a68", "bzip2");

    private final FileChannel file;
    private final long sizeBytes;

    interface Visitor {
        void visit(long number, byte[] line) throws IOException;

        /** Stands in for a line beyond {@link InputLimits#MAX_LINE_BYTES}. If no message is that long, it is the last call. */
        void tooLong(long number, long minBytes) throws IOException;
    }

    private LineFile(FileChannel file) throws IOException {
        this.file = file;
        this.sizeBytes = file.size(); // lines appended later would not have been validated
    }

    public static LineFile open(Path path) throws IOException {
        if (Files.isDirectory(path) || !Files.isReadable(path))
            throw new IOException("cannot read the file " + path + ". Remedy: check its name and permissions");
        if (Files.isRegularFile(path)) return inUtf8(new LineFile(FileChannel.open(path)));
        try (InputStream in = new FileInputStream(path.toFile())) {
            return spool(in);
        }
    }

    /** Copies a stream to a temporary file. */
    public static LineFile spool(InputStream stream) throws IOException {
        FileChannel spool = Spool.open();
        try {
            stream.transferTo(Channels.newOutputStream(spool));
            return inUtf8(new LineFile(spool));
        } catch (IOException e) {
            spool.close();
            throw e;
        }
    }

    /** Converts UTF-16, which redirection in Windows PowerShell produces. Closes the original unless it is the result. */
    private static LineFile inUtf8(LineFile original) throws IOException {
        boolean isResult = false;
        try (InputStream in = original.content(bytes -> {})) {
            String start = start(in);
            OTHER_ARCHIVES.forEach((magic, format) -> {
                if (start.startsWith(magic))
                    throw AdminError.BAD_REQUEST.because("this is a " + format + " file", "unpack it, or use gzip");
            });
            isResult = !start.startsWith("feff") && !start.startsWith("fffe");
            return isResult ? original : convert(in);
        } catch (EOFException | ZipException e) {
            throw corruptGzip(1);
        } finally {
            if (!isResult) original.close();
        }
    }

    private static LineFile convert(InputStream utf16) throws IOException {
        FileChannel spool = Spool.open();
        try {
            Writer out = new OutputStreamWriter(Channels.newOutputStream(spool), UTF_8);
            TextFiles.reader(utf16).transferTo(out);
            out.flush();
            return new LineFile(spool);
        } catch (IOException e) {
            spool.close();
            throw e instanceof CharacterCodingException ? new IOException("the input is not valid UTF-16", e) : e;
        }
    }

    private InputStream content(IntConsumer progress) throws IOException {
        InputStream in = new BufferedInputStream(new Pass(progress), BUFFER_BYTES);
        return start(in).startsWith("1f8b") ? new BufferedInputStream(new GZIPInputStream(in, BUFFER_BYTES)) : in;
    }

    /** Returns the first four bytes in hex, without consuming them. */
    private static String start(InputStream in) throws IOException {
        in.mark(4);
        byte[] first = in.readNBytes(4);
        in.reset();
        return HexFormat.of().formatHex(first);
    }

    private static RuntimeException corruptGzip(long line) {
        return AdminError.BAD_REQUEST.because(
                "the gzip data is truncated or corrupt at or after line " + line, "copy or export the file again");
    }

    /** The size before decompression, which is also what progress is counted in. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Visits the lines that are not blank. Numbers start at 1 and count all lines, ended by LF, CRLF or CR. */
    void forEach(IntConsumer progress, Visitor visitor) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        Line line = new Line();
        byte previous = 0;
        try (InputStream in = content(progress)) {
            for (int count; line.sizeBytes <= MAX_MEASURED_BYTES && (count = read(in, buffer, line.number)) >= 0; ) {
                int start = 0;
                for (int i = 0; i < count; i++) {
                    byte current = buffer[i];
                    if (current == '\r' || (current == '\n' && previous != '\r')) {
                        line.append(buffer, start, i);
                        line.end(visitor);
                    }
                    if (current == '\r' || current == '\n') start = i + 1;
                    previous = current;
                }
                line.append(buffer, start, count);
            }
        }
        line.end(visitor);
    }

    private static int read(InputStream in, byte[] buffer, long line) throws IOException {
        try {
            return in.read(buffer);
        } catch (EOFException | ZipException e) {
            throw corruptGzip(line);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Collects a line up to the limit, and only measures the rest. */
    private static final class Line {
        private ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private long sizeBytes;
        private long number = 1;

        void append(byte[] buffer, int from, int to) {
            sizeBytes += to - from;
            if (sizeBytes <= InputLimits.MAX_LINE_BYTES) bytes.write(buffer, from, to - from);
        }

        void end(Visitor visitor) throws IOException {
            boolean isTooLong = sizeBytes > InputLimits.MAX_LINE_BYTES;
            byte[] complete = isTooLong ? new byte[0] : bytes.toByteArray();
            bytes = new ByteArrayOutputStream(); // releases the memory of a long line
            if (isTooLong) visitor.tooLong(number, sizeBytes);
            else if (!isBlank(complete)) visitor.visit(number, complete);
            sizeBytes = 0;
            number++;
        }

        /** Any line may start with a byte-order mark, since files get concatenated. The JSON parser skips it. */
        private static boolean isBlank(byte[] line) {
            int marked = BYTE_ORDER_MARK.length;
            int at = line.length >= marked && Arrays.equals(line, 0, marked, BYTE_ORDER_MARK, 0, marked) ? marked : 0;
            while (at < line.length && (line[at] == ' ' || line[at] == '\t')) at++;
            return at == line.length;
        }
    }

    /** One pass over the file, which stays open. */
    private final class Pass extends InputStream {
        private final IntConsumer progress;
        private long position;

        Pass(IntConsumer progress) {
            this.progress = progress;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] into, int at, int length) throws IOException {
            if (position == sizeBytes) return -1;
            int count = file.read(ByteBuffer.wrap(into, at, Math.min(length, available())), position);
            if (count < 0) throw new IOException("the file was truncated while it was being read");
            position += count;
            progress.accept(count);
            return count;
        }

        /** The gzip reader finds concatenated members only if this is exact. */
        @Override
        public int available() {
            return (int) Math.min(Integer.MAX_VALUE, sizeBytes - position);
        }
    }
}
