package org.larchmq.compression;

/** One compression algorithm. Safe from any thread; throws what its library throws. */
public interface BodyCodec {
    /** Returns how many bytes {@link #compress} may write. */
    int bound(int bytes);

    /** @return bytes written */
    int compress(byte[] source, int from, int bytes, byte[] target);

    /** Whether a body of this size can come from these bytes. Finds most wrong sizes before anything is allocated. */
    boolean canBe(byte[] source, int from, int bytes, int bodyBytes);

    /**
     * Never writes beyond the target.
     *
     * @return bytes written
     */
    int decompress(byte[] source, int from, int bytes, byte[] target);
}
