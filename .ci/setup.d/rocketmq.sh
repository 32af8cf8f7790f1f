# For the Node client of .ci/checks.d/rocketmq and .ci/soak.d/rocketmq.
command -v npm >/dev/null || apt_install nodejs npm
