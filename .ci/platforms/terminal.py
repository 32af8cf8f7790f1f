"""Runs shell commands, such as those of a page of the manual, and prints a transcript."""
import re
import subprocess
import time
from pathlib import Path

TIMEOUT_SECONDS = 900


class Terminal:
    def __init__(self, *prefix: str):
        """The prefix is a command that runs its arguments somewhere else, such as nsenter."""
        self.prefix = prefix

    def attempt(self, command: str) -> subprocess.CompletedProcess:
        return subprocess.run([*self.prefix, "bash", "-ec", command], text=True, errors="replace", timeout=TIMEOUT_SECONDS,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def run(self, command: str, prints: str = "", succeeds: bool = True) -> str:
        print("$", command, flush=True)
        result = self.attempt(command)
        print(result.stdout, end="", flush=True)
        assert (result.returncode == 0) == succeeds, f"{command} exited with {result.returncode}"
        assert prints in result.stdout, f"{command} did not print '{prints}'"
        return result.stdout.strip()

    def until(self, command: str) -> None:
        print("$ until", command, flush=True)
        deadline = time.monotonic() + 300
        while (result := self.attempt(command)).returncode != 0:
            assert time.monotonic() < deadline, f"{command} still fails: {result.stdout}"
            time.sleep(1)


def commands(page: Path, heading: str) -> list[str]:
    """The commands of a section: its indented lines, and the code after a colon in its numbered steps."""
    section = re.search(rf"^#+ {re.escape(heading)}\n(.*?)(?=^#|\Z)", page.read_text(), re.M | re.S)[1]
    return [block or step for block, step in re.findall(r"^    ((?:.*\\\n)*.+)|^\d\. .*: `(.+)`\.$", section, re.M)]
