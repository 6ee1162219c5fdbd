import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import {
  type CheckOptions,
  type CheckResult,
  checkModel,
  loadModel,
  type Model,
  type Source,
} from '../../../../conformance/checker/published.ts';

const ROOT = join(dirname(fileURLToPath(import.meta.url)), '../../../..');

function model(body: string, cfg: string): Model {
  const text = `---- MODULE M ----\n${body}\n====\n`;
  return loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: cfg }, () => undefined);
}

function check(body: string, cfg: string, options: CheckOptions = {}): CheckResult {
  return checkModel(model(body, cfg), options);
}

/** The states of a trace as text, with the labels of the steps. */
function steps(m: Model, r: CheckResult): readonly string[] {
  return (r.trace?.states ?? []).map((s) => {
    const label =
      s.action === undefined
        ? ''
        : `${s.action.name}(${s.action.parameters.map((p) => m.heap.toText(p.value)).join(', ')}) `;
    return label + s.values.map((v) => m.heap.toText(v)).join(' ');
  });
}

const CYCLE = `EXTENDS Naturals
VARIABLE x
Init == x = 0
Step == x' = (x + 1) % 4
Next == Step
Small == x < 3
Rises == [][x' > x]_x
StartsAtOne == x = 1
`;

describe('verdicts', () => {
  it('a complete search counts distinct states, generated states and depth as TLC does', () => {
    const r = check(CYCLE, 'INIT Init\nNEXT Next\n');
    expect(r).toMatchObject({
      verdict: 'ok',
      complete: true,
      distinct: 4,
      generated: 5,
      depth: 4,
      initial: 1,
      queue: 0,
    });
    expect(r.actions).toEqual([{ name: 'Step', generated: 4, distinct: 3 }]);
  });

  it('the checker reports a violated invariant with a shortest trace', () => {
    const m = model(CYCLE, 'INIT Init\nNEXT Next\nINVARIANT Small\n');
    const r = checkModel(m);
    expect(r).toMatchObject({ verdict: 'safety', property: 'Small', complete: false });
    expect(steps(m, r)).toEqual(['0', 'Step() 1', 'Step() 2', 'Step() 3']);
  });

  it('the checker finds an action property violation on a step to an already visited state', () => {
    const m = model(CYCLE, 'INIT Init\nNEXT Next\nPROPERTY Rises\n');
    const r = checkModel(m);
    expect(r).toMatchObject({ verdict: 'safety', property: 'Rises' });
    expect(steps(m, r).at(-1)).toBe('Step() 0');
  });

  it('the checker reports a property that is false in an initial state', () => {
    expect(check(CYCLE, 'INIT Init\nNEXT Next\nPROPERTY StartsAtOne\n')).toMatchObject({
      verdict: 'safety',
      property: 'StartsAtOne',
    });
  });

  it('the checker reports a deadlock unless CHECK_DEADLOCK is FALSE', () => {
    const spec = "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x < 2 /\\ x' = x + 1\n";
    const r = check(spec, 'INIT Init\nNEXT Next\n');
    expect(r).toMatchObject({ verdict: 'deadlock', distinct: 3 });
    expect(r.trace?.states).toHaveLength(3);
    expect(check(spec, 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n').verdict).toBe('ok');
  });

  it('a false ASSUME is reported with its name', () => {
    expect(
      check(
        'ASSUME Fine == 1 + 1 = 2\nASSUME Odd == 2 \\in {1, 3}\nEXTENDS Naturals\n'
          .split('\n')
          .reverse()
          .join('\n'),
        '',
      ),
    ).toMatchObject({ verdict: 'assumption', property: 'Odd' });
  });

  it('a search of an infinite state space that stops at maxStates or maxDepth reports "incomplete" instead of "ok"', () => {
    const spec = "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1\n";
    expect(check(spec, 'INIT Init\nNEXT Next\n', { maxStates: 10 })).toMatchObject({
      verdict: 'incomplete',
      complete: false,
    });
    expect(check(spec, 'INIT Init\nNEXT Next\n', { maxDepth: 5 })).toMatchObject({
      verdict: 'incomplete',
      complete: false,
    });
  });

  it('the checker reports a violated liveness property with a counterexample', () => {
    const m = model(`${CYCLE}Live == <>(x = 3)\n`, 'INIT Init\nNEXT Next\nPROPERTY Live\n');
    const r = checkModel(m);
    expect(r).toMatchObject({ verdict: 'liveness', property: 'Live', distinct: 4, complete: true });
    // Without fairness, the initial state may stutter forever.
    expect(steps(m, r)).toEqual(['0']);
    expect(r.trace?.loop).toBe(0);
  });
});

describe('state counts that match TLC', () => {
  it("a successor state is counted as generated four times if the action's guards can be satisfied in four ways", () => {
    // Two of three values satisfy the guard, and both disjuncts hold for each of them.
    const spec =
      "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == /\\ \\E y \\in 1..3 : y > 1\n        /\\ (x >= 0 \\/ x < 5)\n        /\\ x' = 0\n";
    expect(check(spec, 'INIT Init\nNEXT Next\n')).toMatchObject({ generated: 5, distinct: 1 });
  });

  it("x' = 0 /\\ \\E y \\in 1..3 : y > 1 counts as one generated state, although two values of y satisfy it", () => {
    const spec =
      "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == /\\ x' = 0\n        /\\ \\E y \\in 1..3 : y > 1\n";
    expect(check(spec, 'INIT Init\nNEXT Next\n')).toMatchObject({ generated: 2, distinct: 1 });
  });

  it('if both sides of a guard P \\/ Q are true, the successor counts as two generated states, even if the guard is in a recursive definition', () => {
    const spec = `EXTENDS Integers
VARIABLE w
Init == w = 0
G[n \\in 0 .. 3] == IF n <= 0 THEN (w = 0 \\/ w = 0) ELSE G[n - 1]
H == [n \\in 0 .. 3 |-> (w = 0 \\/ w = 0)]
Local == (LET f[n \\in 0 .. 3] == IF n <= 0 THEN (w = 0 \\/ w = 0) ELSE f[n - 1] IN f[1]) /\\ w' = w
Global == G[1] /\\ w' = w
Named == H[1] /\\ w' = w
Operator == (LET RECURSIVE r(_) r(n) == IF n <= 0 THEN (w = 0 \\/ w = 0) ELSE r(n - 1) IN r(1)) /\\ w' = w
Written == [n \\in 0 .. 3 |-> (w = 0 \\/ w = 0)][1] /\\ w' = w
NoBranch == (LET f[n \\in 0 .. 3] == IF n <= 0 THEN w = 0 ELSE f[n - 1] IN f[1]) /\\ w' = w
Outside == G[4] /\\ w' = w
`;
    for (const next of ['Local', 'Global', 'Named', 'Operator', 'Written'])
      expect(check(spec, `INIT Init\nNEXT ${next}\n`), next).toMatchObject({
        verdict: 'ok',
        generated: 3,
        distinct: 1,
      });
    expect(check(spec, 'INIT Init\nNEXT NoBranch\n')).toMatchObject({
      verdict: 'ok',
      generated: 2,
      distinct: 1,
    });
    expect(check(spec, 'INIT Init\nNEXT Outside\n')).toMatchObject({ verdict: 'error' });
  });

  it("an action can assign a primed variable inside a universal quantifier, as in \\A x \\in s : v' = e", () => {
    const spec = `EXTENDS Naturals
VARIABLES s, f, g
Init == s \\in SUBSET {1, 2} /\\ f = [i \\in {1, 2} |-> 0] /\\ g = 0
One == s # {} /\\ (\\A x \\in s : f' = [i \\in {1, 2} |-> 1]) /\\ s' \\in SUBSET {1, 2} /\\ g' = g
Two == (\\A x \\in s : g' \\in {x, x + 1}) /\\ g' \\in 0..3 /\\ UNCHANGED <<s, f>>
Three == /\\ \\A x \\in s, y \\in s : (g' = x /\\ f' = f) \\/ (g' = y + 1 /\\ f' = [f EXCEPT ![x] = 1])
         /\\ s' = s \\ {1}
         /\\ (s = {} /\\ g' = 0 /\\ f' = f) \\/ s # {}
Next == One \\/ Two \\/ Three
Some == s # {} /\\ (\\A x \\in s : g \\in {x, x + 1, 3}) /\\ s \\in SUBSET {1, 2}
Start == s \\in SUBSET {1, 2} /\\ f = <<>> /\\ Some
Stay == UNCHANGED <<s, f, g>>
`;
    expect(check(spec, 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n')).toMatchObject({
      distinct: 34,
      generated: 222,
      depth: 3,
    });
    expect(check(spec, 'INIT Start\nNEXT Stay\n')).toMatchObject({
      distinct: 7,
      generated: 14,
      depth: 1,
    });
  });

  it.each([
    ['A(1, {2, 3}) \\/ A(2, {4})', 'deadlock', 4, 3],
    ['A(1, {2, 3}) \\/ A(3, {4})', 'deadlock', 3, 2],
    ['A(1, {2, 3}) \\/ A(2, {3})', 'deadlock', 3, 2],
    ['A(1, {2, 3}) \\/ A(2, {4}) \\/ Bad(3)', 'error', 4, 3],
    ['A(1, {2, 3}) \\/ Bad(2)', 'error', 3, 2],
    ['A(1, {2, 5}) \\/ A(2, {3})', 'error', 3, 2],
  ])(
    'a search stopped by a deadlock or error reports the depth of the deepest state that it has found (Next == %s)',
    (next, verdict, distinct, depth) => {
      const spec = `EXTENDS Naturals\nVARIABLE n\nInit == n = 1\nA(x, S) == n = x /\\ n' \\in S\nBad(x) == n = x /\\ n' = 1 + "a"\nNext == ${next}\nInv == n # 5 \\/ 1 + "a" = 3\n`;
      expect(check(spec, 'INIT Init\nNEXT Next\nINVARIANT Inv\n')).toMatchObject({
        verdict,
        distinct,
        depth,
      });
    },
  );

  it('if an invariant cannot be evaluated in a state, the trace ends with that state', () => {
    const m = model(
      `${CYCLE}Inv == x # 2 \\/ 1 + "a" = 3\n`,
      'INIT Init\nNEXT Next\nINVARIANT Inv\n',
    );
    expect(steps(m, checkModel(m))).toEqual(['0', 'Step() 1', 'Step() 2']);
  });

  it.each([
    ['[key : 0..k] \\cup {0 - 1}', 'ok'],
    ['[key : 0..k] \\cup S', 'ok'],
    ['[key : 0..1] \\cup {0 - 1}', 'ok'],
    ['[key : 0..k] \\cup [z : 0..k] \\cup {0 - 1}', 'ok'],
    ['[key : 0..k] \\cup ({0 - 1} \\cup [z : 0..k])', 'error'],
  ])(
    'testing whether an integer is in a union of records and integers works for A \\cup B, but can be an error for A \\cup (B \\cup C): %s',
    (set, verdict) => {
      const spec = `EXTENDS Integers\nVARIABLES c, S, k\nInit == c = 0 - 1 /\\ S = {0 - 1} /\\ k = 1\nNext == UNCHANGED <<c, S, k>>\nInv == c \\in ${set}\n`;
      expect(check(spec, 'INIT Init\nNEXT Next\nINVARIANT Inv\n')).toMatchObject({ verdict });
    },
  );

  it('the checker does not explore states outside of a constraint, but checks invariants on them', () => {
    const spec =
      "EXTENDS Naturals\nVARIABLE x\nInit == x = 0\nNext == x' = x + 1\nBound == x < 3\nInv == x < 3\n";
    expect(check(spec, 'INIT Init\nNEXT Next\nCONSTRAINT Bound\n')).toMatchObject({
      verdict: 'ok',
      distinct: 3,
      generated: 4,
    });
    expect(check(spec, 'INIT Init\nNEXT Next\nCONSTRAINT Bound\nINVARIANT Inv\n')).toMatchObject({
      verdict: 'safety',
      property: 'Inv',
    });
  });

  it('with SYMMETRY, states that differ only by a permutation count as one state', () => {
    const spec =
      "EXTENDS TLC\nCONSTANT P\nVARIABLE s\nInit == s = {}\nNext == \\E p \\in P : s' = s \\cup {p}\nSym == Permutations(P)\n";
    const cfg = 'CONSTANT P = {a, b, c}\nINIT Init\nNEXT Next\n';
    expect(check(spec, cfg)).toMatchObject({ distinct: 8 });
    expect(check(spec, `${cfg}SYMMETRY Sym\n`)).toMatchObject({ distinct: 4 });
  });

  it('with a VIEW, states that have the same view value count as one state', () => {
    const spec =
      "EXTENDS Naturals\nVARIABLES x, y\nInit == x = 0 /\\ y = 0\nNext == x' = (x + 1) % 3 /\\ y' = (y + 1) % 2\nV == x\n";
    expect(check(spec, 'INIT Init\nNEXT Next\n')).toMatchObject({ distinct: 6 });
    expect(check(spec, 'INIT Init\nNEXT Next\nVIEW V\n')).toMatchObject({ distinct: 3 });
  });
});

describe('state layouts', () => {
  it('the checker misses no state if a function-valued variable keeps one domain for thousands of states and then gains a key', () => {
    // The domain of f is constant for more states than the engine looks at before it fixes the
    // layout.
    const spec = `EXTENDS Naturals
VARIABLES n, f
Init == n = 0 /\\ f = [i \\in 1..2 |-> 0]
Next == /\\ n < 4000
        /\\ n' = n + 1
        /\\ f' = IF n < 3990 THEN [f EXCEPT ![1] = n % 5] ELSE [i \\in 1..3 |-> n]
HasNewKey == n > 3990 => DOMAIN f = 1..3
`;
    // The count alone would not show a lost key, because n tells all states apart.
    const cfg = 'INIT Init\nNEXT Next\nINVARIANT HasNewKey\nCHECK_DEADLOCK FALSE\n';
    expect(check(spec, cfg)).toMatchObject({ verdict: 'ok', distinct: 4001 });
  });

  it('optimizing the memory layout of states does not change the state counts of Paxos', () => {
    const read = (path: string): Source => ({ path, text: readFileSync(path, 'utf8') });
    const folders = ['spec/paxos', 'spec/consensus'].map((f) => join(ROOT, f));
    const find = (name: string): Source | undefined => {
      for (const f of folders) {
        try {
          return read(join(f, `${name}.tla`));
        } catch {
          // The next folder may have it.
        }
      }
      return undefined;
    };
    const paxos = (): Model =>
      loadModel(
        read(join(ROOT, 'spec/paxos/MCPaxos.tla')),
        read(join(ROOT, 'spec/paxos/models/MCPaxos_small.cfg')),
        find,
      );
    const learned = checkModel(paxos());
    const plain = checkModel(paxos(), { layout: 'plain' });
    expect(learned.verdict).toBe('ok');
    const counts = (r: CheckResult): unknown => [
      r.verdict,
      r.generated,
      r.distinct,
      r.depth,
      r.actions,
    ];
    expect(counts(learned)).toEqual(counts(plain));
  });
});

describe('membership in a filtered subset of a very large set', () => {
  const body = `EXTENDS Naturals
VARIABLE n
Init == n = 1
Next == n < 5 /\\ n' = n + 1
Parts == {S \\in SUBSET SUBSET (1 .. n + 3) : {1} \\in S /\\ \\A T \\in S : n + 4 \\notin T}
In == {{1}, {2, n}} \\in Parts
Not == {{2}} \\notin Parts /\\ {{1}, {n + 4}} \\notin Parts
Wrong == {{1}, {4}} \\in Parts => n # 3
`;

  it('the checker tests membership in a huge state-dependent set without enumerating it', () => {
    const cfg = 'INIT Init\nNEXT Next\nINVARIANTS In Not\nCHECK_DEADLOCK FALSE\n';
    expect(check(body, cfg)).toMatchObject({ verdict: 'ok', generated: 5, distinct: 5, depth: 5 });
  });

  it('an invariant that tests e \\in S uses the current value of S if S depends on a variable', () => {
    expect(check(body, 'INIT Init\nNEXT Next\nINVARIANT Wrong\n')).toMatchObject({
      verdict: 'safety',
      depth: 3,
    });
  });
});

it('a model with 40 variables and three recursive operators is checked without an error', () => {
  const names = Array.from({ length: 40 }, (_, i) => `v${i}`);
  const body = `EXTENDS Naturals
VARIABLES ${names.join(', ')}
RECURSIVE Sum(_), Twice(_), Third(_)
Sum(n) == IF n = 0 THEN 0 ELSE n + Sum(n - 1)
Twice(n) == IF n = 0 THEN 0 ELSE 2 + Twice(n - 1)
Third(n) == IF n = 0 THEN 0 ELSE 3 + Third(n - 1)
Init == ${names.map((n) => `${n} = 0`).join(' /\\ ')}
Next == v0 < 3 /\\ v0' = v0 + 1 /\\ UNCHANGED <<${names.slice(1).join(', ')}>>
Inv == Sum(v0) + Twice(v0) + Third(v0) < 100
`;
  expect(check(body, 'INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\n')).toMatchObject({
    verdict: 'ok',
    distinct: 4,
  });
});

describe('modules and the configuration', () => {
  it('the checker finds extended modules in the same file as the root module', () => {
    const text =
      "---- MODULE M ----\nEXTENDS Second\nVARIABLE x\nInit == x = Low\nNext == x < High /\\ x' = x + 1\n====\n\n" +
      '---- MODULE Third ----\nHigh == 3\n====\n---- MODULE Second ----\nEXTENDS Naturals, Third\nLow == 1\n====\n';
    const m = loadModel(
      { path: 'M.tla', text },
      { path: 'M.cfg', text: 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n' },
      () => undefined,
    );
    expect(checkModel(m)).toMatchObject({ verdict: 'ok', distinct: 3 });
    const other = { path: 'M.tla', text: text.replace('EXTENDS Second', 'EXTENDS Fourth') };
    expect(() => loadModel(other, { path: 'M.cfg', text: '' }, () => undefined)).toThrow(
      /Cannot find module Fourth/,
    );
  });

  it('overriding a definition with `Op <- Other` in the .cfg file does not affect I!Op, its copy in a named INSTANCE', () => {
    const lib =
      "---- MODULE Lib ----\nEXTENDS Naturals\nVARIABLE x\nStart == x = 0\nInit == Start\nNext == x < 3 /\\ x' = x + 1\n====\n";
    const run = (body: string, cfg: string): CheckResult => {
      const read = (name: string): Source | undefined =>
        name === 'Lib' ? { path: 'Lib.tla', text: lib } : undefined;
      const text = `---- MODULE M ----\n${body}\nTwo == x = 2\n====\n`;
      const end = 'INIT Init\nNEXT Next\nCONSTANT Start <- Two\nCHECK_DEADLOCK FALSE\n';
      return checkModel(
        loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: cfg + end }, read),
      );
    };
    const extended = 'EXTENDS Lib\nI == INSTANCE Lib\nInner == I!Init\nOuter == I!Start';
    expect(run(extended, 'PROPERTY Inner\n')).toMatchObject({ verdict: 'ok', distinct: 2 });
    expect(run(extended, 'PROPERTY Outer\n')).toMatchObject({ verdict: 'safety' });
    expect(run('VARIABLE x\nINSTANCE Lib', '')).toMatchObject({ verdict: 'ok', distinct: 4 });
    // Instantiating a module without declarations acts like extending it, so all modules share one
    // Nat.
    const any = 'EXTENDS Naturals\nVARIABLE x\nFew == 2..4\nINSTANCE Any';
    const read = (name: string): Source | undefined =>
      name === 'Any'
        ? {
            path: 'Any.tla',
            text: "---- MODULE Any ----\nEXTENDS Naturals\nVARIABLE x\nInit == x \\in Nat\nNext == x' = x\n====\n",
          }
        : undefined;
    const cfg = { path: 'M.cfg', text: 'INIT Init\nNEXT Next\nCONSTANT Nat <- Few\n' };
    const model = loadModel(
      { path: 'M.tla', text: `---- MODULE M ----\n${any}\n====\n` },
      cfg,
      read,
    );
    expect(checkModel(model)).toMatchObject({ verdict: 'ok', distinct: 3 });
  });

  it('overriding a definition with `Op = value` in the .cfg file does not affect I!Op, its copy in a named INSTANCE', () => {
    const lib =
      '---- MODULE Lib ----\nEXTENDS Naturals\nCONSTANT K\nLow == K + 1\nUses == Low * 10\n====\n';
    const run = (body: string, cfg: string): readonly string[] => {
      const printed: string[] = [];
      const read = (name: string): Source | undefined =>
        name === 'Lib' ? { path: 'Lib.tla', text: lib } : undefined;
      const m = loadModel(
        { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` },
        { path: 'M.cfg', text: cfg },
        read,
      );
      checkModel(m, { onPrint: (text) => printed.push(text) });
      return printed;
    };
    const asked =
      'I == INSTANCE Lib WITH K <- 5\nJ(k) == INSTANCE Lib WITH K <- k\nASSUME PrintT(<<Low, Uses, I!Low, I!Uses, J(4)!Low, J(4)!Uses>>)';
    expect(run(`EXTENDS Lib, TLC\n${asked}`, 'CONSTANTS K = 3\nLow = 9\n')).toEqual([
      '<<9, 90, 6, 90, 5, 90>>',
    ]);
    expect(
      run(`EXTENDS Naturals, TLC\nINSTANCE Lib WITH K <- 7\n${asked}`, 'CONSTANT Low = 9\n'),
    ).toEqual(['<<9, 80, 6, 60, 5, 50>>']);
  });

  it.each([
    ['Nat <- [Naturals]Few', '<<FALSE, FALSE, 1, 1>>'],
    // A module's definitions include the definitions of the modules that it extends.
    ['Nat <- [Lib]Few', '<<FALSE, FALSE, 1, 1>>'],
    ['Own <- [Lib]Few', '<<TRUE, TRUE, {0, 1}, 1>>'],
    ['Cardinality <- [FiniteSets]Count', '<<TRUE, TRUE, 1, 77>>'],
    ['Own = [Lib]7', '<<TRUE, TRUE, 7, 1>>'],
    // These are ignored with a warning.
    ['Nat = [Naturals]{1}', '<<TRUE, TRUE, 1, 1>>'],
    ['Nix = [Lib]7', '<<TRUE, TRUE, 1, 1>>'],
  ])(
    'a .cfg override that is scoped to a module, as in Nat <- [Naturals]Few, works as in TLC: %s',
    (line, expected) => {
      const read = (name: string): Source | undefined =>
        name === 'Lib'
          ? {
              path: 'Lib.tla',
              text: '---- MODULE Lib ----\nEXTENDS Naturals\nOwn == 1\nSmall(x) == x \\in Nat\n====\n',
            }
          : undefined;
      const body =
        'EXTENDS Lib, Integers, FiniteSets, TLC\nFew == {0, 1}\nCount(S) == 77\nASSUME PrintT(<<5 \\in Nat, Small(5), Own, Cardinality({1})>>)\n';
      const printed: string[] = [];
      const m = loadModel(
        { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` },
        { path: 'M.cfg', text: `CONSTANT ${line}\n` },
        read,
      );
      checkModel(m, { onPrint: (text) => printed.push(text) });
      expect(printed).toEqual([expected]);
      expect(m.warnings).toHaveLength(/\{1\}|Nix/.test(line) ? 1 : 0);
      const wrong = { path: 'M.cfg', text: 'CONSTANT Nix <- [Lib]Few\n' };
      expect(() =>
        loadModel({ path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` }, wrong, read),
      ).toThrow(/does not define it/);
    },
  );

  it('the configuration line C = [Mod] v overrides the definition C only in module Mod, as in TLC', () => {
    const lib =
      '---- MODULE Lib ----\nEXTENDS Naturals\nCONSTANT K\nNone == CHOOSE n : n \\notin Nat\nTwice == K * 2\n====\n';
    const body =
      'EXTENDS Naturals, TLC\nCONSTANT given\nNone == 17\nI == INSTANCE Lib WITH K <- 5\nJ(k) == INSTANCE Lib WITH K <- k\n' +
      'ASSUME PrintT(<<None, I!None, J(4)!None, I!Twice, J(4)!Twice>>)\n';
    const run = (cfg: string): readonly string[] => {
      const printed: string[] = [];
      const read = (name: string): Source | undefined =>
        name === 'Lib' ? { path: 'Lib.tla', text: lib } : undefined;
      const m = loadModel(
        { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` },
        { path: 'M.cfg', text: `${cfg}given = other\n` },
        read,
      );
      checkModel(m, { onPrint: (text) => printed.push(text) });
      return printed;
    };
    expect(run('CONSTANTS\nNone = [Lib]none\nTwice = [Lib]3\n')).toEqual([
      '<<17, none, none, 3, 3>>',
    ]);
    expect(run('CONSTANTS\nNone = [Lib]none\n')).toEqual(['<<17, none, none, 10, 8>>']);
    // The Toolbox writes this form.
    expect(run('CONSTANT None <- [Lib]given\n')).toEqual(['<<17, other, other, 10, 8>>']);
    expect(() => run('CONSTANT None = [Nix]none\n')).toThrow(/names module Nix/);
  });

  it('SYMMETRY combined with VIEW gives the same counts as in TLC', () => {
    const step =
      "Next == \\E p, q \\in P : role[p] < 2 /\\ role' = [role EXCEPT ![p] = @ + 1] /\\ aux' = [aux EXCEPT ![q] = 1 - @]";
    const body = `EXTENDS Naturals, TLC\nCONSTANT P\nVARIABLE role, aux\nInit == role = [p \\in P |-> 0] /\\ aux = role\n${step}\nSym == Permutations(P)\nV == role\n`;
    const cfg =
      'CONSTANT P = {a, b, c} INIT Init NEXT Next SYMMETRY Sym VIEW V CHECK_DEADLOCK FALSE';
    const m = loadModel(
      { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` },
      { path: 'M.cfg', text: cfg },
      () => undefined,
    );
    expect(checkModel(m)).toMatchObject({ verdict: 'ok', generated: 61, distinct: 10, depth: 7 });
  });

  it.each([
    ['w1 = w1 w2 = w2 S = {{w1}}', []],
    ['S = none none = none', []],
    ['S = {w1} Nill = Nill', ['Nill']],
    ['S = {w1} v1 = v1 v2 = v2', ['v1', 'v2']],
    ['S = {w1} w1 = w2', ['w1']],
    ['S = {x} x = x', ['x']],
  ])(
    'a value for an unknown name gets a warning, unless the line only declares a model value: %s',
    (lines, names) => {
      const spec = {
        path: 'M.tla',
        text: "---- MODULE M ----\nCONSTANT S\nVARIABLE x\nInit == x = S\nNext == x' = x\n====\n",
      };
      const { warnings } = loadModel(
        spec,
        { path: 'M.cfg', text: `INIT Init NEXT Next CONSTANTS ${lines}` },
        () => undefined,
      );
      expect(warnings).toEqual(
        names.map((name) => expect.stringContaining(`gives a value to ${name},`)),
      );
    },
  );

  it('a .cfg file can define an operator by listing its results, in lines such as Edge(2, {1}) = 3', () => {
    const body = `EXTENDS Naturals, TLC
CONSTANT Edge(_, _)
Low(n) == n
ASSUME PrintT(<<Edge(1, {}), Edge(2, {}), Edge(2, {1}), Low(2)>>)
ASSUME Low(3) = 3
`;
    const cfg =
      'CONSTANTS\nEdge(1, {}) = a\nLow(2) = 7\nEdge(2, {}) = "b"\nEdge(2, {1}) = 3\nEdge(2, {1}) = 4\nNone(1) = 2\n';
    const printed: string[] = [];
    const m = loadModel(
      { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` },
      { path: 'M.cfg', text: cfg },
      () => undefined,
    );
    expect(m.warnings).toEqual([expect.stringContaining('gives a value to None')]);
    expect(checkModel(m, { onPrint: (text) => printed.push(text) })).toMatchObject({
      verdict: 'assumption',
      error: { message: expect.stringContaining('no value for these arguments') },
    });
    expect(printed).toEqual(['<<a, "b", 3, 7>>']);
  });
});

describe('semantic checks that match SANY', () => {
  const INNER = '---- MODULE Inner ----\nCONSTANT K\nVARIABLE v\nOp == v + K\n====\n';
  const read = (body: string): (() => Model) => {
    const text = `---- MODULE M ----\nEXTENDS Naturals\n${body}\n====\n`;
    return () => loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: '' }, () => undefined);
  };

  it.each([
    [
      'a variable for a constant',
      `${INNER}VARIABLE x\nI == INSTANCE Inner WITH K <- x, v <- x`,
      /replacement for K must be constant/,
    ],
    [
      'a next value for a variable',
      `${INNER.replace('Op == v + K', '')}VARIABLE x\nI == INSTANCE Inner WITH K <- 1, v <- x'`,
      /replacement for v must not contain a prime/,
    ],
    [
      'an operator of operators for an argument',
      'D(Op(_)) == Op(42)\nFoo == D(D)',
      /An operator of 1 argument is expected/,
    ],
    ['an expression in HIDE', 'THEOREM T == TRUE\nHIDE T, TRUE', /HIDE takes names only/],
    [
      'modules that need each other',
      '---- MODULE A ----\nB == INSTANCE A\n====\nI == INSTANCE A',
      /Cannot find module A|Circular/,
    ],
  ])(
    'loading an invalid TLA+ module fails with an error that names the mistake (case: %s)',
    (_, body, message) => {
      expect(read(body)).toThrow(message);
    },
  );

  it.each([
    [
      'a variable for a constant of a module without variables',
      `---- MODULE C ----\nCONSTANT K\nOp == K + 1\n====\nVARIABLE x\nI == INSTANCE C WITH K <- x`,
    ],
    [
      'a definition with the name of a nested module',
      `${INNER}VARIABLE x\nInner == INSTANCE Inner WITH K <- 1, v <- x`,
    ],
    ['names that a nested module had first', `${INNER}VARIABLE v\nI == INSTANCE Inner WITH K <- 1`],
    [
      'a nested module with the name of the outer one',
      '---- MODULE M ----\nOp == 1\n====\nI == INSTANCE M',
    ],
    ['a subscript that is TRUE', 'Spec == [][TRUE]_TRUE'],
  ])('an unusual but legal TLA+ module loads without an error: one with %s', (_, body) => {
    expect(read(body)).not.toThrow();
  });

  it('a module that extends SequencesExt may define its own Range, although SequencesExt imports an operator of that name', () => {
    const text =
      '---- MODULE M ----\nEXTENDS SequencesExt, TLC\nRange(f) == 7\nASSUME PrintT(<<Range(1), ToSet(<<2>>)>>)\n====\n';
    const printed: string[] = [];
    const m = loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: '' }, () => undefined);
    checkModel(m, { onPrint: (line) => printed.push(line) });
    expect(printed).toEqual(['<<7, {2}>>']);
  });
});
