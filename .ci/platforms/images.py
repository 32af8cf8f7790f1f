"""Builds the container image with podman, from a local base image.

    work = namespaces.enter(images.prepare)
    images.configure_podman(work)
    images.build(distribution, "larchmq:test")
"""
import os
import re
import resource
from pathlib import Path

import trees
from namespaces import shell


def prepare() -> None:
    trees.install("podman", "buildah", "runc", "iproute2")
    trees.java_base()


def configure_podman(work: Path) -> None:
    """Makes every later podman command keep its state in the working directory."""
    open_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    (work / "containers.conf").write_text(f"""
        [containers]
        default_ulimits = ["nofile={open_files}:{open_files}", "nproc=4096:4096"]
        default_sysctls = []
        log_driver = "k8s-file"
        [engine]
        runtime = "runc"
        cgroup_manager = "cgroupfs"
        events_logger = "file"
        pull_policy = "never"
        image_copy_tmp_dir = "{work}"
        """)
    (work / "storage.conf").write_text(f"""
        [storage]
        driver = "overlay"
        graphroot = "{work}/containers"
        runroot = "/run/containers/storage"
        """)
    os.environ.update(CONTAINERS_CONF=f"{work}/containers.conf", CONTAINERS_STORAGE_CONF=f"{work}/storage.conf")


def import_base(distribution: Path) -> None:
    """Provides the local base image under the name that a distribution's Dockerfile asks for."""
    name = re.search(r"^(?:ARG BASE_IMAGE=|FROM )(\S+)", (distribution / "deploy/Dockerfile").read_text(), re.M)[1]
    shell(f"""
        podman image exists java-base ||
            podman import --quiet --change 'ENV JAVA_HOME={trees.JAVA_HOME}' \
                --change 'ENV PATH={trees.JAVA_HOME}/bin:/usr/sbin:/usr/bin:/sbin:/bin' '{trees.java_base()}' java-base
        podman tag java-base {name}""")


def build(distribution: Path, tag: str) -> None:
    import_base(distribution)
    shell(f"cd '{distribution}'; podman build --pull=never --network none -f deploy/Dockerfile -t {tag} .")
