"""What every release step needs: the version, the output directory, the owner's parameters, and a way to run tools."""
import os
import re
import subprocess
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parents[2]
VERSION = ElementTree.parse(ROOT / "pom.xml").findtext("{*}version")
TAG = f"v{VERSION}"

OUTPUT = Path(os.environ.get("RELEASE_DIRECTORY") or ROOT / "target/release").resolve()
DOWNLOADS = OUTPUT / "downloads"
MAVEN = OUTPUT / "maven"
NOTES = OUTPUT / "notes.md"
BUNDLE = OUTPUT / "central-bundle.zip"
CHART = DOWNLOADS / f"larchmq-chart-{VERSION}.tgz"

_URL = r"https://[^\s@]*[^\s@/]", "an https URL without credentials or a trailing slash"
_REPOSITORY = r"[a-z0-9.:-]+(/[a-z0-9._-]+)+", "HOST/PATH in lower case, without a scheme or tag"
PARAMETERS = {
    "MAVEN_NAMESPACE": (r"[\w-]+(\.[\w-]+)+", "a Maven group ID"),
    "PROJECT_URL": _URL,
    "SOURCE_URL": _URL,
    "MAINTAINER_NAME": (r"[^<>\n]+", "the name of a person or team"),
    "MAINTAINER_EMAIL": (r"[^\s<>@]+@[^\s<>@]+", "an email address"),
    "BASE_IMAGE": (r"[a-z0-9-]+[.:][a-z0-9.:-]+/\S+", "the full name of the base image, as HOST/PATH:TAG"),
    "IMAGE_REPOSITORY": _REPOSITORY,
    "CHART_REPOSITORY": _REPOSITORY,
    "CENTRAL_URL": _URL,
}
SECRETS = ["SIGNING_KEY", "CENTRAL_USERNAME", "CENTRAL_PASSWORD", "REGISTRY_USERNAME", "REGISTRY_PASSWORD"]


class ReleaseError(Exception):
    """A failure that is reported without a stack trace."""


def require(*names: str) -> None:
    """Reports all of these environment variables that are missing or malformed, without their values."""
    problems = []
    for name in names:
        pattern, description = PARAMETERS.get(name, (r"(?s).+", "its secret value"))
        if not re.fullmatch(pattern, os.environ.get(name, "")):
            problems.append(f"Set {name} to {description}.")
    if problems:
        raise ReleaseError("\n".join([*problems, "See docs/internals/releasing.md."]))


def parameter(name: str) -> str:
    require(name)
    return os.environ[name]


def output_of(step: str, path: Path) -> Path:
    if not path.exists():
        raise ReleaseError(f"{path} is missing. Run the step '{step}' first.")
    return path


def run(*command, **options) -> str:
    """Runs a tool. Pass secrets as input, because arguments appear in the process list and in errors."""
    try:
        return subprocess.run(command, check=True, text=True, **options).stdout
    except FileNotFoundError:
        raise ReleaseError(f"{command[0]} is not on the PATH. Install it.") from None
    except subprocess.CalledProcessError as failure:
        raise ReleaseError(f"'{' '.join(map(str, command))}' exited with {failure.returncode}.") from None
