/**
 * Checks the premise of trace validation (docs/design/runner.md): actions read `msgs` only with
 * \E, never test for an absent message, and only add messages. More messages therefore never
 * disable a step.
 */
import { describe, expect, it } from 'vitest';
import { type Expr, forEachChild, type OpSym } from '../../../../conformance/checker/index.ts';
import { loadModule } from '../../../../conformance/checker/semantics/modules.ts';
import { findModule } from '../../../../conformance/runner/project/spec-files.ts';

const isMsgs = (x: Expr | undefined): boolean =>
  x?.k === 'ref' && x.sym.k === 'var' && x.sym.name === 'msgs';
const isNext = (x: Expr | undefined): boolean =>
  x?.k === 'prim' && x.op === "'" && isMsgs(x.args[0]);

/** The locations where a formula, or a definition that it calls, uses `msgs` in any other way. */
function misuses(
  x: Expr,
  positive: boolean,
  open: ReadonlySet<OpSym> = new Set(),
): readonly string[] {
  const place = `${x.loc.line}:${x.loc.col}`;
  if (isMsgs(x) || isNext(x)) return [place];
  const inside = (y: Expr, isPositive = positive): readonly string[] =>
    misuses(y, isPositive, open);
  switch (x.k) {
    case 'prim': {
      const [a, b] = x.args;
      if (x.op === 'UNCHANGED') return [];
      // msgs' = msgs \cup S
      if (x.op === '=' && isNext(a) && b?.k === 'prim' && b.op === '\\cup' && isMsgs(b.args[0]))
        return b.args.slice(1).flatMap((y) => inside(y, false));
      return x.args.flatMap((y) => inside(y, positive && (x.op === '/\\' || x.op === '\\/')));
    }
    case 'quant': {
      const sets = x.bounds.flatMap((bound) =>
        positive && x.q === 'E' && isMsgs(bound.set) ? [] : inside(bound.set, false),
      );
      return [...sets, ...inside(x.body, positive && x.q === 'E')];
    }
    case 'if':
      return [...inside(x.cond, false), ...inside(x.then), ...inside(x.else)];
    case 'let':
      return inside(x.body);
    case 'call': {
      const args = x.args.flatMap((y) => (y.k === 'opArg' ? [] : inside(y, false)));
      const { op } = x;
      if (op.k !== 'op' || op.body === undefined || open.has(op)) return args;
      return [...args, ...misuses(op.body, positive, new Set([...open, op]))];
    }
    default: {
      const found: string[] = [];
      forEachChild(x, (y) => void found.push(...inside(y, false)));
      return found;
    }
  }
}

function definition(
  path: string,
  name: string,
  change: (text: string) => string = (text) => text,
): Expr {
  const { spec, read } = findModule(process.cwd(), path, {});
  const op = loadModule({ ...spec, text: change(spec.text) }, read).lookup(name);
  if (op?.k !== 'op' || op.body === undefined) throw new Error(`${path} has no ${name}`);
  return op.body;
}

describe('the premises of validation', () => {
  it.each(['spec/raft/Raft.tla', 'spec/pull-raft/PullRaft.tla', 'spec/multi-paxos/MultiPaxos.tla'])(
    'no protocol action removes messages, counts them or tests for their absence, as log validation assumes (%s)',
    (path) => {
      expect(misuses(definition(path, 'Next'), true)).toEqual([]);
    },
  );

  it.each([
    [
      'asks whether a message is missing',
      '/\\ transferee[i] = Nil\n    /\\ LastIndex(i) < MaxIndex',
      '/\\ ~ \\E m \\in msgs : m.to = i',
    ],
    [
      'counts messages',
      '/\\ transferee[i] = Nil\n    /\\ LastIndex(i) < MaxIndex',
      '/\\ Cardinality(msgs) < 3',
    ],
    ['removes a message', "Send(m) == msgs' = msgs \\cup {m}", "Send(m) == msgs' = msgs \\ {m}"],
  ])(
    'a specification is flagged as unsuitable for log validation if it does more than add messages and look for them (an action %s)',
    (_, find, replace) => {
      const change = (text: string): string => {
        expect(text).toContain(find);
        return text.replace(find, () => replace);
      };
      expect(misuses(definition('spec/raft/Raft.tla', 'Next', change), true)).not.toEqual([]);
    },
  );
});
