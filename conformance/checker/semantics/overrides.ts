/**
 * Reads the CONSTANT lines of a configuration, and tells what each constant and definition stands
 * for.
 */

import { formatLoc, type Loc, TlaError, withHint } from '../common/errors.ts';
import type { CfgValue, Config } from '../syntax/ast.ts';
import type { Heap } from '../values/heap.ts';
import { configNameHint, missingValueHint } from './hints.ts';
import {
  type ConstSym,
  definition,
  type Expr,
  type OpSym,
  type ParamSym,
  type ResolvedModule,
  type TableRow,
} from './ir.ts';
import { originOf } from './origins.ts';
import { argumentCount } from './substitutions.ts';

type Line = Pick<Config['replacements'][number], 'name' | 'module' | 'loc'>;
type Assignment = Config['assignments'][number];

/** A definition, or a constant that has a value. */
export type Override = OpSym | ConstSym;

export class Overrides {
  /**
   * The values of the declared constants, and of those that stand for the other values in the
   * configuration.
   */
  readonly values: Map<ConstSym, number> = new Map();
  readonly modelValues: Set<string> = new Set();
  readonly warnings: string[] = [];
  /** An error for each value that has no effect. */
  readonly ignored: TlaError[] = [];
  /** The lines with `<-`, and the tables. */
  readonly replacements: (Line & { readonly sym: ConstSym | OpSym; readonly by: OpSym })[] = [];
  readonly tableRows: TableRow[] = [];
  private readonly module: ResolvedModule;
  private readonly heap: Heap;
  /** The keys are constants, and the `node` of an origin. */
  private readonly ofNode: Map<ConstSym | string, Override> = new Map();
  private readonly ofBody: Map<string, Override> = new Map();

  /** @throws TlaError `config` if a line names something that does not exist or does not fit */
  constructor(module: ResolvedModule, config: Config, heap: Heap) {
    this.module = module;
    this.heap = heap;
    // As in TLC, `<-` wins over `=`, and a line for one module sees the effect of the other lines.
    for (const line of config.assignments) this.assign(line, config);
    for (const line of config.replacements)
      if (line.module === undefined) this.replace(line, config);
    for (const line of config.replacements)
      if (line.module !== undefined) this.replace(line, config);
    const missing = module.constants.find((c) => !this.values.has(c) && !this.ofNode.has(c));
    if (missing !== undefined)
      throw withHint(
        new TlaError(
          'config',
          `The configuration gives no value to the constant ${missing.name}`,
          configPlace(config),
        ),
        () => missingValueHint(missing, module, config),
      );
  }

  get isEmpty(): boolean {
    return this.ofNode.size + this.ofBody.size === 0;
  }

  of(sym: ConstSym | OpSym): Override | undefined {
    if (sym.k === 'const') return this.ofNode.get(sym);
    const origin = originOf(sym);
    return (
      origin &&
      (this.ofNode.get(origin.node) ??
        origin.bodies.map((body) => this.ofBody.get(body)).find((by) => by !== undefined))
    );
  }

  private assign(line: Assignment, config: Config): void {
    const sym = this.named(line);
    const ignore = (why: string): void => {
      const text = `gives a value to ${line.name}${why}`;
      this.warnings.push(`${formatLoc(line.loc)}: the configuration ${text}; it is ignored`);
      // A line such as `a1 = a1` may only declare a model value.
      const isDeclaration =
        isOwnName(line.name, line.value) && this.module.lookup(line.name) === undefined;
      if (!isDeclaration) this.ignoreValue(line, text);
    };
    const isOfRoot = (line.module ?? this.module.name) === this.module.name;
    // As in TLC, a value for an unknown name is ignored.
    if (sym === undefined) {
      if (!isOfRoot) ignore(` of module ${line.module}, which does not define it`);
      else if (this.module.lookup(line.name) !== undefined || !declaresModelValue(line, config))
        ignore(`, which is no constant or definition of module ${this.module.name}`);
    } else if (line.args !== undefined) {
      const rows = config.assignments.filter(
        (a) => a.args !== undefined && a.name === line.name && a.module === line.module,
      );
      if (rows[0] === line) this.set(line, sym, this.table(line, rows));
    } else if (sym.k === 'const' && sym.arity === 0) this.giveValue(line, sym);
    else if (!isOfRoot && sym.k === 'op' && sym.native !== undefined)
      ignore(` of module ${line.module}, which is built in: only <- can replace it`);
    else this.set(line, sym, this.constant(line, this.valueOf(line.value)));
  }

  private giveValue(line: Assignment, sym: ConstSym): void {
    const value = this.valueOf(line.value);
    if ((this.values.get(sym) ?? value) !== value)
      this.ignoreValue(line, `gives a second value to ${line.name}, so the first one is ignored`);
    this.values.set(sym, value);
  }

  private ignoreValue({ name, loc }: Line, text: string): void {
    const hint = (): string =>
      (this.module.lookup(name) === undefined ? configNameHint(name, this.module) : undefined) ??
      `Delete this setting of ${name}.`;
    this.ignored.push(withHint(new TlaError('config', `The configuration ${text}`, loc), hint));
  }

  private replace(line: Config['replacements'][number], { replacements }: Config): void {
    const { name, loc } = line;
    const refuse = (why: string, unknown?: string): never => {
      throw withHint(
        new TlaError('config', `The configuration ${why}`, loc),
        () => unknown && configNameHint(unknown, this.module),
      );
    };
    const sym = this.named(line);
    const found = this.module.lookup(line.by) ?? builtIn(line, sym);
    if (found === undefined || found.k === 'var')
      return refuse(
        `replaces ${name} by ${line.by}, which module ${this.module.name} does not define`,
        line.by,
      );
    if (sym === undefined && (line.module ?? this.module.name) === this.module.name)
      return refuse(
        `gives a value to ${name}, which is no constant or definition of module ${this.module.name}`,
        name,
      );
    if (sym === undefined)
      return refuse(`replaces ${name} of module ${line.module}, which does not define it`);
    if (replacements.some((other) => other.module === line.module && other.name === line.by))
      return refuse(`replaces ${name} by ${line.by}, which is replaced itself`);
    const by =
      this.ofNode.get(found.k === 'const' ? found : (originOf(found)?.node ?? '')) ?? found;
    if (sym.k === 'const' && this.values.delete(sym)) {
      const text = `replaces ${name}, so the value that it gives to ${name} is ignored`;
      this.warnings.push(`${formatLoc(loc)}: the configuration ${text}`);
      this.ignoreValue(line, text);
    }
    if (by.k === 'op') return this.set(line, sym, by);
    const value =
      this.values.get(by) ?? refuse(`replaces ${name} by ${line.by}, a constant without a value`);
    if (sym.k === 'const' && sym.arity === 0) this.values.set(sym, value);
    else this.set(line, sym, this.constant(line, value));
  }

  /**
   * The constant or definition that a line is about. With `[Mod]`, it is the one that this module
   * sees.
   */
  private named({ name, module: part, loc }: Line): ConstSym | OpSym | undefined {
    const { module } = this;
    if (part !== undefined && !module.has(part))
      throw new TlaError(
        'config',
        `The configuration names module ${part}, which the specification does not use`,
        loc,
      );
    const sym =
      part === undefined || part === module.name
        ? module.lookup(name)
        : module.definitionIn(part, name);
    return sym?.k === 'var' ? undefined : sym;
  }

  private set(line: Line, sym: ConstSym | OpSym, by: Override): void {
    if (by.k === 'op') {
      checkSignature(line, sym, by);
      this.replacements.push({ ...line, sym, by });
    }
    const { node = '', bodies: [body = ''] = [] } = originOf(sym) ?? {};
    if (sym.k === 'const' || line.module === undefined)
      this.ofNode.set(sym.k === 'const' ? sym : node, by);
    else this.ofBody.set(body, by);
  }

  /**
   * The operator that lines such as `Op(1) = v` and `Op(2) = w` define. The first matching line
   * wins.
   */
  private table(first: Assignment, rows: readonly Assignment[]): OpSym {
    const { name, loc } = first;
    const params = parameters(first.args?.length ?? 0, loc);
    const value = (given: number): Expr => ({ k: 'ref', sym: this.constant(first, given), loc });
    const arms = rows.map(({ args = [], value: result, loc: place }) => {
      if (args.length !== params.length)
        throw new TlaError(
          'config',
          `${name} has values for different numbers of arguments`,
          place,
        );
      const row = { name, args: args.map((arg) => this.valueOf(arg)), value: this.valueOf(result) };
      this.tableRows.push(row);

      const isEqual = (arg: number, sym: ParamSym): Expr => ({
        k: 'prim',
        op: '=',
        args: [value(arg), { k: 'ref', sym, loc }],
        loc,
      });
      const guards = params.flatMap((sym, i) =>
        row.args.slice(i, i + 1).map((arg) => isEqual(arg, sym)),
      );
      return {
        guard: { k: 'prim', op: '/\\', args: guards, loc },
        value: value(row.value),
      } as const;
    });

    const none = `The configuration gives the operator ${name} no value for these arguments`;
    return definition(name, params, { k: 'case', arms, other: undefined, none, loc }, loc);
  }

  private constant({ name, loc }: Line, value: number): ConstSym {
    const sym: ConstSym = { k: 'const', name, arity: 0, loc };
    this.values.set(sym, value);
    return sym;
  }

  private valueOf(v: CfgValue): number {
    const { heap } = this;
    switch (v.k) {
      case 'num':
        return heap.int(Number(v.value));
      case 'str':
        return heap.str(v.value);
      case 'bool':
        return v.value ? 2 : 0;
      case 'model':
        this.modelValues.add(v.name);
        return heap.model(v.name);
      case 'set': {
        const base = heap.begin();
        for (const item of v.items) heap.push(this.valueOf(item));
        return heap.setFrom(base);
      }
    }
  }
}

export function configPlace(config: Config): Loc {
  return { source: config.source, line: 1, col: 1, endLine: 1, endCol: 1 };
}

function parameters(length: number, loc: Loc): readonly ParamSym[] {
  return Array.from({ length }, (_, i) => ({ k: 'param', name: `_${i + 1}`, arity: 0, loc }));
}

/** The parameters that follow the name in the text. */
export function ownParameters(sym: ConstSym | OpSym): readonly ParamSym[] {
  return sym.k === 'op' ? sym.params.slice(sym.instanceParams) : parameters(sym.arity, sym.loc);
}

/**
 * Wraps a built-in value, as in `C <- TRUE`, in a definition. As in TLC, an operator gets that
 * value for all arguments.
 */
function builtIn(
  { by, loc }: Config['replacements'][number],
  sym: ConstSym | OpSym | undefined,
): OpSym | undefined {
  const isTruth = by === 'TRUE' || by === 'FALSE';
  if (!isTruth && by !== 'BOOLEAN' && by !== 'STRING') return undefined;
  const body: Expr = isTruth
    ? { k: 'bool', value: by === 'TRUE', loc }
    : { k: 'prim', op: by, args: [], loc };
  return definition(by, sym === undefined ? [] : ownParameters(sym), body, loc);
}

/**
 * Checks that `Name <- By` in a configuration keeps the number and the kinds of the arguments.
 * @throws TlaError `config`
 */
function checkSignature({ name, loc }: Line, sym: ConstSym | OpSym, by: OpSym): void {
  // The replacement of `I!Op` may take the arguments of I too.
  const takesAll = sym.k === 'op' && name.includes('!') && sym.params.length === by.params.length;
  const arities = (takesAll ? sym.params : ownParameters(sym)).map((p) => p.arity);
  const { length } = by.params;
  if (arities.length !== length)
    throw new TlaError(
      'config',
      `${name} has ${argumentCount(arities.length)}, but ${by.name}, which is to replace it, has ${argumentCount(length)}`,
      loc,
    );
  const kind = (arity = 0): string =>
    arity === 0 ? 'a value' : `an operator with ${argumentCount(arity)}`;
  for (const [i, { arity }] of by.params.entries()) {
    if (arity === arities[i]) continue;
    throw new TlaError(
      'config',
      `Argument ${i + 1} of ${name} is ${kind(arities[i])}, but its replacement ${by.name} takes ${kind(arity)}`,
      loc,
    );
  }
}

/**
 * Whether a line such as `w1 = w1` only declares a model value. Another line must use that value or
 * a numbered sibling, as in `Writers = {w2}`, because the name may otherwise be a misspelled
 * definition.
 */
function declaresModelValue({ name, value }: Assignment, { assignments }: Config): boolean {
  const stem = (text: string): string => text.replace(/\d+$/, '#');
  const uses = (v: CfgValue): boolean =>
    v.k === 'set' ? v.items.some(uses) : v.k === 'model' && stem(v.name) === stem(name);
  return (
    isOwnName(name, value) &&
    assignments.some((a) => !isOwnName(a.name, a.value) && [a.value, ...(a.args ?? [])].some(uses))
  );
}

function isOwnName(name: string, value: CfgValue): boolean {
  return value.k === 'model' && value.name === name;
}
