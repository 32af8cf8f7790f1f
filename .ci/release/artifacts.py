"""Builds the downloads, the Maven artifacts and the release notes from the commit. It needs no secret."""
import os
import shutil
import tempfile
from pathlib import Path
from subprocess import PIPE

import central
import sources
from context import CHART, DOWNLOADS, MAVEN, NOTES, OUTPUT, ROOT, VERSION, ReleaseError, parameter, require, run


def build() -> None:
    require("MAVEN_NAMESPACE", "PROJECT_URL", "SOURCE_URL", "MAINTAINER_NAME", "MAINTAINER_EMAIL", "IMAGE_REPOSITORY")
    if run("git", "-C", ROOT, "status", "--porcelain", "--untracked-files=no", stdout=PIPE):
        raise ReleaseError("The checkout has uncommitted changes, which the release would lack. Commit or stash them.")
    if OUTPUT.exists() and any(OUTPUT.iterdir()):
        raise ReleaseError(f"{OUTPUT} has files of an earlier build. Delete it, or set RELEASE_DIRECTORY.")
    notes = sources.release_notes()
    # File modes, zip timestamps and Javadoc's language would otherwise depend on the machine.
    os.umask(0o022)
    os.environ.update(TZ="UTC", LC_ALL="C.UTF-8")
    with tempfile.TemporaryDirectory(prefix="larchmq-release-") as work:
        tree, deployed = Path(work, "source"), Path(work, "deployed")
        sources.export(tree)
        chart = _package_chart(tree, Path(work))
        run("mvn", "-B", "--no-transfer-progress", "-Prelease", "-DskipTests", "-Dmaven.install.skip", "deploy",
            f"-DaltDeploymentRepository=releases::{deployed.as_uri()}", cwd=tree)
        DOWNLOADS.mkdir(parents=True)
        for kind in "tar.gz", "zip", "deb", "cdx.json":
            shutil.copy(tree / f"server/target/larchmq-{VERSION}.{kind}", DOWNLOADS)
        shutil.copy(tree / f"javax/jms-provider/target/larchmq-javax-{VERSION}.cdx.json", DOWNLOADS)
        shutil.copy(chart, CHART)
        _collect_maven_artifacts(tree / "server/target/larchmq/repository", deployed)
    central.check_requirements(MAVEN)
    NOTES.write_text(notes, "utf-8")


def _package_chart(tree: Path, work: Path) -> Path:
    """Packages a copy that uses the published image. The archive's chart keeps the name of a locally built one."""
    chart = shutil.copytree(tree / "deploy/helm/larchmq", work / "larchmq")
    sources.replace_once(chart / "values.yaml", r"^image: \S+", f"image: {parameter('IMAGE_REPOSITORY')}:{VERSION}")
    run("helm", "package", chart, "--version", VERSION, "--app-version", VERSION, "--destination", work)
    return work / f"larchmq-{VERSION}.tgz"


def _collect_maven_artifacts(repository_of_archive: Path, deployed: Path) -> None:
    """Central gets the files of the archive's repository and their Javadoc, but no samples, test jars or distributions."""
    shutil.copytree(repository_of_archive, MAVEN, ignore=shutil.ignore_patterns("*.sha1"))
    for pom in list(MAVEN.rglob("*.pom")):
        for javadoc in (deployed / pom.parent.relative_to(MAVEN)).glob("*-javadoc.jar"):
            shutil.copy(javadoc, pom.parent)
