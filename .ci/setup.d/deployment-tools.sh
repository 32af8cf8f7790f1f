# shellcheck shell=bash
# The tools that check the alerts, the chart, the compose file, the container's entry point and the systemd unit.
apt_install iproute2 curl socat python3-yaml
type systemd-analyze >/dev/null 2>&1 || apt_install systemd
PATH=$PATH:$PWD/target/prometheus/usr/bin:$PWD/target/deployment-tools/bin
if ! type promtool >/dev/null 2>&1; then
    # unpacked, not installed: up to Debian 12 it comes in the package that starts a Prometheus server
    apt_update
    mkdir -p target/prometheus
    (cd target/prometheus && { apt-get -qq download promtool 2>/dev/null || apt-get -qq download prometheus; } && dpkg -x ./*.deb .) || exit 1
fi
if ! type helm docker-compose >/dev/null 2>&1 &&
    ! micromamba create -q -y -p "$PWD/target/deployment-tools" -c conda-forge kubernetes-helm docker-compose; then
    echo "Install helm and docker-compose, or micromamba so that they can be fetched from conda-forge." >&2
    exit 1
fi
