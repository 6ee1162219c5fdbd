/** Names the packages in which two versions of a lockfile differ. */
import { attempt } from '../../support/index.ts';

/**
 * Each statement of a lockfile, with the package that it describes. A statement without a package
 * may concern all of them.
 */
type Statements = ReadonlyMap<string, string | undefined>;

const READERS: Readonly<Record<string, (text: string) => Statements>> = {
  'package-lock.json': npmStatements,
  'npm-shrinkwrap.json': npmStatements,
  'yarn.lock': (text) => indentedStatements(text, yarnPackage),
  'pnpm-lock.yaml': (text) => indentedStatements(text, pnpmPackage),
};

/** @returns undefined if the format is unknown, or if a difference belongs to no single package */
export function updatedPackages(
  fileName: string,
  before: string,
  after: string,
): readonly string[] | undefined {
  const [old, now] = [before, after].map((text) => attempt(() => READERS[fileName]?.(text)));
  if (old === undefined || now === undefined) return undefined;
  const names = [...old, ...now]
    .filter(([statement]) => old.has(statement) !== now.has(statement))
    .map(([, name]) => name);
  return names.every((name) => name !== undefined) ? [...new Set(names)] : undefined;
}

/** The innermost installed package that contains a path. */
export function packageAt(path: string): string | undefined {
  return /^(?:.*\/)?node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path.replaceAll('\\', '/'))?.[1];
}

/** @throws for version 1 of the format, which has no `packages` */
function npmStatements(text: string): Statements {
  // The entries outside node_modules only repeat the manifests of the project and of its linked
  // folders.
  const installed = Object.entries(JSON.parse(text).packages).filter(
    ([path]) => packageAt(path) !== undefined,
  );
  return new Map(
    installed.map(([path, entry]) => [JSON.stringify([path, entry]), packageAt(path)]),
  );
}

/** Here a statement is a line, together with the less indented lines that it belongs to. */
function indentedStatements(
  text: string,
  packageOf: (lines: readonly string[]) => string | undefined,
): Statements {
  const statements = new Map<string, string | undefined>();
  let open: readonly string[] = [];
  for (const line of text.split(/\r?\n/).filter((one) => !/^\s*(#|$)/.test(one))) {
    open = [...open.filter((outer) => outer.search(/\S/) < line.search(/\S/)), line];
    statements.set(open.join('\n'), packageOf(open));
  }
  return statements;
}

/** The name in a key such as `'@scope/name@1.0.0':`. */
function versionedName(key: string): string | undefined {
  return /^\s*["']?\/?((?:@[\w.-]+\/)?[\w.-]+)@/.exec(key)?.[1];
}

/** With aliases, one entry can list several names. */
function yarnPackage([keys = '']: readonly string[]): string | undefined {
  const [name, ...others] = new Set(keys.split(',').map(versionedName));
  return others.length === 0 ? name : undefined;
}

function pnpmPackage([section = '', key = '', , dependency = '']: readonly string[]):
  | string
  | undefined {
  if (section === 'importers:') return /^\s*'?([@\w./-]+)'?:/.exec(dependency)?.[1];
  return ['packages:', 'snapshots:'].includes(section) ? versionedName(key) : undefined;
}
