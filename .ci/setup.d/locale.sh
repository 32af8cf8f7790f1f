# shellcheck shell=bash
# A German locale for LocalizedFailuresTest. Since glibc 2.39, LANGUAGE has no effect in the locale C.UTF-8.
apt_install locales
if ! compgen -G '/usr/share/locale*/de/LC_MESSAGES/libc.mo' >/dev/null; then
    if grep -qi '^ID=ubuntu' /etc/os-release; then apt_install language-pack-de-base; else apt_install libc-l10n; fi
fi
export LARCHMQ_TEST_LOCALES=$PWD/target/locales
if [ ! -e "$LARCHMQ_TEST_LOCALES/de_DE.UTF-8/LC_CTYPE" ]; then
    mkdir -p "$LARCHMQ_TEST_LOCALES"
    localedef -i de_DE -f UTF-8 "$LARCHMQ_TEST_LOCALES/de_DE.UTF-8" || exit 1
fi
