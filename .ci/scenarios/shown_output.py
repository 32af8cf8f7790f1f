"""Compares the output that a page of the manual shows with what a command has printed."""
import re

# Message IDs, times, ages, clients' ports and log offsets differ between runs.
VARYING = re.compile(r"ID:[0-9a-f]+|\d{4}-\d\d-\d\dT[\d:.]+Z|\b\d+ m?s\b|(?<=/127\.0\.0\.1:)\d+|(?<=up to )\d[\d,]*")


def normalized(text: str) -> str:
    return "".join(" ".join(VARYING.sub("#", line).split()) + "\n" for line in text.splitlines() if line.strip())


def assert_shown(shown: str, printed: str) -> None:
    """Spacing does not count. An ellipsis stands for any text within a line, or for any lines if it has a line to itself."""
    pattern = "".join(r"(?:.*\n)*" if line == "…" else ".*".join(map(re.escape, line.split("…"))) + r"\n"
                      for line in normalized(shown).splitlines())
    assert re.fullmatch(pattern, normalized(printed)), f"the page shows:\n{shown}\nbut the output is:\n{printed}"
