package org.larchmq.servers.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.ResourceAdapterArchive;

/** Artemis in a process of its own, as its {@code create} command tunes it for this disk, and its resource adapter. */
public final class ArtemisProcess implements AutoCloseable {
    private static final String LIBRARIES =
            "{artemis-core-client,artemis-commons,artemis-selector,netty,jgroups,slf4j-api,"
                    + "commons-beanutils,commons-collections,commons-logging}-*.jar";

    private final Path home =
            ApplicationServer.unpacked(TestBed.SERVERS, "apache-artemis").toAbsolutePath();
    private final Path directory = TestBed.RUNS.resolve("artemis").toAbsolutePath();
    private final int port = BrokerProcess.freePort();
    private ChildProcess process;

    /** Returns when clients can connect. */
    public void start() throws IOException {
        TestBed.delete(directory);
        Path instance = directory.resolve("broker");
        ChildProcess.run(
                new ProcessBuilder(
                        home.resolve("bin/artemis").toString(),
                        "create",
                        "--silent",
                        "--allow-anonymous",
                        "--user=speed",
                        "--password=" + UUID.randomUUID(),
                        "--no-web",
                        "--no-amqp-acceptor",
                        "--no-hornetq-acceptor",
                        "--no-mqtt-acceptor",
                        "--no-stomp-acceptor",
                        "--host=127.0.0.1",
                        "--default-port=" + port,
                        "--queues=in:anycast,out:anycast",
                        instance.toString()),
                directory.resolve("create.txt"));
        process = ChildProcess.start(
                new ProcessBuilder(instance.resolve("bin/artemis").toString(), "run"), directory.resolve("log.txt"));
        packAdapter();
        process.awaitOutput("AMQ221007");
    }

    /** Artemis publishes the adapter's classes, but no archive. */
    private void packAdapter() throws IOException {
        String descriptor = Files.readString(Path.of("src/test/settings/artemis-ra.xml"));
        ResourceAdapterArchive archive = ShrinkWrap.create(ResourceAdapterArchive.class)
                .setResourceAdapterXML(new StringAsset(descriptor.replace("61616", Integer.toString(port))));
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(home.resolve("lib"), LIBRARIES)) {
            for (Path jar : jars) archive.addAsLibrary(jar.toFile());
        }
        archive.addAsLibraries(
                TestBed.SERVERS.resolve("artemis-adapter").toFile().listFiles());
        archive.as(ZipExporter.class).exportTo(adapter().toFile());
    }

    Path adapter() {
        return directory.resolve("artemis.rar");
    }

    @Override
    public void close() {
        if (process != null) process.kill();
    }
}
