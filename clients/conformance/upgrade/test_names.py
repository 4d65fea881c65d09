"""Today's libraries have every public name of the release. Types are compared only where an example uses them."""

import json
import os
import re
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest


def python_names(root: Path) -> Iterator[str]:
    python = root / ("target/clients/python/venv" if root.name == "released" else "target/polyglot/venv") / "bin/python"
    command = [python, Path(__file__).with_name("python_names.py")]
    variables = os.environ | {"PYTHONPATH": str(root / "clients/python/src")}
    yield from subprocess.check_output(command, env=variables, text=True).splitlines()


def typescript_exports(module: Path) -> Iterator[str]:
    """Reads the declarations that `tsc` has written for a module; it indents members by four spaces."""
    text = module.with_suffix(".d.ts").read_text()
    for names, source in re.findall(r'^export (?:type )?\{(.*)\} from "(.*)";', text, re.MULTILINE):
        exported = re.findall(r"(\w+)\s*(?:,|$)", names)
        yield from exported
        yield from (name for name in typescript_exports(module.parent / source) if name.split(".")[0] in exported)
    declaration = r"^export (?:declare )?(?:abstract )?(?:class|const|function|interface|type) (\w+).*((?:\n[ }].*)*)"
    for name, body in re.findall(declaration, text, re.MULTILINE):
        yield name
        members = re.findall(r"^    (?:static |readonly |get )*(\w+)[?:(<]", body, re.MULTILINE)
        yield from (f"{name}.{member}" for member in members)


def typescript_names(root: Path) -> Iterator[str]:
    package = root / "clients/typescript"
    for entry, file in json.loads((package / "package.json").read_text())["exports"].items():
        if file.endswith(".js"):
            yield from (f"malote{entry[1:]}: {name}" for name in typescript_exports(package / file))


def go_names(root: Path) -> Iterator[str]:
    def go(*arguments: str) -> str:
        return subprocess.check_output(["go", *arguments], cwd=root / "clients/go", text=True)

    for package in go("list", "-f", '{{if ne .Name "main"}}{{.ImportPath}}{{end}}', "./...").split():
        if "/internal/" in package:
            continue
        declaration = r"^(?:func (?:\(\w* ?\*?(\w+).*?\) )?|type |var |const )(\w*)(?:.*[{(]((?:\n(?:\t.*)?)*))?"
        for receiver, name, body in re.findall(declaration, go("doc", "-all", package), re.MULTILINE):
            members = ", ".join(re.findall(r"^\t([A-Z]\w*(?:, \w+)*)", body, re.MULTILINE)).split(", ")
            yield from (".".join(filter(None, [package, receiver, name, member])) for member in ["", *members])


@pytest.mark.parametrize(
    ("names", "example"),
    [
        (python_names, "malote.Service.publish(tx)"),
        (typescript_names, "malote: Service.publish"),
        (go_names, "malote.invalid/malote.Service.Publish"),
    ],
    ids=["python", "typescript", "go"],
)
def test_no_public_name_is_missing(release: Path, names: Callable[[Path], Iterator[str]], example: str) -> None:
    released = set(names(release / "released"))
    # a change of the tool's output must not leave nothing to compare
    assert example in released
    assert sorted(released - set(names(release / "upgraded"))) == []
