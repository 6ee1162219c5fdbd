/**
 * The order in which TLC prints the variables of a state. TLC takes them from a Java hash table of
 * all names in the module, so the order depends on the variables' names and on the size of that
 * table.
 */
import type { Source } from '../common/errors.ts';
import { NATIVE_MODULES, STANDARD_SOURCES } from '../modules/index.ts';
import type { Module, Unit } from '../syntax/ast.ts';
import { parseModule } from '../syntax/parser.ts';

interface Entry {
  readonly name: string;
  /** A LOCAL name is not exported. */
  readonly isLocal: boolean;
  /** Constants and variables are not exported through an instance. */
  readonly isDeclared: boolean;
}

/** The number of built-in operators, which are in the table from the start. */
const BUILT_IN = 72;

/**
 * Sorts the names of the variables.
 * @param find returns the source of a module that is not a standard module
 */
export function inTlcOrder(
  variables: readonly string[],
  spec: Source,
  find: Find,
): readonly string[] {
  const names = new Names(find);
  const all = [
    ...Array.from({ length: BUILT_IN }, (_, n) => `$${n}`),
    ...names.of(parseModule(spec)).map(({ name }) => name),
  ];
  const wanted = new Set(variables);
  const sorted = tableOrder(all).filter((name) => wanted.has(name));
  return sorted.length === wanted.size ? sorted : variables;
}

type Find = (name: string, from: string) => Source | undefined;

/** Lists the names that a module declares, defines or imports, in insertion order. */
class Names {
  private readonly find: Find;
  private readonly known: Map<string, readonly Entry[]> = new Map();

  constructor(find: Find) {
    this.find = find;
  }

  of(module: Module): readonly Entry[] {
    const from = module.source.path;
    const own = module.units.flatMap((unit) => this.ofUnit(unit, from));
    return unique([
      ...module.extends.flatMap(({ name }) =>
        this.named(name, from).filter(({ isLocal }) => !isLocal),
      ),
      ...own,
    ]);
  }

  private ofUnit(unit: Unit, from: string): readonly Entry[] {
    switch (unit.k) {
      case 'constants':
      case 'variables':
        return unit.decls.map(({ name }) => ({ name, isLocal: false, isDeclared: true }));
      case 'recursive':
        return unit.decls.map(({ name }) => defined(name, false));
      case 'opDef':
      case 'fcnDef':
        return [defined(unit.name, unit.local)];
      case 'moduleDef':
        return [
          ...this.instance(unit.instance.module, from, `${unit.name}!`, unit.local),
          defined(unit.name, unit.local),
        ];
      case 'instance':
        return this.instance(unit.instance.module, from, '', unit.local);
      case 'assume':
      case 'theorem':
        return unit.name === undefined ? [] : [defined(unit.name, false)];
      case 'module':
        return [defined(unit.module.name, false)];
    }
  }

  private instance(
    module: string,
    from: string,
    prefix: string,
    isLocal: boolean,
  ): readonly Entry[] {
    return this.named(module, from)
      .filter((entry) => !entry.isLocal && !entry.isDeclared)
      .map(({ name }) => defined(prefix + name, isLocal));
  }

  private named(name: string, from: string): readonly Entry[] {
    const source = this.find(name, from);
    const key = source?.path ?? name;
    const known = this.known.get(key);
    if (known !== undefined) return known;
    this.known.set(key, []);
    const text = source?.text ?? STANDARD_SOURCES.get(name);
    const native = NATIVE_MODULES.get(name);
    let found: readonly Entry[] = [];
    if (source === undefined && native !== undefined)
      found = unique([
        ...native.extends.flatMap((one) => this.named(one, from)),
        ...native.operators.map((one) => defined(one.name, false)),
      ]);
    else if (text !== undefined) found = this.of(parseModule(source ?? { path: name, text }));
    this.known.set(key, found);
    return found;
  }
}

function defined(name: string, isLocal: boolean): Entry {
  return { name, isLocal, isDeclared: false };
}

function unique(entries: readonly Entry[]): readonly Entry[] {
  return [...new Map(entries.map((entry) => [entry.name, entry])).values()];
}

/**
 * Inserts the keys into a model of `java.util.Hashtable`, and returns them in reverse iteration
 * order.
 */
function tableOrder(keys: readonly string[]): readonly string[] {
  let buckets: string[][] = Array.from({ length: 11 }, () => []);
  let count = 0;
  const put = (key: string): void => void buckets[hashOf(key) % buckets.length]?.unshift(key);
  for (const key of new Set(keys)) {
    if (count >= Math.floor(buckets.length * 0.75)) {
      const old = buckets;
      buckets = Array.from({ length: old.length * 2 + 1 }, () => []);
      old.reverse().flat().forEach(put);
    }
    put(key);
    count += 1;
  }
  return buckets.reverse().flat().reverse();
}

/** Java's `hashCode` of a string, without its sign. */
function hashOf(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(hash, 31) + text.charCodeAt(i)) | 0;
  return hash & 0x7fffffff;
}
