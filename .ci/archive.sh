# shellcheck shell=bash
# For checks that use the archive as a user without a checkout would. Source it from the root of the checkout, after common.sh.

# Unpacks the archive into a temporary directory, and sets $work (that directory), $archive (the distribution in it) and $version.
unpack_archive() {
    version=$(sed -n '/<version>/{s|.*<version>\(.*\)</version>.*|\1|p;q}' pom.xml)
    work=$(mktemp -d)
    on_exit "rm -rf '$work'"
    archive="$work/with space/larchmq-$version"
    mkdir "$work/with space"
    tar -xzf "server/target/larchmq-$version.tar.gz" -C "$work/with space"
    isolate_maven "$work/local-repository"
}

# Gives every later mvn a local repository that shares the user's downloads, except for org.larchmq. Maven never refreshes a
# release version, so it must neither find LarchMQ's artifacts of an earlier build nor leave these for a later one.
isolate_maven() {
    local cache=$HOME/.m2/repository
    mkdir -p "$1/org"
    if [ -d "$cache/org" ]; then
        find "$cache/" -mindepth 1 -maxdepth 1 ! -name org -exec ln -s -t "$1" {} +
        find "$cache/org/" -mindepth 1 -maxdepth 1 ! -name larchmq -exec ln -s -t "$1/org" {} +
    fi
    export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.repo.local=$1"
}

# Prints the first fenced block of a language ($1) on a page of the archive ($2), and fails if there is none.
first_block() {
    sed -n "/^\`\`\`$1\$/,/^\`\`\`\$/{/^\`\`\`\$/q;/^\`\`\`/!p}" "$archive/$2" | grep ''
}
