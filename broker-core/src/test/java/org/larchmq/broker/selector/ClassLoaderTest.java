package org.larchmq.broker.selector;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.larchmq.message.ByteReader;

class ClassLoaderTest {
    /** The thread that starts an embedded broker asks for its work, and may outlive the application by far. */
    @Test
    void aThreadThatOnlyAsksForItsWorkKeepsNoClassesAlive() throws Exception {
        WeakReference<ClassLoader> loader = askInAnotherLoader();
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!loader.refersTo(null) && System.nanoTime() - deadlineNanos < 0) System.gc();
        assertThat(loader.refersTo(null)).as("the class loader was collected").isTrue();
    }

    private static WeakReference<ClassLoader> askInAnotherLoader() throws Exception {
        URL[] places = Stream.of(Selector.class, ByteReader.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(places, ClassLoader.getPlatformClassLoader())) {
            loader.loadClass(Selector.class.getName()).getMethod("workSoFar").invoke(null);
            return new WeakReference<>(loader);
        }
    }
}
