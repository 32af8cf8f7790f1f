package org.larchmq.bench.hostile;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Attacks that take more of the broker than is left for others: time, memory, places of the log. */
final class GreedyAttacks {
    private GreedyAttacks() {}

    static String idleTransactions(Target target) throws Exception {
        List<RawPeer> peers = new ArrayList<>();
        long staged = 0;
        String refusal = "never refused";
        try {
            while (target.goesOn() && peers.size() < 20) {
                RawPeer peer = target.logIn();
                peers.add(peer);
                int handle = (int) peer.open(RawPeer.QUEUE, "hostile.staged").value();
                long producer = peer.declareProducer();
                byte[] message = RawPeer.message(producer, 1, RawPeer.PERSISTENT, 0, 20);
                Thread reader = peer.drain();
                try {
                    for (int tx = 1; tx <= 10 && target.goesOn(); tx++) {
                        for (int i = 0; i < 30; i++, staged += 1000)
                            peer.send(RawPeer.sendFrame(RawPeer.SEND, 1 + i * 1000L, tx, handle, message, 1000));
                    }
                } catch (IOException refused) {
                    refusal = "a connection was ended";
                }
                reader.interrupt();
            }
            while (target.goesOn()) Thread.sleep(100);
        } catch (RawPeer.Refused e) {
            refusal = e.getMessage();
        } finally {
            Target.closeAll(peers);
        }
        return staged + " messages sent into transactions; " + refusal;
    }

    static String idleUploads(Target target) throws Exception {
        List<RawPeer> peers = new ArrayList<>();
        byte[] part = new byte[64 << 10];
        try {
            for (int i = 0; i < 50; i++) {
                RawPeer peer = target.logIn();
                peers.add(peer);
                for (int at = 0; at < 16; at++)
                    peer.send(new FrameBytes(RawPeer.PART)
                            .i32(at * part.length)
                            .i32(part.length)
                            .raw(part)
                            .end());
            }
            while (target.goesOn()) Thread.sleep(100);
        } finally {
            Target.closeAll(peers);
        }
        return peers.size() + " uploads left open";
    }

    static String branches(Target target) throws IOException {
        int rounds = 0;
        for (; target.goesOn(); rounds++) {
            try (RawPeer peer = target.logIn()) {
                int handle = (int) peer.open(RawPeer.QUEUE, "hostile.xa").value();
                byte[] message = RawPeer.message(peer.declareProducer(), 1, RawPeer.PERSISTENT, 0, 1000);
                for (int i = 1; i <= 100; i++) {
                    peer.send(new FrameBytes(RawPeer.XA_START)
                            .i32(peer.nextRequest())
                            .i32(7)
                            .u8(4)
                            .i32(rounds * 1000 + i)
                            .u8(1)
                            .u8(1)
                            .u8(0)
                            .i64(i)
                            .i32(20)
                            .end());
                    if (!peer.reply().isOk()) break;
                    peer.send(RawPeer.sendFrame(RawPeer.SEND, 1 + 10L * i, i, handle, message, 10));
                }
                peer.open(RawPeer.QUEUE, "hostile.xa");
            } catch (IOException refused) {
                // as it may be
            }
        }
        return rounds + " rounds";
    }

    static String outputNobodyReads(Target target) throws Exception {
        List<RawPeer> peers = new ArrayList<>();
        byte[] frames = askingForPages(target);
        List<Thread> writers = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                RawPeer peer = target.connect(4096);
                peers.add(peer);
                peer.logIn();
                Thread writer = new Thread(() -> {
                    try {
                        while (target.goesOn()) peer.send(frames);
                    } catch (IOException ended) {
                        // the broker has ended it, or the attack is over
                    }
                });
                writer.setDaemon(true);
                writer.start();
                writers.add(writer);
            }
            while (target.goesOn()) Thread.sleep(100);
        } finally {
            Target.closeAll(peers);
        }
        return peers.size() + " connections asked and did not read";
    }

    /** Fills a queue, and returns requests that open 500 browsers, ask each for its first page and close them. */
    private static byte[] askingForPages(Target target) throws IOException {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        try (RawPeer peer = target.logIn()) {
            peer.fill("hostile.pages", 1000, 100);
            for (int browser = 1; browser <= 500; browser++) {
                frames.write(peer.createConsumer(browser, RawPeer.QUEUE, "hostile.pages", "", 2, 0));
                frames.write(new FrameBytes(RawPeer.BROWSE)
                        .i32(peer.nextRequest())
                        .i32(browser)
                        .i32(1000)
                        .i32(1 << 20)
                        .end());
            }
            for (int browser = 1; browser <= 500; browser++) {
                frames.write(new FrameBytes(RawPeer.CLOSE_CONSUMER)
                        .i32(peer.nextRequest())
                        .i32(browser)
                        .i64(0)
                        .end());
            }
        }
        return frames.toByteArray();
    }

    static String deliveriesNobodyReads(Target target) throws Exception {
        List<RawPeer> peers = new ArrayList<>();
        try (RawPeer sender = target.logIn()) {
            for (int i = 0; i < 100; i++) {
                RawPeer peer = target.connect(4096);
                peers.add(peer);
                peer.logIn();
                peer.send(peer.createConsumer(1, RawPeer.TOPIC, "hostile.news", "", 16, 1 << 20));
                peer.reply();
            }
            int handle = (int) sender.open(RawPeer.TOPIC, "hostile.news").value();
            byte[] message = RawPeer.message(sender.declareProducer(), 1, 0, 0, 50_000);
            sender.drain();
            long sequence = 1;
            while (target.goesOn()) {
                sender.send(RawPeer.sendFrame(RawPeer.SEND, sequence, 0, handle, message, 4));
                sequence += 4;
                Thread.sleep(20);
            }
            return sequence + " messages of 50 kB to 100 deaf subscribers";
        } catch (IOException refused) {
            return "ended: " + refused.getMessage();
        } finally {
            Target.closeAll(peers);
        }
    }

    static String logins(Target target) throws Exception {
        List<RawPeer> peers = new ArrayList<>();
        int logins = 0;
        byte[] chunk = new byte[64 << 10];
        try {
            while (target.goesOn()) {
                RawPeer peer = target.connect(0);
                peers.add(peer);
                logins++;
                try {
                    peer.send(peer.hello("u" + logins, "wrong"));
                    for (int i = 0; i < 4; i++) peer.send(chunk);
                } catch (IOException ended) {
                    // as it should be
                }
                if (peers.size() < 40) continue;
                Target.closeAll(peers);
                peers.clear();
            }
        } finally {
            Target.closeAll(peers);
        }
        return logins + " logins";
    }

    static String temporaryQueues(Target target) throws Exception {
        try (RawPeer peer = target.logIn()) {
            int made = 0;
            while (target.goesOn()) {
                RawPeer.Reply reply = peer.open(RawPeer.TEMPORARY_QUEUE, "");
                if (reply.isOk()) {
                    made++;
                    continue;
                }
                while (target.goesOn()) Thread.sleep(100);
                return made + " made, then: " + reply.text();
            }
            return made + " made";
        }
    }

    static String longSelectors(Target target) throws Exception {
        StringBuilder names = new StringBuilder("p IN ('" + "x".repeat(28) + "0'");
        for (int i = 1; i < 240; i++)
            names.append(",'").append("x".repeat(25)).append(i).append('\'');
        String selector = names.append(')').toString();
        try (RawPeer peer = target.logIn()) {
            for (int i = 1; target.goesOn(); i++) {
                peer.send(peer.createConsumer(i, RawPeer.QUEUE, "hostile.long", selector, 0, 10));
                RawPeer.Reply reply = peer.reply();
                if (reply.isOk()) continue;
                while (target.goesOn()) Thread.sleep(100);
                return i + " consumers, then: " + reply.text();
            }
            return "no refusal";
        }
    }

    static String selectiveSubscribers(Target target) throws Exception {
        String selector = expensive();
        try (RawPeer peer = target.logIn();
                RawPeer sender = target.logIn()) {
            int subscribers = 0;
            String refusal = "";
            for (int i = 1; i <= 500 && refusal.isEmpty(); i++) {
                peer.send(peer.createConsumer(
                        i, RawPeer.TOPIC, "hostile.selective", selector + " OR x = " + i, 16, 1000));
                RawPeer.Reply reply = peer.reply();
                if (reply.isOk()) subscribers++;
                else refusal = reply.text();
            }
            peer.drain();
            int handle = (int) sender.open(RawPeer.TOPIC, "hostile.selective").value();
            byte[] message = RawPeer.message(sender.declareProducer(), 1, 0, 0, 1000);
            sender.drain();
            long sequence = 1;
            for (; target.goesOn(); sequence++) {
                sender.send(RawPeer.sendFrame(RawPeer.SEND, sequence, 0, handle, message, 1));
                Thread.sleep(5);
            }
            return subscribers + " subscribers, " + sequence + " messages " + refusal;
        }
    }

    private static String expensive() {
        StringBuilder text = new StringBuilder("p LIKE '%a%b%c%d%e%'");
        for (int i = 0; i < 40; i++) text.append(" OR q").append(i).append(" LIKE '%a%b%c%'");
        return text.toString();
    }

    static String scans(Target target) throws Exception {
        try (RawPeer peer = target.logIn()) {
            peer.fill("hostile.deep", 100_000, 100);
            for (int i = 1; i <= 20; i++) {
                peer.send(peer.createConsumer(i, RawPeer.QUEUE, "hostile.deep", "x = " + i, 0, 10));
                peer.reply();
            }
            peer.send(peer.createConsumer(100, RawPeer.QUEUE, "hostile.deep", expensive(), 2, 0));
            peer.reply();
            int asked = 0;
            while (target.goesOn()) {
                for (int i = 1; i <= 20; i++)
                    peer.send(new FrameBytes(RawPeer.DRAIN)
                            .i32(peer.nextRequest())
                            .i32(i)
                            .u8(0)
                            .end());
                peer.send(new FrameBytes(RawPeer.BROWSE)
                        .i32(peer.nextRequest())
                        .i32(100)
                        .i32(1000)
                        .i32(1 << 20)
                        .end());
                for (int i = 0; i < 21; i++) peer.reply();
                asked += 21;
            }
            // what waits there is taken away again
            peer.send(peer.createConsumer(101, RawPeer.QUEUE, "hostile.deep", "", 0, 0));
            return asked + " scans";
        }
    }

    static String closingConsumers(Target target) throws IOException {
        int rounds = 0;
        for (; target.goesOn(); rounds++) {
            try (RawPeer peer = target.logIn()) {
                for (int i = 1; i <= 4000; i++) {
                    peer.send(peer.createConsumer(i, RawPeer.TOPIC, "hostile.closing", "", 16, 10));
                    if (!peer.reply().isOk()) break;
                }
            }
        }
        return rounds + " rounds of up to 4,000";
    }

    static String comeAndGo(Target target) throws IOException {
        int connections = 0;
        for (; target.goesOn(); connections++) {
            try (RawPeer peer = target.connect(0)) {
                if (connections % 2 == 0) peer.logIn();
                if (connections % 5 == 0) peer.send("GET / HTTP/1.1\r\n\r\n".getBytes());
            } catch (IOException refused) {
                // as it may be
            }
        }
        return connections + " connections";
    }
}
