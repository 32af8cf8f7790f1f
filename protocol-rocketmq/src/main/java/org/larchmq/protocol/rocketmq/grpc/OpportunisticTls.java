package org.larchmq.protocol.rocketmq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.HexFormat;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.NullMarked;
import org.larchmq.message.ByteWriter;

/**
 * TLS on the plain gRPC port, with a self-signed certificate that exists only in memory. Most SDKs default to TLS without
 * verification, and RocketMQ's proxy accepts both on one port. This authenticates nobody, so the connection still counts as plain.
 */
@NullMarked
final class OpportunisticTls {
    private static final int INTEGER = 0x02,
            BIT_STRING = 0x03,
            OID = 0x06,
            UTF8_STRING = 0x0C,
            UTC_TIME = 0x17,
            SEQUENCE = 0x30,
            SET = 0x31;
    private static final String ECDSA_WITH_SHA256 = "2A8648CE3D040302", COMMON_NAME = "550403";

    private final SSLContext context;

    OpportunisticTls() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            KeyPair keys = generator.generateKeyPair();
            KeyStore store = KeyStore.getInstance("JKS"); // PKCS12 would stretch a password on the event loop
            store.load(null, null);
            store.setKeyEntry("key", keys.getPrivate(), new char[0], new Certificate[] {selfSign(keys)});
            KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(store, new char[0]);
            context = SSLContext.getInstance("TLS");
            context.init(managers.getKeyManagers(), new TrustManager[0], null);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot create a temporary TLS certificate", e);
        }
    }

    SslHandler newHandler() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        engine.setSSLParameters(parameters);
        return new SslHandler(engine);
    }

    /** Encodes an X.509 version 1 certificate (RFC 5280, 4.1). The JDK has no API for that. */
    private static Certificate selfSign(KeyPair keys) throws GeneralSecurityException {
        byte[] algorithm = der(SEQUENCE, der(OID, HexFormat.of().parseHex(ECDSA_WITH_SHA256)));
        byte[] name = der(
                SEQUENCE,
                der(
                        SET,
                        der(
                                SEQUENCE,
                                der(OID, HexFormat.of().parseHex(COMMON_NAME)),
                                der(UTF8_STRING, "localhost".getBytes(UTF_8)))));
        byte[] validity = der(
                SEQUENCE,
                der(UTC_TIME, "200101000000Z".getBytes(UTF_8)),
                der(UTC_TIME, "491231235959Z".getBytes(UTF_8)));
        byte[] content = der(
                SEQUENCE,
                der(INTEGER, new byte[] {1}),
                algorithm,
                name,
                validity,
                name,
                keys.getPublic().getEncoded());
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(keys.getPrivate());
        signer.update(content);
        byte[] signed = der(SEQUENCE, content, algorithm, der(BIT_STRING, new byte[1], signer.sign()));
        return CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteWriter out = new ByteWriter(length + 4).putByte(tag);
        if (length > 0xFF) out.putByte(0x82).putShort(length);
        else if (length > 0x7F) out.putByte(0x81).putByte(length);
        else out.putByte(length);
        for (byte[] part : parts) out.putBytes(part);
        return out.toByteArray();
    }
}
