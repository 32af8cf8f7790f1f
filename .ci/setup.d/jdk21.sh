# shellcheck shell=bash
# Exports JDK21_HOME for VirtualThreadsTest. A later JDK is no substitute: from 24 on, monitors do not pin virtual threads.
JDK21_HOME=${JDK21_HOME:-${JAVA_HOME_21_X64:-}}
if [ -z "$JDK21_HOME" ]; then
    JDK21_HOME=$PWD/target/jdk21/lib/jvm
    if [ ! -x "$JDK21_HOME/bin/java" ] && ! micromamba create -q -y -p "$PWD/target/jdk21" -c conda-forge openjdk=21; then
        echo "JDK 21 is missing. Set JDK21_HOME, or install micromamba so that it can be fetched from conda-forge." >&2
        exit 1
    fi
fi
export JDK21_HOME
