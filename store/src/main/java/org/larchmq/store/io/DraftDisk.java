package org.larchmq.store.io;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Reads another disk and keeps all changes in the heap, so that a caller can learn what a recovery would find without running it
 * for real. The other disk is never written, and must not change meanwhile. Safe from any thread.
 */
public final class DraftDisk implements Disk {
    private final Disk original;
    private final Map<String, DraftFile> files = new HashMap<>(); // guarded by this
    private final Set<String> directories = new HashSet<>(); // those that were created; guarded by this
    private final Set<String> removed = new HashSet<>(); // hides files of the original; guarded by this

    public DraftDisk(Disk original) {
        this.original = original;
    }

    @Override
    public synchronized DiskFile open(String path, boolean create) {
        if (create && !exists(path)) files.put(path, DraftFile.empty());
        return file(path).open(describe(path));
    }

    private DraftFile file(String path) {
        if (exists(path)) return files.computeIfAbsent(path, unchanged -> DraftFile.of(original, path));
        throw new StoreException(StoreError.IO_ERROR, describe(path), StoreException.NO_OFFSET, "no such file", null);
    }

    @Override
    public synchronized boolean exists(String path) {
        if (files.containsKey(path) || directories.contains(path)) return true;
        return !removed.contains(path) && original.exists(path);
    }

    @Override
    public synchronized List<String> list(String directory) {
        String prefix = directory.isEmpty() ? "" : directory + "/";
        Set<String> names = new TreeSet<>(original.list(directory));
        names.removeIf(name -> removed.contains(prefix + name));
        for (Set<String> paths : List.of(files.keySet(), directories)) {
            for (String path : paths) {
                boolean isChild = path.startsWith(prefix) && path.indexOf('/', prefix.length()) < 0;
                if (isChild) names.add(path.substring(prefix.length()));
            }
        }
        return List.copyOf(names);
    }

    @Override
    public synchronized void delete(String path) {
        files.remove(path);
        removed.add(path);
    }

    @Override
    public synchronized void rename(String from, String to) {
        DraftFile file = file(from);
        delete(from);
        files.put(to, file);
    }

    @Override
    public synchronized void createDirectories(String directory) {
        for (int end = directory.length(); end > 0; end = directory.lastIndexOf('/', end - 1)) {
            directories.add(directory.substring(0, end));
        }
    }

    @Override
    public void syncDirectory(String directory) {
        // nothing of a draft is durable
    }

    @Override
    public long usableBytes() {
        return original.usableBytes();
    }

    @Override
    public long totalBytes() {
        return original.totalBytes();
    }

    /** Locks nothing: the caller holds the lock of the other disk. */
    @Override
    public AutoCloseable lock(String path) {
        return () -> {};
    }

    @Override
    public Optional<UUID> bootId() {
        return original.bootId();
    }

    @Override
    public String describe(String path) {
        return original.describe(path);
    }
}
