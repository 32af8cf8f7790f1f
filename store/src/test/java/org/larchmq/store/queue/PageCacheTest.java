package org.larchmq.store.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PageCacheTest {
    private final PageCache cache = new PageCache(3);

    @Test
    void thePageThatWasNotUsedForLongestMakesRoom() {
        for (int page = 0; page < 3; page++) cache.add(page);
        PageCache.Frame second = cache.get(1);
        cache.get(0);
        PageCache.Frame reused = cache.add(3);
        assertThat(cache.get(2)).isNull();
        assertThat(reused.pageId).isEqualTo(3);
        assertThat(cache.get(1)).isSameAs(second);
    }

    @Test
    void aHolderSeesThatItsFrameIsAnotherPagesNow() {
        PageCache.Frame held = cache.add(7);
        for (int page = 0; page < 3; page++) cache.add(page);
        assertThat(held.pageId).isNotEqualTo(7);
        PageCache.Frame removed = cache.get(1);
        cache.remove(1);
        assertThat(removed.pageId).isEqualTo(-1);
        assertThat(cache.get(1)).isNull();
        cache.remove(99);
    }

    @Test
    void theFrameOfARemovedPageServesOneOtherPage() {
        PageCache.Frame removed = cache.add(1);
        cache.remove(1);
        cache.remove(1);

        assertThat(cache.add(2)).isSameAs(removed);
        assertThat(cache.add(3)).isNotSameAs(removed);
    }

    @Test
    void aClearedCacheHoldsNothingAndMarksEveryFrame() {
        PageCache.Frame[] frames = {cache.add(1), cache.add(2)};
        cache.clear();
        for (PageCache.Frame frame : frames) assertThat(frame.pageId).isEqualTo(-1);
        assertThat(cache.get(1)).isNull();
        assertThat(cache.get(2)).isNull();
    }
}
