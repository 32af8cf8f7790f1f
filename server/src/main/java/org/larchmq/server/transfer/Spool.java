package org.larchmq.server.transfer;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** Temporary files for message contents: private to the user, and gone with the process even if it is killed. */
@NullMarked
final class Spool {
    private Spool() {}

    static FileChannel open() throws IOException {
        return FileChannel.open(
                Files.createTempFile("larchmq-", ".jsonl"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }
}
