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
    private final ScramVerifier key;
    private boolean needsWriting; // guarded by this

    DecoyKey(Path usersFile) {
        file = usersFile.resolveSibling(usersFile.getFileName() + ".key");
        key = read().orElseGet(ScramVerifier::ofNobody);
    }

    private Optional<ScramVerifier> read() {
        try {
            return Optional.of(ScramVerifier.parse(Files.readString(file).strip()));
        } catch (NoSuchFileException missing) {
            needsWriting = true;
        } catch (IOException e) {
            warn(e); // the file stays, so that the old salts come back when it can be read again
        } catch (IllegalArgumentException damaged) {
            warn(new IOException("it holds no key")); // the cause might quote the secret
        }
        return Optional.empty();
    }

    /** Returns the key. When the file cannot be read or written, it is another one after every start. */
    ScramVerifier get() {
        return key;
    }

    /** The key is stored once there are users, so a key without a users file shows that they are lost. */
    void warnIfUsersAreMissing(Path usersFile) {
        if (Files.exists(file) && Files.notExists(usersFile))
            LOG.warn(
                    "LMQ444 The users file {} is missing, so the broker has no users, and its roles have their default"
                            + " permissions. Remedy: restore the file, or delete {} if you meant to remove them",
                    usersFile,
                    file);
    }

    /** Writes a new key to its file. Only the first call tries. */
    synchronized void store() {
        if (!needsWriting) return;
        needsWriting = false;
        try {
            PrivateFile.write(file, key.text() + "\n");
        } catch (IOException e) {
            warn(e);
        }
    }

    private void warn(IOException why) {
        LOG.warn(
                "LMQ415 The file {} cannot be used, so a restart can reveal to unauthenticated clients which"
                        + " users exist: {}. Remedy: restore it, let the broker's user read it and write to its"
                        + " directory, and restart",
                file,
                why.toString());
    }
}
