/** Evaluates single constant expressions without a model. */
import { linked } from './common/cast.ts';
import { type Source, TlaError, withPlace } from './common/errors.ts';
import { link } from './compile/generator/runtime.ts';
import { createGen } from './compile/program/evaluate.ts';
import { plainLayout } from './compile/runtime/layout.ts';
import type { Expr, ResolvedModule } from './semantics/ir.ts';
import { levelOf } from './semantics/levels.ts';
import { buildModel } from './semantics/model.ts';
import { loadModule, type ModuleReader } from './semantics/modules.ts';
import { parseConfig } from './syntax/config.ts';
import { Heap } from './values/heap.ts';

export interface EvaluateOptions {
  /** The modules that the expression needs, as for EXTENDS. */
  readonly extends?: readonly string[];
  /** Definitions that the expression uses, as TLA+ text. */
  readonly definitions?: string;
  /** Finds modules that are not in the engine's library. */
  readonly read?: ModuleReader;
  /** Receives the output of Print and PrintT. */
  readonly onPrint?: (text: string) => void;
}

/** The result of an evaluation. `value` is an id in `heap`. */
export interface Evaluated {
  readonly heap: Heap;
  readonly value: number;
  /** The value as TLC prints it. */
  readonly text: string;
}

const MODULE = 'Expression';

/**
 * Evaluates a constant expression.
 * @throws TlaError
 * @example
 * const squares = evaluateExpression('{x * x : x \\in 1..3}', { extends: ['Naturals'] });
 * console.log(squares.text); // => {1, 4, 9}
 */
export function evaluateExpression(expression: string, options: EvaluateOptions = {}): Evaluated {
  const names = options.extends ?? [];
  const text = [
    `---- MODULE ${MODULE} ----`,
    names.length === 0 ? '' : `EXTENDS ${names.join(', ')}`,
    options.definitions ?? '',
    `Value == ${expression}`,
    '====',
    '',
  ].join('\n');
  const source: Source = { path: `${MODULE}.tla`, text };
  const module = loadModule(source, options.read ?? (() => undefined));
  return evaluateDefinition(module, 'Value', options.onPrint);
}

/**
 * Evaluates a definition that has no parameters. The module must not declare constants.
 * @throws TlaError
 */
export function evaluateDefinition(
  module: ResolvedModule,
  name: string,
  onPrint: (text: string) => void = () => {},
  heap: Heap = new Heap(),
): Evaluated {
  const model = buildModel(module, parseConfig({ path: `${module.name}.cfg`, text: '' }), heap);
  // A value is no verdict, so it is computed as the language defines it.
  model.run.followsTlc = true;
  const op = module.lookup(name);
  if (op?.k !== 'op') throw new Error(`internal: ${name} is no definition`);
  const x: Expr = { k: 'call', op, args: [], loc: op.loc };
  const g = createGen(model, plainLayout(model.module));
  if (levelOf(x) > 0)
    throw new TlaError('parse', 'Only constant expressions can be evaluated', op.loc);
  const ctx = g.root('S', true);
  const js = g.any(x, ctx);
  const run = linked<() => number>(link(g, `${ctx.block.out}\nreturn ${js};`, onPrint).run);
  const value = withPlace(
    () => {
      const found = run();
      // A deferred set or function has to be computed before it can be printed.
      return Heap.isDeferred(heap, found) ? heap.norm(found) : found;
    },
    () => x.loc,
  );
  return { heap, value, text: heap.toText(value) };
}
