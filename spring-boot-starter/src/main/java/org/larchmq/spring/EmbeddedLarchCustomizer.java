package org.larchmq.spring;

import org.jspecify.annotations.NullMarked;
import org.larchmq.embedded.EmbeddedLarchMQ;

/** A bean of this type changes the embedded broker's settings before it starts. */
@NullMarked
@FunctionalInterface
public interface EmbeddedLarchCustomizer {
    void customize(EmbeddedLarchMQ.Builder broker);
}
