"""Signs the downloads, and packs the Maven artifacts with their signatures and checksums as a bundle for Central."""
import hashlib
import os
import tempfile
from contextlib import contextmanager
from pathlib import Path
from subprocess import PIPE
from typing import Callable, Iterator
from zipfile import ZIP_DEFLATED, ZipFile

import central
from context import BUNDLE, DOWNLOADS, MAVEN, NOTES, output_of, parameter, run


@contextmanager
def signer() -> Iterator[Callable[[Path], str]]:
    """Yields a function that returns a file's detached signature. The key stays in a temporary keyring."""
    with tempfile.TemporaryDirectory() as keyring:
        gpg = ["gpg", "--homedir", keyring, "--batch", "--quiet"]

        def signature(file: Path) -> str:
            return run(*gpg, "--pinentry-mode=loopback", "--passphrase-fd=0", "--armor", "--output=-", "--detach-sign", file,
                       input=os.environ.get("SIGNING_PASSPHRASE", "") + "\n", stdout=PIPE)

        try:
            run(*gpg, "--import", input=parameter("SIGNING_KEY"))
            yield signature
        finally:
            run("gpgconf", "--homedir", keyring, "--kill", "all")


def sign() -> None:
    output_of("build", NOTES)
    central.check_requirements(MAVEN)
    BUNDLE.unlink(missing_ok=True)
    incomplete = BUNDLE.with_suffix(".tmp")
    with signer() as signature, ZipFile(incomplete, "w", ZIP_DEFLATED) as bundle:
        checksums = DOWNLOADS / "SHA256SUMS"
        checksums.write_text("".join(f"{_digest('sha256', file)}  {file.name}\n" for file in sorted(DOWNLOADS.glob("larchmq-*"))))
        checksums.with_suffix(".asc").write_text(signature(checksums))
        for file in sorted(filter(Path.is_file, MAVEN.rglob("*"))):
            name = file.relative_to(MAVEN)
            bundle.write(file, name)
            bundle.writestr(f"{name}.asc", signature(file))
            for algorithm in "md5", "sha1":
                bundle.writestr(f"{name}.{algorithm}", _digest(algorithm, file))
    incomplete.rename(BUNDLE)


def _digest(algorithm: str, file: Path) -> str:
    return hashlib.new(algorithm, file.read_bytes()).hexdigest()
