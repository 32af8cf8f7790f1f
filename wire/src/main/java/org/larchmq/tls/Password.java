package org.larchmq.tls;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import org.larchmq.message.TextFiles;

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
            try {
                return TextFiles.readUtf8(file).lines().findFirst().orElse("");
            } catch (CharacterCodingException e) {
                throw new TlsException("the password file " + file + " is not UTF-8 text. Remedy: save it as UTF-8", e);
            } catch (IOException e) {
                throw new TlsException("the password file " + file + " " + CurrentTls.unreadable(e), e);
            }
        }
    }
}
