package org.larchmq.server.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.larchmq.server.operation.BackupOperations;
import org.larchmq.server.process.AdminClient;
import org.larchmq.store.catalog.DataDirectory;
import org.larchmq.store.io.Disk;
import org.larchmq.store.io.DiskFile;
import org.larchmq.store.io.StoreError;
import org.larchmq.store.io.StoreException;

/**
 * Reads the commit log of a shard's leader through any broker of the cluster. All replicas have the same committed bytes, so it does
 * not matter which leader answers. A refused call throws an {@link AdminException}.
 */
@NullMarked
record RemoteLogDisk(AdminClient client, String shard) implements Disk {
    @Override
    public DiskFile open(String path, boolean create) {
        return new RemoteFile(this, path);
    }

    @Override
    public boolean exists(String path) {
        return sizeIn(call(path, 0, 0)) >= 0;
    }

    @Override
    public List<String> list(String directory) {
        if (!directory.equals(DataDirectory.COMMIT_LOG)) throw new UnsupportedOperationException(directory);
        return ((List<?>) call("", 0, 0).getOrDefault("files", List.of()))
                .stream().map(Object::toString).toList();
    }

    @Override
    public String describe(String path) {
        return path + " of the leader of shard '" + shard + "'";
    }

    @Override
    public void syncDirectory(String directory) {}

    @Override
    public void delete(String path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void rename(String from, String to) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void createDirectories(String directory) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long usableBytes() {
        throw new UnsupportedOperationException();
    }

    @Override
    public long totalBytes() {
        throw new UnsupportedOperationException();
    }

    @Override
    public AutoCloseable lock(String path) {
        throw new UnsupportedOperationException();
    }

    private Map<String, Object> call(String path, long offset, int length) {
        try {
            return client.call("shard read", Map.of("shard", shard, "file", path, "offset", offset, "length", length));
        } catch (IOException e) {
            throw new CommandException(ExitCodes.FAILED, "shard " + shard + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static long sizeIn(Map<String, Object> part) {
        return (Long) Objects.requireNonNull(part.get("sizeBytes"));
    }

    private record RemoteFile(RemoteLogDisk disk, String name) implements DiskFile {
        @Override
        public int read(ByteBuffer destination, long position) {
            int count = 0;
            while (destination.hasRemaining()) {
                int length = Math.min(destination.remaining(), BackupOperations.MAX_READ_BYTES);
                byte[] bytes = Base64.getDecoder()
                        .decode((String) part(position + count, length).getOrDefault("base64", ""));
                destination.put(bytes);
                count += bytes.length;
                if (bytes.length < length) break;
            }
            return count;
        }

        @Override
        public long size() {
            return sizeIn(part(0, 0));
        }

        private Map<String, Object> part(long offset, int length) {
            Map<String, Object> part = disk.call(name, offset, length);
            if (sizeIn(part) >= 0) return part;
            throw new StoreException(StoreError.IO_ERROR, path(), offset, "the file was deleted", null);
        }

        @Override
        public String path() {
            return disk.describe(name);
        }

        @Override
        public void close() {}

        @Override
        public void write(ByteBuffer source, long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void force(boolean metadata) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void truncate(long sizeBytes) {
            throw new UnsupportedOperationException();
        }
    }
}
