/**
 * The operators of the standard modules that the engine computes itself, by "Module!Operator".
 * Semantics and errors follow TLC's implementations of these modules (integers of 32 bits that
 * report overflow, \div and % rounding down, ...).
 */
import { nth } from '../../common/cast.ts';
import type { Loc } from '../../common/errors.ts';
import type { Arg, Expr } from '../../semantics/ir.ts';
import { L_INTERVAL } from '../../values/kinds.ts';
import { boundsOfInterval } from '../analysis/forms.ts';
import { forEach } from '../collections/sets.ts';
import { bool, type Code, type Ctx, id, int, konst } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';
import { keysOf, segmentMethod } from '../generator/state.ts';
import {
  BAGS,
  BAGS_EXT,
  FINITE_SETS_EXT,
  FOLDS,
  FUNCTIONS_MODULE,
  permutations,
  SEQUENCES_EXT,
  Selection,
} from './collections.ts';
import { CSV_EFFECTS, CSV_FILES, IO_EFFECTS, IO_FILES, JSON_EFFECTS, JSON_FILES } from './files.ts';
import { shortText, textWriter } from './intervals.ts';
import { JSON_MODULE } from './json.ts';
import { POSSIBLE, RANDOMIZATION, TLC_EXT_RUN, TLC_RUN } from './run.ts';
import {
  applyOperator,
  certainText,
  library,
  method,
  type Native,
  statement,
  table,
  value,
} from './support.ts';
import { GRAPH_VIZ, STATISTICS, TLC_EXT_TOOLS, TLC_EXT_TRACE, VECTOR_CLOCKS } from './tools.ts';
import { BITWISE, COMBINATORICS, IO_UTILS, SVG, TLC_EXT } from './values.ts';

/**
 * Compiles a value for printing. It need not be enumerable, because TLC prints `Seq(Nat)`
 * symbolically.
 */
function printed(g: Gen, x: Expr, ctx: Ctx): string {
  const t = g.tmpJs(ctx, g.any(x, ctx));
  return g.tmpJs(
    ctx,
    `(H.kind(${t}) !== ${L_INTERVAL} && H.isEnumerable(${t}) ? H.norm(${t}) : ${t})`,
  );
}

/** JavaScript for the text of `js`, a value of `x`. */
function textCode(
  g: Gen,
  x: Expr,
  js: string,
  ctx: Ctx,
  fallback: typeof shortText = shortText,
): string {
  return `${g.ref('J', textWriter(g, x, ctx.env, fallback))}(${js})`;
}

function arithmetic(helper: string): Native {
  return (g, args, ctx, loc) =>
    int(`${helper}(${g.int(value(args, 0), ctx)}, ${g.int(value(args, 1), ctx)}, ${g.loc(loc)})`);
}

/** `+` and `-`: inline, with the check for overflow. */
function additive(op: '+' | '-'): Native {
  return (g, args, ctx, loc) => {
    const a = g.int(value(args, 0), ctx);
    const b = g.int(value(args, 1), ctx);
    return int(`OV(${a} ${op} ${b.startsWith('-') ? `(${b})` : b}, ${g.loc(loc)})`);
  };
}

function comparison(op: string): Native {
  return (g, args, ctx) => {
    const a = g.int(value(args, 0), ctx, op);
    return bool(`(${a} ${op} ${g.int(value(args, 1), ctx, op)})`);
  };
}

function selectSeq(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const s = g.computed(value(args, 0), ctx);
  const kept = keptSelection(g, s, nth(args, 1), ctx, loc);
  if (kept !== undefined) return kept;
  const base = g.tmpJs(ctx, 'H.begin()');
  const i = g.name('i');
  const inner = g.openLoop(
    ctx,
    `for (let ${i} = 1, ${i}n = ${g.at(loc, `H.len(${s})`)}; ${i} <= ${i}n; ${i}++) {`,
  );
  const e = g.tmp(inner, id(`H.at(${s}, ${i})`));
  const test = g.toBool(applyOperator(g, args[1], [e], inner, loc), loc);
  inner.block.out.line(`if (${test}) H.push(${e.js});`);
  return g.tmp(ctx, id(`H.seqFrom(${base})`));
}

/**
 * Caches SelectSeq on the prefixes of long sequences, so that a log with one more entry costs one
 * more test. The test must depend only on the element.
 */
function keptSelection(g: Gen, s: string, test: Arg, ctx: Ctx, loc: Loc): Code | undefined {
  if (!g.heap.lists || test.k !== 'opArg' || test.op.k !== 'op' || test.op.body === undefined)
    return undefined;
  const { body, params } = test.op;
  if (
    !g.analysis.isStable(body) ||
    g.analysis.free(body).some((f) => f.k === 'op' || !params.includes(f))
  )
    return undefined;
  const f = g.lambda(ctx, ['e'], (inner) =>
    g.toBool(applyOperator(g, test, [id('e')], inner, loc), loc),
  );
  return id(g.tmpJs(ctx, g.at(loc, `${g.ref('kept', new Selection())}.of(H, ${s}, ${f})`)));
}

/** SortSeq(s, Op): stable, by `Op(a, b)` meaning "a before b". */
function sortSeq(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const s = g.computed(value(args, 0), ctx);
  const pair = [g.name('v'), g.name('v')];
  const f = g.lambda(ctx, pair, (inner) =>
    g.toBool(applyOperator(g, args[1], pair.map(id), inner, loc), loc),
  );
  return id(g.at(loc, `SORT(${s}, ${f})`));
}

function cardinality(g: Gen, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  const x = value(args, 0);
  const path = keysOf(g, x, ctx);
  if (path !== undefined) return int(`${segmentMethod(path, 'cardinality')}()`);
  const { x: set } = unfold(g, x, ctx);
  if (set.k !== 'setFilter') return int(g.at(loc, `H.cardinality(${g.any(x, ctx)})`));
  // A filtered set is counted without being built.
  const n = g.name('n');
  forEach(g, x, g.openBranch(ctx, `let ${n} = 0;`, ''), (_, inner) =>
    inner.block.out.line(`${n}++;`),
  );
  return int(n);
}

/** Formats a..b as TLC does. */
function intervalText(g: Gen, ends: readonly Expr[], ctx: Ctx): Code {
  const [a, b] = ends.map((x) => g.tmpJs(ctx, g.int(x, ctx)));
  return id(`H.str(${a} <= ${b} ? ${a} + '..' + ${b} : '{}')`);
}

const NATURALS: Readonly<Record<string, Native>> = {
  '+': additive('+'),
  '-': additive('-'),
  '*': arithmetic('MUL'),
  '^': arithmetic('POW'),
  '\\div': arithmetic('DIV'),
  '%': arithmetic('MOD'),
  '<': comparison('<'),
  '>': comparison('>'),
  '<=': comparison('<='),
  '>=': comparison('>='),
  '..': (g, args, ctx) => ({
    js: `H.interval(${g.int(value(args, 0), ctx)}, ${g.int(value(args, 1), ctx)})`,
    rep: 'id',
    lazy: true,
  }),
  Nat: (g) => konst(g.heap.nat),
};

export const NATIVES: Readonly<Record<string, Native>> = Object.fromEntries([
  ...table('Naturals', NATURALS),
  ...table('Integers', {
    Int: (g) => konst(g.heap.intSet),
    '-.': (g, args, ctx, loc) => {
      const a = g.int(value(args, 0), ctx);
      return int(/^\d+$/.test(a) ? `-${a}` : `OV(-(${a}), ${g.loc(loc)})`);
    },
  }),
  ...table('Sequences', {
    Seq: (g, args, ctx) => ({
      js: `H.seqSet(${g.any(value(args, 0), ctx)})`,
      rep: 'id',
      lazy: true,
    }),
    Len: (g, args, ctx, loc) => int(g.at(loc, `H.len(${g.id(value(args, 0), ctx)})`)),
    Head: method('head'),
    Tail: method('tail'),
    '\\o': (g, args, ctx, loc) =>
      id(g.at(loc, `CAT(${g.id(value(args, 0), ctx)}, ${g.id(value(args, 1), ctx)})`)),
    Append: method('append'),
    SubSeq: (g, args, ctx, loc) =>
      id(
        g.at(
          loc,
          `H.subSeq(${g.id(value(args, 0), ctx)}, ${g.int(value(args, 1), ctx)}, ${g.int(value(args, 2), ctx)})`,
        ),
      ),
    SelectSeq: selectSeq,
  }),
  ...table('FiniteSets', {
    IsFiniteSet: (g, args, ctx, loc) =>
      bool(g.at(loc, `H.isFiniteSet(${g.any(value(args, 0), ctx)})`)),
    Cardinality: cardinality,
  }),
  ...table('TLC', {
    Print: (g, args, ctx) => {
      const a = printed(g, value(args, 0), ctx);
      const b = g.tmp(ctx, g.gen(value(args, 1), ctx));
      ctx.block.out.line(
        `print(${textCode(g, value(args, 0), a, ctx)} + '  ' + ${textCode(g, value(args, 1), g.toPart(b), ctx)});`,
      );
      return b;
    },
    PrintT: (g, args, ctx) =>
      statement(ctx, `print(${textCode(g, value(args, 0), printed(g, value(args, 0), ctx), ctx)})`),
    Assert: (g, args, ctx, loc) => {
      const sub = g.openBranch(ctx, `if (!(${g.bool(value(args, 0), ctx)})) {`);
      return statement(sub, `assertFailed(${g.id(value(args, 1), sub)}, ${g.loc(loc)})`);
    },
    ':>': method('single'),
    '@@': method('fnMerge'),
    TLCEval: (g, args, ctx) => {
      const x = value(args, 0);
      const once = ctx.env === undefined && g.analysis.isChance(x) ? g.drawn(x, x) : undefined;
      return once === undefined ? id(g.computed(x, ctx)) : konst(once);
    },
    ToString: (g, args, ctx, loc) => {
      const { x, ctx: at } = unfold(g, value(args, 0), ctx);
      const ends = boundsOfInterval(x);
      if (ends !== undefined) return intervalText(g, ends, at);
      const whole = value(args, 0);
      const fallback: typeof shortText = g.analysis.hasInterval(whole)
        ? certainText
        : (heap, set) => heap.toText(set);
      return id(g.at(loc, `H.str(${textCode(g, whole, g.id(whole, ctx), ctx, fallback)})`));
    },
    Permutations: library(permutations),
    Any: (g) => konst(g.heap.anySet),
    SortSeq: sortSeq,
    ...TLC_RUN,
  }),
  ...table('Bags', BAGS),
  ...table('BagsExt', BAGS_EXT),
  ...table('FiniteSetsExt', FINITE_SETS_EXT),
  ...table('Folds', FOLDS),
  ...table('Functions', FUNCTIONS_MODULE),
  ...table('SequencesExt', SEQUENCES_EXT),
  ...table('Bitwise', BITWISE),
  ...table('IOUtils', { ...IO_UTILS, ...IO_FILES, ...IO_EFFECTS }),
  ...table('CSV', { ...CSV_FILES, ...CSV_EFFECTS }),
  ...table('Json', { ...JSON_MODULE, ...JSON_FILES, ...JSON_EFFECTS }),
  ...table('SVG', SVG),
  ...table('TLCExt', { ...TLC_EXT, ...TLC_EXT_RUN, ...TLC_EXT_TOOLS, ...TLC_EXT_TRACE }),
  ...table('Combinatorics', COMBINATORICS),
  ...table('Randomization', RANDOMIZATION),
  ...table('_Possible', POSSIBLE),
  ...table('GraphViz', GRAPH_VIZ),
  ...table('Statistics', STATISTICS),
  ...table('VectorClocks', VECTOR_CLOCKS),
]);
