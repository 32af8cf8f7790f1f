"""Exports the commit with the owner's parameters filled in, so that the archive, its manual and Maven Central agree on them."""
import re
from pathlib import Path
from xml.etree import ElementTree
from xml.sax.saxutils import escape

from context import ROOT, TAG, VERSION, ReleaseError, parameter, run


def export(tree: Path) -> None:
    archive = tree.with_suffix(".tar")
    tree.mkdir()
    run("git", "-C", ROOT, "-c", "tar.umask=022", "archive", "--output", archive, "HEAD")
    run("tar", "-xf", archive, "-C", tree)
    _set_namespace(tree, parameter("MAVEN_NAMESPACE"))
    _add_pom_metadata(tree)
    replace_once(tree / "server/src/main/deb/control", r"^Maintainer: .*",
                 f"Maintainer: {parameter('MAINTAINER_NAME')} <{parameter('MAINTAINER_EMAIL')}>\nHomepage: {parameter('PROJECT_URL')}")


def release_notes() -> str:
    """This version's section of the changelog. Relative links would not resolve on a release page, so they point to the tag."""
    changelog = (ROOT / "CHANGELOG.md").read_text("utf-8")
    section = re.search(rf"^## {re.escape(VERSION)}\n(.*?)(?=^## |\Z)", changelog, re.M | re.S)
    if not section or not section[1].strip():
        raise ReleaseError(f"CHANGELOG.md has no entries under '## {VERSION}'. Add them.")
    notes = section[1].strip().replace("](#", "](CHANGELOG.md#")
    return re.sub(r"]\((?!\w+:)", lambda _: f"]({parameter('SOURCE_URL')}/blob/{TAG}/", notes) + "\n"


def replace_once(file: Path, pattern: str, replacement: str) -> None:
    text, count = re.subn(pattern, lambda _: replacement, file.read_text("utf-8"), count=1, flags=re.M)
    if count == 0:
        raise ReleaseError(f"Nothing in {file} matches '{pattern}'. Adapt .ci/release to that file.")
    file.write_text(text, "utf-8")


def _set_namespace(tree: Path, namespace: str) -> None:
    """Changes the group ID in Maven coordinates and repository paths. Java packages keep their names."""
    for file in tree.rglob("*"):
        if file.suffix in (".xml", ".md", ".java"):
            content = re.sub(rb"org\.larchmq(?=</groupId>|:larchmq-)", namespace.encode(), file.read_bytes())
            file.write_bytes(re.sub(rb"(repository}?/)org/larchmq", rb"\g<1>" + namespace.replace(".", "/").encode(), content))


def _add_pom_metadata(tree: Path) -> None:
    """Writes to every module, because Maven would append the artifact ID to inherited URLs, and the BOM has no parent."""
    name, email, home, source = (escape(parameter(key)) for key in ("MAINTAINER_NAME", "MAINTAINER_EMAIL", "PROJECT_URL", "SOURCE_URL"))
    metadata = f"""
  <url>{home}</url>
  <developers>
    <developer><name>{name}</name><email>{email}</email></developer>
  </developers>
  <scm>
    <url>{source}</url>
    <connection>scm:git:{source}.git</connection>
    <developerConnection>scm:git:{source}.git</developerConnection>
    <tag>{TAG}</tag>
  </scm>"""
    parent = (tree / "pom.xml").read_text("utf-8")
    licenses = re.search(r"\s*<licenses>.*</licenses>", parent, re.S)[0]
    modules = [module.text for module in ElementTree.fromstring(parent).findall("{*}modules/{*}module")]
    for pom in (tree / module / "pom.xml" for module in [".", *modules]):
        inherits_licenses = "<licenses>" not in pom.read_text("utf-8")
        replace_once(pom, "</description>", "</description>" + metadata + (licenses if inherits_licenses else ""))
