package org.larchmq.cluster.link;

/**
 * What is carried between brokers. A frame is its length 4 (of what follows), its type 1, and its body.
 * <pre>
 * | type      | body                                                                                              |
 * | 0 ALIVE   | nothing: so that a dead connection is noticed                                                     |
 * | 1 CARD    | see {@link Greeting}: the first frame of a broker, and again when its card changes                |
 * | 2 MESSAGE | see {@link MessageCodec}                                                                          |
 * | 3 NEWS    | see {@link News}                                                                                  |
 * | 4 REFUSED | final 1, why, a text: the last frame; see {@link Refusal}                                         |
 * | 5 ASK     | a question, a text: whoever asks needs no card                                                    |
 * | 6 ANSWER  | a text                                                                                            |
 * | 7 VITALS  | see {@link Vitals}                                                                                |
 * | 8 CALL    | number 8, bytes: see {@link Relay}                                                                |
 * | 9 RESULT  | the number of the call 8, bytes                                                                   |
 * | 10 TUNNEL | see {@link Tunnels}; from feature level 2                                                         |
 * | 11 SHARD  | see {@link ShardLink}; from feature level 2                                                       |
 * </pre>
 */
enum FrameType {
    ALIVE,
    CARD,
    MESSAGE,
    NEWS,
    REFUSED,
    ASK,
    ANSWER,
    VITALS,
    CALL,
    RESULT,
    TUNNEL,
    SHARD;

    private static final FrameType[] ALL = values();

    static FrameType of(int number) {
        if (number >= 0 && number < ALL.length) return ALL[number];
        throw new BadMessage("a frame has type " + number, null);
    }
}
