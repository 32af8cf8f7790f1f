package org.larchmq.jms.internal.compression;

import jakarta.jms.JMSException;
import org.larchmq.compression.BodyCodec;
import org.larchmq.compression.LoadedCodec;
import org.larchmq.jms.error.ClientError;
import org.larchmq.jms.internal.error.JmsErrors;
import org.larchmq.message.Compression;

/** Reports a missing compression library to the application. */
final class Codecs {
    private Codecs() {}

    /** @throws JMSException with the code LIBRARY_MISSING, naming the missing library */
    static BodyCodec of(Compression compression) throws JMSException {
        LoadedCodec loaded = LoadedCodec.of(compression);
        if (loaded.codec() != null) return loaded.codec();
        throw JmsErrors.failed(
                ClientError.LIBRARY_MISSING,
                "messages compressed with " + compression.text() + " need the library " + artifact(compression)
                        + ", which cannot be loaded (" + loaded.failure()
                        + "): " + remedy(compression) + "; the distribution has it in client/compression/",
                loaded.failure());
    }

    /** An automatic module cannot require another module, so the JVM resolves the library only if the application does. */
    private static String remedy(Compression compression) {
        if (!LoadedCodec.class.getModule().isNamed()) return "add its jar to the class path";
        String module = switch (compression) {
            case LZ4 -> "org.lz4.java";
            case ZSTD -> "com.github.luben.zstd_jni";
        };
        return "add 'requires " + module + ";' to module-info.java or start Java with --add-modules=" + module
                + ", and put its jar on the module path";
    }

    private static String artifact(Compression compression) {
        return switch (compression) {
            case LZ4 -> "lz4-java (at.yawk.lz4:lz4-java)";
            case ZSTD -> "zstd-jni (com.github.luben:zstd-jni)";
        };
    }
}
