package org.larchmq.broker.records;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.larchmq.store.io.StoreException;

/**
 * Stores a large session as a base and at most one {@link RecordPatch}, so that a small change is a small write. Each change takes effect
 * with a single log entry: a patch that outlives its base is ignored, and is deleted before the next base is written. Shard thread only.
 */
@NullMarked
final class PatchedRecords {
    static final String PATCH = "patch/";

    private static final int MIN_PATCHED_BYTES = 2048;
    /** Rewriting the base and rewriting the growing patch cost about the same at this many times the root of the size. */
    private static final int PATCH_LIMIT_FACTOR = 8;

    private final RecordQueue queue;
    private final BooleanSupplier mayPatch;

    /** @param mayPatch whether every replica can read patches */
    PatchedRecords(RecordQueue queue, BooleanSupplier mayPatch) {
        this.queue = queue;
        this.mayPatch = mayPatch;
    }

    /** Null if the patch is corrupt, because the base alone would silently be outdated. */
    byte @Nullable [] get(String key) {
        byte[] base = queue.get(key);
        if (base == null || !hasPatch(key)) return base;
        byte[] patch = queue.get(PATCH + key);
        if (patch == null) return null;
        return RecordPatch.isFor(base, patch) ? RecordPatch.apply(base, patch) : base;
    }

    void put(String key, byte[] value) {
        boolean wantsPatch = isSession(key) && value.length >= MIN_PATCHED_BYTES && mayPatch.getAsBoolean();
        byte[] base = wantsPatch || hasPatch(key) ? queue.get(key) : null;
        if (wantsPatch && base != null) {
            byte[] patch = RecordPatch.between(base, value);
            if (patch.length <= PATCH_LIMIT_FACTOR * Math.sqrt(value.length)) {
                queue.put(PATCH + key, patch);
                return;
            }
        }
        byte[] former = hasPatch(key) ? queue.get(PATCH + key) : null;
        if (former != null && (base == null || !RecordPatch.isFor(base, former))) queue.delete(PATCH + key);
        queue.put(key, value);
        if (former == null || RecordPatch.isFor(value, former)) deletePatch(key); // it would hide the new value
        else tryDeletePatch(key);
    }

    void delete(String key) {
        queue.delete(key);
        tryDeletePatch(key);
    }

    private void tryDeletePatch(String key) {
        try {
            deletePatch(key);
        } catch (StoreException e) {
            if (!e.error().isPassing()) throw e; // otherwise the change has taken effect, and the next one catches up
        }
    }

    private void deletePatch(String key) {
        if (hasPatch(key)) queue.delete(PATCH + key);
    }

    private boolean hasPatch(String key) {
        return isSession(key) && queue.mayHave(PATCH + key);
    }

    private static boolean isSession(String key) {
        return key.startsWith(RecordBatch.SESSION);
    }
}
