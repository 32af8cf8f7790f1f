package org.larchmq.server.windows;

import static org.larchmq.server.windows.WindowsLikeFileSystem.unwrap;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Applies the restrictions of Windows: a directory cannot be opened, some characters are illegal in names, and there
 * are no POSIX permissions. java.nio opens files with FILE_SHARE_DELETE, so an open file can be renamed or deleted.
 * But it cannot be replaced, its directory cannot be renamed or deleted, and a deleted name is taken until it is closed.
 */
final class WindowsLikeProvider extends FileSystemProvider {
    /** Recorded as well as thrown, since background work may only log the exception. */
    final List<String> sharingViolations = new CopyOnWriteArrayList<>();

    private final Map<FileChannel, Path> opened = new ConcurrentHashMap<>();
    private final WindowsLikeFileSystem fileSystem;

    WindowsLikeProvider(WindowsLikeFileSystem fileSystem) {
        this.fileSystem = fileSystem;
    }

    List<Path> openFiles() {
        opened.keySet().removeIf(channel -> !channel.isOpen());
        return List.copyOf(opened.values());
    }

    private Path requireClosed(Path path) throws IOException {
        Path real = unwrap(path);
        if (openFiles().stream().noneMatch(open -> open.startsWith(real))) return real;
        sharingViolations.add(real + " at " + Arrays.toString(new Throwable().getStackTrace()));
        throw new AccessDeniedException(real.toString(), null, "the file is open");
    }

    private static Path requireLegal(Path path, FileAttribute<?>... attributes) throws IOException {
        if (attributes.length > 0) throw new UnsupportedOperationException(attributes[0].name());
        if (String.valueOf(path.getFileName()).matches(".*[<>:\"|?*].*"))
            throw new IOException("illegal name: " + path);
        return unwrap(path);
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        Path real = requireLegal(path, attributes);
        if (Files.isDirectory(real)) throw new AccessDeniedException(real.toString());
        if (Files.notExists(real)) requireClosed(real);
        FileChannel channel = FileChannel.open(real, options);
        opened.put(channel, real);
        return channel;
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public void delete(Path path) throws IOException {
        Files.delete(Files.isRegularFile(path) ? unwrap(path) : requireClosed(path));
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        Path source = Files.isRegularFile(from) ? unwrap(from) : requireClosed(from);
        Files.move(source, requireLegal(requireClosed(to)), options);
        opened.replaceAll((channel, path) -> path.equals(source) ? unwrap(to) : path);
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) throws IOException {
        Files.copy(unwrap(from), requireLegal(requireClosed(to)), options);
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        Files.createDirectory(requireLegal(path, attributes));
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path path, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        List<Path> children = new ArrayList<>();
        try (DirectoryStream<Path> real = Files.newDirectoryStream(unwrap(path), filter)) {
            real.forEach(child -> children.add(fileSystem.wrap(child)));
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return children.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return type == BasicFileAttributeView.class ? Files.getFileAttributeView(unwrap(path), type, options) : null;
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        if (type != BasicFileAttributes.class) throw new UnsupportedOperationException(type.getName());
        return Files.readAttributes(unwrap(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        FileSystems.getDefault().provider().checkAccess(unwrap(path), modes);
    }

    @Override
    public boolean isSameFile(Path path, Path other) throws IOException {
        return Files.isSameFile(unwrap(path), unwrap(other));
    }

    @Override
    public boolean isHidden(Path path) {
        return false;
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return Files.getFileStore(unwrap(path));
    }

    @Override
    public String getScheme() {
        return "windows-like";
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }
}
