import json
import subprocess
import sys
from graphlib import TopologicalSorter
from pathlib import Path


def test_no_modules_import_each_other_at_run_time() -> None:
    # ruff also finds the imports inside functions
    command = [sys.executable, "-m", "ruff", "analyze", "graph", "--quiet", "--no-type-checking-imports", "src"]
    found = json.loads(subprocess.check_output(command, cwd=Path(__file__).parents[1]))
    graph = {Path(module): set(map(Path, imports)) for module, imports in found.items()}
    assert graph[Path("src/malote/__init__.py")]
    for module, imports in graph.items():
        # an import from another package first runs that package's __init__.py
        imports |= {each.with_name("__init__.py") for each in imports if each.parent not in module.parents}
    # raises CycleError, which lists the modules
    TopologicalSorter(graph).prepare()
