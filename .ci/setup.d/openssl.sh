# OpenSslFormatsTest creates keys and certificates with the openssl command.
command -v openssl >/dev/null || apt_install openssl
