package org.larchmq.store.catalog;

import java.util.Objects;

/** Names a record: an id within a section of at most 64 characters. */
public record CatalogKey(String section, long id) {
    static final int LONGEST_SECTION = 64;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    public CatalogKey {
        Objects.requireNonNull(section, "section");
        if (section.isEmpty() || section.length() > LONGEST_SECTION) {
            throw new IllegalArgumentException("section must have 1 to 64 characters: " + section);
        }
    }

    /** Scatters consecutive ids: {@code Map.copyOf} probes linearly, and takes quadratic time for runs of hashes. */
    @Override
    public int hashCode() {
        long mixed = (id + section.hashCode()) * GOLDEN_RATIO;
        return Long.hashCode((mixed ^ mixed >>> 32) * GOLDEN_RATIO);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CatalogKey that && id == that.id && section.equals(that.section);
    }
}
