"""Builds the container image, and pushes images and the chart to an OCI registry.

Each architecture is built on a machine of its own, because the Dockerfile runs the broker to record its classes.
"""
import tempfile
import uuid
from pathlib import Path
from subprocess import PIPE

from context import CHART, DOWNLOADS, OUTPUT, VERSION, ReleaseError, output_of, parameter, run

ARCHITECTURES = ["amd64", "arm64"]


def image_file(architecture: str) -> Path:
    return OUTPUT / f"image-{architecture}.tar"


def build_image() -> None:
    """Builds the image for this machine from the release's archive, and saves it once it has passed the quickstart."""
    image = f"localhost/larchmq-release:{VERSION}"
    labels = {"version": VERSION, "url": parameter("PROJECT_URL"), "source": parameter("SOURCE_URL")}
    with tempfile.TemporaryDirectory(prefix="larchmq-image-") as home:
        run("tar", "-xpzf", output_of("build", DOWNLOADS / f"larchmq-{VERSION}.tar.gz"), "-C", home)
        run("podman", "build", "--network=none", "-f", "deploy/Dockerfile", "-t", image, f"--build-arg=BASE_IMAGE={parameter('BASE_IMAGE')}",
            *(f"--label=org.opencontainers.image.{name}={value}" for name, value in labels.items()), ".", cwd=f"{home}/larchmq-{VERSION}")
    run("podman", "run", "--rm", "--network=none", image, "quickstart")
    architecture = run("podman", "image", "inspect", "--format={{.Architecture}}", image, stdout=PIPE).strip()
    run("podman", "save", "--quiet", "--format=oci-archive", "--output", image_file(architecture), image)


def check_repositories() -> None:
    image, chart = parameter("IMAGE_REPOSITORY"), parameter("CHART_REPOSITORY")
    if image == f"{chart}/larchmq":
        raise ReleaseError(f"The chart would overwrite the image {image}. Set CHART_REPOSITORY to another path, such as {chart}/charts.")
    if _host(image) != _host(chart):
        raise ReleaseError("IMAGE_REPOSITORY and CHART_REPOSITORY share their credentials. Give them the same host.")


def push() -> None:
    with tempfile.TemporaryDirectory() as private:
        credentials = f"{private}/auth.json"
        run("podman", "login", "--authfile", credentials, "--username", parameter("REGISTRY_USERNAME"), "--password-stdin",
            _host(parameter("IMAGE_REPOSITORY")), input=parameter("REGISTRY_PASSWORD"))
        _push_images(credentials)
        helm_credentials = f"--registry-config={private}/helm.json"
        run("helm", "registry", "login", helm_credentials, "--username", parameter("REGISTRY_USERNAME"), "--password-stdin",
            _host(parameter("CHART_REPOSITORY")), input=parameter("REGISTRY_PASSWORD"))
        run("helm", "push", helm_credentials, CHART, f"oci://{parameter('CHART_REPOSITORY')}")


def _push_images(credentials: str) -> None:
    index = f"localhost/larchmq-index:{uuid.uuid4().hex}"
    run("podman", "manifest", "create", index)
    try:
        for architecture in ARCHITECTURES:
            run("podman", "manifest", "add", index, f"oci-archive:{image_file(architecture)}")
        run("podman", "manifest", "push", "--all", "--authfile", credentials, index, f"docker://{parameter('IMAGE_REPOSITORY')}:{VERSION}")
    finally:
        run("podman", "manifest", "rm", index)


def _host(repository: str) -> str:
    return repository.split("/")[0]
