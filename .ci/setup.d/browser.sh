# shellcheck shell=bash
# Chromium, for the tests of the web console.
type chromium chromedriver >/dev/null 2>&1 || apt_install chromium chromium-driver fonts-liberation
