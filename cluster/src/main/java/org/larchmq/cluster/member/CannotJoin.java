package org.larchmq.cluster.member;

/** This broker cannot belong to the cluster that it was told; the message is a sentence with its remedy. */
public final class CannotJoin extends RuntimeException {
    CannotJoin(String why) {
        super(why);
    }

    static String tooOld(String who, int knownLevel, int featureLevel) {
        return tooOld(who, knownLevel, Integer.toString(featureLevel));
    }

    static String tooOld(String who, int knownLevel, String featureLevel) {
        return "the log of the cluster has feature level " + featureLevel + ", and " + who + " can read up to level "
                + knownLevel + ". Remedy: install the version that the other brokers have";
    }
}
