package org.larchmq.server.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.larchmq.scram.ScramVerifier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The secret from which the salts of unknown users derive. It belongs to no user, so that no change of a user changes them.
 * Its file holds the text of a verifier that no password matches. Safe from any thread.
 */
final class DecoyKey {
    private static final Logger LOG = LoggerFactory.getLogger(DecoyKey.class);

    private final Path file;
    private volatile ScramVerifier key; // null when it cannot be read or stored
    private boolean needsWriting; // guarded by this

    DecoyKey(Path usersFile) {
        file = usersFile.resolveSibling(usersFile.getFileName() + ".key");
        try {
            key = ScramVerifier.parse(Files.readString(file).strip());
        } catch (NoSuchFileException missing) {
            key = ScramVerifier.ofNobody();
            needsWriting = true;
        } catch (IOException e) {
            giveUp(e); // a new key in its place would change all salts
        } catch (IllegalArgumentException damaged) {
            giveUp(new IOException("it holds no key")); // the cause might quote the secret
        }
    }

    /** Returns the key; empty when it could not be read or stored, since it would then change at every start. */
    Optional<ScramVerifier> get() {
        return Optional.ofNullable(key);
    }

    /** Writes a new key to its file. Only the first call tries. */
    synchronized void store() {
        if (!needsWriting) return;
        needsWriting = false;
        try {
            PrivateFile.write(file, key.text() + "\n");
        } catch (IOException e) {
            giveUp(e);
        }
    }

    private void giveUp(IOException why) {
        key = null;
        LOG.warn(
                "LMQ415 The file {} cannot be used, so a new password can show strangers which users exist: {}."
                        + " Remedy: restore it, let the broker's user read it and write to its directory, and restart",
                file,
                why.toString());
    }
}
