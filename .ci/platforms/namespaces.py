"""Runs a script in namespaces and cgroups of its own, so that containers and init systems leave the machine unchanged."""
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable

WORK = "LARCHMQ_NAMESPACE_WORK"


def shell(script: str) -> None:
    subprocess.run(["bash", "-euo", "pipefail", "-c", script], check=True)


def enter(prepare: Callable[[], object] = lambda: None) -> Path:
    """Calls prepare, which may download, and then runs the calling script again as root inside the namespaces.

    Returns only in that second run, with a temporary working directory. There the network is only loopback, /run is empty, and
    changes to /etc, /opt and /var are private. All processes, mounts, cgroups and files are removed when the script ends.
    """
    script = [sys.executable, "-B", "-u", os.path.abspath(sys.argv[0]), *sys.argv[1:]]
    if WORK in os.environ:
        os.chdir(os.environ[WORK])
        _mount_private_directories()
        return Path.cwd()
    if os.geteuid() != 0:
        os.execvp("sudo", ["sudo", "--preserve-env", "env", "PATH=" + os.environ["PATH"], *script])
    prepare()
    sys.exit(_run_isolated(script))


def _run_isolated(script: list[str]) -> int:
    work = Path(tempfile.mkdtemp(prefix="larchmq-platform-"))
    work.chmod(0o755)
    cgroups = [parent / work.name for parent in _current_cgroups()]

    def join_cgroups() -> None:
        for cgroup in cgroups:
            (cgroup / "cgroup.procs").write_text("0")

    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        for cgroup in cgroups:
            cgroup.mkdir()
            if (cgroup / "cpuset.cpu_exclusive").exists():  # a version 1 cpuset starts without CPUs
                for name in "cpuset.cpus", "cpuset.mems":
                    (cgroup / name).write_text((cgroup.parent / name).read_text())
        # The shell stays as process 1, and reaps orphans.
        return subprocess.call(["unshare", "--cgroup", "--net", "--mount", "--uts", "--ipc", "--pid", "--kill-child", "--mount-proc",
                                "bash", "-c", '"$@"; exit', "init", *script],
                               preexec_fn=join_cgroups, env=os.environ | {WORK: str(work)})
    finally:
        for cgroup in cgroups:
            _remove_cgroup(cgroup)
        shutil.rmtree(work)


def _cgroup_mounts() -> list[list[str]]:
    """Returns the mount point, type and options of each hierarchy."""
    mounts = [line.split()[1:4] for line in Path("/proc/self/mounts").read_text().splitlines()]
    return [mount for mount in mounts if mount[1] in ("cgroup", "cgroup2")]


def _current_cgroups() -> list[Path]:
    memberships = [line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines()]
    return [Path(point + path) for point, kind, options in _cgroup_mounts() for controllers, path in memberships
            if (controllers.split(",")[0] in options.split(",") if controllers else kind == "cgroup2")]


def _remove_cgroup(cgroup: Path) -> None:
    deadline = time.monotonic() + 60
    while cgroup.exists():
        try:
            for directory, _, _ in os.walk(cgroup, topdown=False):
                os.rmdir(directory)
        except OSError:  # killed processes are still exiting
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)


def _mount_private_directories() -> None:
    hierarchies = _cgroup_mounts()
    # New mounts show this namespace's network devices, and have its cgroups as their roots.
    shell("umount --lazy /sys; mount -t sysfs sysfs /sys; mount -t tmpfs -o mode=755 tmpfs /sys/fs/cgroup")
    for point, kind, options in hierarchies:
        shell(f"mkdir -p {point}; mount -t {kind} -o {options} {kind} {point}")
    for directory in "etc", "opt", "var":
        overlay(Path("/", directory), Path("/", directory))
    shell("""
        mount -t tmpfs -o mode=755 tmpfs /run
        mount -t tmpfs tmpfs /dev/shm
        hostname localhost
        ip link set lo up""")
    for name in list(os.environ):
        if name.lower().endswith("_proxy"):
            del os.environ[name]


def overlay(lower: Path, target: Path) -> None:
    """Mounts a writable view of a directory, which itself stays unchanged."""
    changes = tempfile.mkdtemp(prefix="overlay-", dir=os.environ[WORK])
    shell(f"""
        mkdir -p '{target}' '{changes}/upper' '{changes}/work'
        mount -t overlay overlay -o 'lowerdir={lower},upperdir={changes}/upper,workdir={changes}/work' '{target}'""")
