package org.larchmq.server.security;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.larchmq.broker.access.AccessRules;
import org.larchmq.broker.access.RuleStore;
import org.larchmq.message.SpellingHints;
import org.larchmq.message.TextFiles;
import org.larchmq.server.json.InputLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file of users and roles, read again when it has changed. Safe from any thread, and between processes. */
public final class UsersFile implements RuleStore {
    private static final Logger LOG = LoggerFactory.getLogger(UsersFile.class);

    private record Version(Object key, long modifiedMillis, long sizeBytes) {
        static final Version NO_FILE = new Version("", 0, 0);
    }

    /** Parsing tens of thousands of users takes seconds, so the same text is not parsed twice. */
    private record Parsed(ByteBuffer digest, AccessRules rules) {}

    /** Reads the text of a file. */
    interface Source {
        String read(Path file) throws IOException;
    }

    private final Path file;
    private final Source source;
    private Version version;
    private boolean isUnreadable;
    private volatile AccessRules rules;
    private boolean hasOldHashes;
    private Parsed last; // null before the file is read or written

    /** @throws UsersFileException when the file is there and cannot be used */
    public UsersFile(Path file) {
        this(file, path -> TextFiles.read(path, InputLimits.MAX_YAML_BYTES));
    }

    UsersFile(Path file, Source source) {
        this.file = file;
        this.source = source;
        version = version();
        rules = version == Version.NO_FILE ? AccessRules.FRESH : read();
    }

    @Override
    public AccessRules rules() {
        return rules;
    }

    /** Reads the file if it has changed, and returns whether the rules have. A damaged or missing file changes nothing. */
    synchronized boolean refresh() {
        Version now = version();
        boolean hasChanged = !now.equals(version);
        // a read can begin to succeed without a new version, as after chown
        if (!hasChanged && !isUnreadable) return false;
        version = now;
        isUnreadable = false;
        try {
            AccessRules found = read();
            if (found.equals(rules)) return false;
            rules = found;
            LOG.info("Read {} users from {}", found.users().size(), file);
            return true;
        } catch (UsersFileException e) {
            isUnreadable = e.getCause() instanceof IOException;
            if (hasChanged || !isUnreadable)
                LOG.error("LMQ407 Keeping the previously loaded users: {}", e.getMessage());
            return false;
        }
    }

    @Override
    public synchronized CompletableFuture<Void> change(UnaryOperator<AccessRules> change) {
        try {
            change.apply(stored()); // a change that is refused leaves no directory and no lock file behind
            Files.createDirectories(file.toAbsolutePath().getParent());
            Path lockFile = file.resolveSibling("." + file.getFileName() + ".lock");
            try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                if (lock.tryLock() == null)
                    throw new UsersFileException("another process is changing " + file + ". Remedy: try again");
                AccessRules changed = change.apply(stored());
                String text = RulesYaml.format(changed);
                PrivateFile.write(file, text);
                last = new Parsed(digest(text), changed);
                rules = changed;
            }
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(
                    new UsersFileException("the users file " + file + " cannot be written: " + e
                            + ". Remedy: check the free space and the permissions of its directory"));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static ByteBuffer digest(String text) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private AccessRules stored() {
        return version() == Version.NO_FILE ? rules : read();
    }

    private AccessRules read() {
        try {
            String text = source.read(file);
            hasOldHashes = text.contains(RulesYaml.OLD_HASH);
            ByteBuffer digest = digest(text);
            if (last == null || !last.digest.equals(digest)) last = new Parsed(digest, RulesYaml.parse(text));
            return last.rules;
        } catch (CharacterCodingException e) {
            throw new UsersFileException("the users file " + file + " is not UTF-8 text. Remedy: save it as UTF-8");
        } catch (IOException e) {
            throw new UsersFileException(
                    "the users file " + file + " cannot be read: " + e
                            + ". Remedy: restore it, and let the broker's user read it",
                    e);
        } catch (IllegalArgumentException e) {
            throw new UsersFileException("the users file " + file + " is invalid: " + e.getMessage()
                    + ". Remedy: correct it, or restore it from a backup");
        }
    }

    /** Replaces old password hashes by verifiers, and warns when others can read the file or a pattern looks misspelled. */
    synchronized void secure() {
        rules.roles().stream()
                .flatMap(role -> role.grants().stream())
                .flatMap(grant -> SpellingHints.hintForGrant(grant.pattern().toString()).stream())
                .forEach(hint -> LOG.warn("LMQ419 {}: {}", file, hint));
        if (hasOldHashes) {
            change(same -> same).whenComplete((done, failure) -> {
                if (failure == null) LOG.info("Replaced the password hashes in {} by SCRAM verifiers", file);
                else
                    LOG.warn(
                            "LMQ408 Old password hashes, which are as good as passwords, remain: {}",
                            failure.getMessage());
            });
        }
        try {
            if (Files.exists(file) && PrivateFile.isOpenToOthers(file)) {
                LOG.warn("LMQ409 The users file {} can be read or written by others. Remedy: chmod 600 {}", file, file);
            }
        } catch (IOException e) {
            LOG.warn("LMQ410 The permissions of the users file {} cannot be read: {}", file, e.getMessage());
        }
    }

    private Version version() {
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            Object key = found.fileKey() == null ? "" : found.fileKey();
            return new Version(key, found.lastModifiedTime().toMillis(), found.size());
        } catch (NoSuchFileException e) {
            return Version.NO_FILE;
        } catch (IOException e) {
            return new Version(e.toString(), 0, 0); // reading it will say why
        }
    }
}
