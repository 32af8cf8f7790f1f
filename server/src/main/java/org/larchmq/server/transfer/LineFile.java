package org.larchmq.server.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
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
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.TextFiles;
import org.larchmq.message.Units;
import org.larchmq.wire.Protocol;

/** The lines of an input, readable more than once. They stay bytes, so that invalid UTF-8 is reported for its line. */
@NullMarked
public final class LineFile implements AutoCloseable {
    /** The largest message in Base64, with room to spare. */
    private static final int MAX_LINE_BYTES = 2 * Protocol.MAX_MESSAGE_BYTES;

    private static final int BUFFER_BYTES = 64 << 10;
    private static final byte[] BYTE_ORDER_MARK = "\uFEFF".getBytes(UTF_8);

    private final FileChannel file;
    private final long sizeBytes;

    interface Visitor {
        void visit(long number, byte[] line) throws IOException;
    }

    private LineFile(FileChannel file) throws IOException {
        this.file = file;
        this.sizeBytes = file.size(); // lines appended later would not have been validated
    }

    public static LineFile open(Path path) throws IOException {
        if (Files.isDirectory(path) || !Files.isReadable(path))
            throw new IOException("cannot read the file " + path + ". Remedy: check its name and permissions");
        try (InputStream in = new BufferedInputStream(new FileInputStream(path.toFile()))) {
            return Files.isRegularFile(path) && !isUtf16(in) ? new LineFile(FileChannel.open(path)) : spool(in);
        }
    }

    /** Copies a stream to a temporary file. Converts UTF-16, which redirection in Windows PowerShell produces. */
    public static LineFile spool(InputStream stream) throws IOException {
        InputStream in = new BufferedInputStream(stream);
        FileChannel spool = Spool.open();
        try {
            if (isUtf16(in)) {
                Writer out = new OutputStreamWriter(Channels.newOutputStream(spool), UTF_8);
                TextFiles.reader(in).transferTo(out);
                out.flush();
            } else {
                in.transferTo(Channels.newOutputStream(spool));
            }
            return new LineFile(spool);
        } catch (IOException e) {
            spool.close();
            throw e instanceof CharacterCodingException ? new IOException("the input is not valid UTF-16", e) : e;
        }
    }

    private static boolean isUtf16(InputStream in) throws IOException {
        in.mark(2);
        int mark = (in.read() << 8) | in.read();
        in.reset();
        return mark == 0xFEFF || mark == 0xFFFE;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /** Visits the lines that are not blank. Numbers start at 1 and count all lines, ended by LF, CRLF or CR. */
    void forEach(IntConsumer progress, Visitor visitor) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        long number = 1;
        byte previous = 0;
        for (long position = 0; position < sizeBytes; position += buffer.position()) {
            int count = file.read(buffer.clear().limit((int) Math.min(BUFFER_BYTES, sizeBytes - position)), position);
            if (count < 0) throw new IOException("the file was truncated while it was being read");
            progress.accept(count);
            int start = 0;
            for (int i = 0; i < count; i++) {
                byte current = buffer.get(i);
                if (current == '\r' || (current == '\n' && previous != '\r')) {
                    line.write(buffer.array(), start, i - start);
                    byte[] complete = line.toByteArray();
                    line = new ByteArrayOutputStream(); // releases the memory of a long line
                    visitUnlessBlank(number++, complete, visitor);
                }
                if (current == '\r' || current == '\n') start = i + 1;
                previous = current;
            }
            line.write(buffer.array(), start, count - start);
            if (line.size() > MAX_LINE_BYTES)
                throw new IOException("line " + number + " is longer than " + Units.size(MAX_LINE_BYTES));
        }
        visitUnlessBlank(number, line.toByteArray(), visitor);
    }

    /** Any line may start with a byte-order mark, since files get concatenated. The JSON parser skips it. */
    private static void visitUnlessBlank(long number, byte[] line, Visitor visitor) throws IOException {
        int marked = BYTE_ORDER_MARK.length;
        int at = line.length >= marked && Arrays.equals(line, 0, marked, BYTE_ORDER_MARK, 0, marked) ? marked : 0;
        while (at < line.length && (line[at] == ' ' || line[at] == '\t')) at++;
        if (at < line.length) visitor.visit(number, line);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
