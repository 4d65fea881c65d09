// Selects among the functions that the versions of a saga have for one type.

import type { Declaration, Subscription } from "../declaration.js";
import { UsageError } from "../errors.js";

type Step = NonNullable<Subscription["step"]>;

interface Candidate<Route> extends Step {
  route: Route;
  isOwn: boolean;
}

const kindOf = ({ route, isTransactional }: Candidate<Subscription>) =>
  route.replies ? (isTransactional ? "a step" : "an effect") : "the function at the end";

/** A bound function does not show its source. */
const isSameFunction = (one: unknown, other: unknown) =>
  one === other || (String(one) === String(other) && !String(one).includes("[native code]"));

export class Versions<Route extends Subscription> {
  /** By type, from the highest version. */
  #candidates = new Map<string, Candidate<Route>[]>();
  /** By type, the function for every version that does not have its own. It may have a later name of the step. */
  #running = new Map<string, Candidate<Route>>();
  readonly #own: { saga: string; version: number }[] = [];
  readonly #warned = new Set<string>();
  #isCompared = true;

  /** Returns the routes of the types for which another function now runs. */
  add({ name: saga, version }: { name: string; version: number }, routes: Route[], isOwn: boolean): Route[] {
    // A copy, so that a refused version changes nothing.
    const candidates = new Map(this.#candidates);
    for (const route of routes) {
      const known = candidates.get(route.type.type) ?? [];
      if (known.some((other) => other.saga !== saga)) throw new UsageError(`${route.type.type} already has a handler`);
      const list = [...known, { ...route.step!, route, isOwn }].sort((a, b) => b.version - a.version);
      candidates.set(route.type.type, list);
    }
    const running = new Map<string, Candidate<Route>>();
    const changed: Route[] = [];
    for (const [type, list] of candidates) {
      const highest = list[0]!;
      const latest = follow(highest, candidates);
      check(type, latest === highest ? list : [latest, ...list]);
      running.set(type, latest);
      if (latest === this.#running.get(type)) continue;
      changed.push(latest === highest ? highest.route : (latest.under!(highest.name) as Route));
    }
    this.#candidates = candidates;
    this.#running = running;
    if (isOwn) this.#own.push({ saga, version });
    this.#isCompared = false;
    return changed;
  }

  /** The route of a version that keeps its own functions. */
  own(type: string, version: string | undefined): Route | undefined {
    return this.#candidates.get(type)?.find((one) => one.isOwn && one.version === Number(version))?.route;
  }

  ownRoutes(): Route[] {
    return [...this.#candidates.values()].flat().flatMap(({ isOwn, route }) => (isOwn ? [route] : []));
  }

  /** Returns the names that steps of the version `from` have in `to`. */
  renamed(steps: string[], from: number, to: { name: string; version: number }): string[] {
    const renames = [...this.#candidates.values()]
      .flat()
      .filter(
        ({ saga, version, renamedTo }) => renamedTo && saga === to.name && from < version && version <= to.version,
      )
      .sort((a, b) => a.version - b.version);
    return steps.map((step) => renames.reduce((name, one) => (one.name === name ? one.renamedTo! : name), step));
  }

  /** Runs at the service's first use, when all versions are known. */
  warnOfUnusedFunctions(): void {
    if (this.#isCompared) return;
    this.#isCompared = true;
    const unused = new Map<string, string[]>();
    for (const [type, list] of this.#candidates) {
      const running = this.#running.get(type)!;
      for (const { saga, version, name, run, isOwn, isEmpty, renamedTo } of list) {
        if (isOwn || isEmpty || renamedTo || !run || isSameFunction(run, running.run)) continue;
        const owner = `${saga} version ${version}`;
        unused.set(owner, [...(unused.get(owner) ?? []), `"${name}"`]);
      }
    }
    for (const [owner, names] of unused) {
      if (this.#warned.has(owner)) continue;
      this.#warned.add(owner);
      const problem =
        `${owner} has other functions for ${names.sort().join(", ")}, but those of a higher version run; ` +
        "to run its own, pass { ownFunctions: true } to service.saga()";
      process.emitWarning(problem, "MaloteWarning");
    }
  }

  options(): Declaration["saga_options"] {
    const highest = [...this.#candidates].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, [first]]) => first!);
    const renamed = highest.filter(({ renamedTo, isUndo }) => renamedTo && !isUndo);
    const sagas = [...new Set([...this.#own, ...renamed].map(({ saga }) => saga))].sort();
    const optionsOf = (saga: string) => {
      const versions = this.#own.filter((one) => one.saga === saga).map(({ version }) => version);
      const names = renamed.filter((one) => one.saga === saga).map((one) => [one.name, this.#currentName(one)]);
      return {
        own_functions: versions.length > 0 ? versions.sort((a, b) => a - b) : undefined,
        renamed: names.length > 0 ? (Object.fromEntries(names) as Record<string, string>) : undefined,
      };
    };
    return sagas.length > 0 ? Object.fromEntries(sagas.map((saga) => [saga, optionsOf(saga)])) : undefined;
  }

  #currentName({ route }: Candidate<Route>): string {
    const running = this.#running.get(route.type.type)!;
    return running.renamedTo ?? running.name;
  }
}

/** A fix must reach the oldest instances too, so an earlier name follows its step through all later versions. */
function follow<Route>(one: Candidate<Route>, candidates: Map<string, Candidate<Route>[]>): Candidate<Route> {
  // A saga from an older copy of the package has neither `ownType` nor `under`.
  const later = candidates.get(one.ownType)?.filter((other) => other.version > one.version && other.under);
  const next = later?.at(-1);
  return next ? follow(next, candidates) : one;
}

function check(type: string, list: Candidate<Subscription>[]): void {
  for (const [index, newer] of list.entries()) {
    for (const older of list.slice(index + 1)) {
      // The declaration has one entry for a type, which must be true of each function that runs.
      const mustAgree = older.isOwn || newer.isOwn || !older.route.replies || !newer.route.replies;
      if (mustAgree && kindOf(older) !== kindOf(newer)) {
        throw new UsageError(
          `${type} is ${kindOf(older)} in version ${older.version}, and ${kindOf(newer)} in version ${newer.version}; ` +
            "give the step a new name",
        );
      }
      if (index === 0 && newer.isEmpty && !older.isEmpty && !older.isOwn) {
        throw new UsageError(
          `version ${older.version} needs ${type}; give that step "undo" or "nothingToUndo" in version ${newer.version}, ` +
            `or register version ${older.version} with { ownFunctions: true }`,
        );
      }
    }
  }
}
