"""Today's libraries have every public name of the release. Except in Java, only the examples check types."""

import json
import os
import re
import subprocess
import zipfile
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


def java_names(root: Path) -> Iterator[str]:
    """A member includes its types, because they tell overloads apart, and a compiled caller depends on them."""
    folder = root / ("target/clients/java/jpa" if root.name == "released" else "target/java/starter/target")
    [jar] = folder.glob("malote-spring-boot-starter-*.jar")
    with zipfile.ZipFile(jar) as archive:
        stable = re.findall(r"^(malote/(?:test/)?[\w$]+)\.class$", "\n".join(archive.namelist()), re.MULTILINE)
    text = subprocess.check_output(["javap", "-protected", "-classpath", str(jar), *stable], text=True)
    declaration = r"^public [a-z ]*?(?:class|interface) ([\w.$]+)(.*) \{((?:\n  .*)*)"
    for name, header, body in re.findall(declaration, text, re.MULTILINE):
        yield name
        # one at a time, so that a class may gain an interface
        yield from (f"{name} is a {parent}" for parent in re.findall(r"(?:\w+\.)+[\w$]+", header))
        members = re.findall(r"^  (?:public|protected) (?:abstract |default |final )*(.*);", body, re.MULTILINE)
        yield from (f"{name}: {member}" for member in members if "malote.internal." not in member)


@pytest.mark.parametrize(
    ("names", "example"),
    [
        pytest.param(python_names, "malote.Service.publish(tx)", id="python"),
        pytest.param(typescript_names, "malote: Service.publish", id="typescript"),
        pytest.param(go_names, "malote.invalid/malote.Service.Publish", id="go"),
        pytest.param(java_names, "malote.Malote: void publish(java.lang.Object)", id="java", marks=pytest.mark.rest),
    ],
)
def test_no_public_name_is_missing(release: Path, names: Callable[[Path], Iterator[str]], example: str) -> None:
    if names is java_names and not (release / "released/clients/java").exists():
        pytest.skip("the starter came with 0.6.0")
    released = set(names(release / "released"))
    # a change of the tool's output must not leave nothing to compare
    assert example in released
    assert sorted(released - set(names(release / "upgraded"))) == []
