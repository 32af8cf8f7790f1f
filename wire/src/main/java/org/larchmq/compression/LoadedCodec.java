package org.larchmq.compression;

import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.message.Compression;

/** A codec, or the reason why its library could not be loaded. Exactly one of the two is null. */
@NullMarked
public record LoadedCodec(
        @Nullable BodyCodec codec, @Nullable Throwable failure) {
    // Lambdas, not constructor references: those would load the class outside the try.
    private static final class Lz4 {
        static final LoadedCodec LOADED = load(() -> new Lz4Codec());
    }

    private static final class Zstd {
        static final LoadedCodec LOADED = load(() -> new ZstdCodec());
    }

    public static LoadedCodec of(Compression compression) {
        return switch (compression) {
            case LZ4 -> Lz4.LOADED;
            case ZSTD -> Zstd.LOADED;
        };
    }

    private static LoadedCodec load(Supplier<BodyCodec> constructor) {
        try {
            return new LoadedCodec(constructor.get(), null);
        } catch (LinkageError | RuntimeException e) { // missing, or without a native part for this platform
            return new LoadedCodec(null, e);
        }
    }
}
