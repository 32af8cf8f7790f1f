package org.larchmq.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds the password of a key or a store whenever that is read. */
@FunctionalInterface
public interface Password {
    /** Stands for no password. */
    Password NONE = () -> "";

    /** @throws IOException when the file that has the password cannot be read */
    String read() throws IOException;

    static Password of(String text) {
        return () -> text;
    }

    /** Takes the first line of a file. */
    static Password inFile(Path file) {
        return new InFile(file);
    }

    /** A password that is the first line of a file. */
    record InFile(Path file) implements Password {
        @Override
        public String read() throws IOException {
            return Files.readString(file).lines().findFirst().orElse("");
        }
    }
}
