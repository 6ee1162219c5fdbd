/**
 * Compares the fingerprints under SYMMETRY and VIEW with their definition: permute all values,
 * choose the least state, and take its view.
 */
import { describe, expect, it } from 'vitest';
import {
  ATOM,
  layoutOf,
  type Shape,
} from '../../../../conformance/checker/compile/runtime/layout.ts';
import { Search } from '../../../../conformance/checker/explore/bfs.ts';
import type { Witness } from '../../../../conformance/checker/explore/expand.ts';
import { Canonical } from '../../../../conformance/checker/explore/symmetry.ts';
import {
  compileProgram,
  type Layout,
  type Permutation,
  type Program,
  permutationsOf,
  plainLayout,
  symmetricLayout,
} from '../../../../conformance/checker/index.ts';
import {
  checkModel,
  Heap,
  loadModel,
  type Model,
} from '../../../../conformance/checker/published.ts';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';

/**
 * It has a bag, a set of records, nested functions, a sequence, and states that are symmetric in
 * several ways.
 */
const SPEC = String.raw`---- MODULE M ----
EXTENDS Naturals, Sequences, FiniteSets, TLC
CONSTANTS a, b, c, d, u, v
VARIABLES asked, bag, last, votes, link, log, steps
P == {a, b, c, d}
Init == /\ asked = {} /\ bag = <<>> /\ last = "none" /\ votes = [p \in P |-> 0]
        /\ link = [p \in P |-> [to |-> p, seen |-> {}]] /\ log = <<>> /\ steps = 0
Send(m) == bag' = IF m \in DOMAIN bag THEN [bag EXCEPT ![m] = @ + 1] ELSE bag @@ (m :> 1 + Cardinality(DOMAIN bag))
Step(p) == \/ \E x \in {u, v} : asked' = asked \cup {[by |-> p, for |-> x]} /\ UNCHANGED <<bag, last, votes, link, log>>
           \/ Send([from |-> p]) /\ UNCHANGED <<asked, last, votes, link, log>>
           \/ votes' = [votes EXCEPT ![p] = 1 - @] /\ UNCHANGED <<asked, bag, last, link, log>>
           \/ \E q \in P \ {p} : link' = [link EXCEPT ![p].to = q, ![q].seen = @ \cup {p}] /\ UNCHANGED <<asked, bag, last, votes, log>>
           \/ log' = Append(log, p) /\ asked' = {m \in asked : m.by # p} /\ UNCHANGED <<bag, last, votes, link>>
Next == steps < 3 /\ steps' = steps + 1 /\ \E p \in P : Step(p)
Full == Permutations(P) \cup Permutations({u, v})
Part == Permutations({a, b, c})
Ring == {a :> b @@ b :> c @@ c :> d @@ d :> a}
Coupled == {a :> b @@ b :> a @@ u :> v @@ v :> u, c :> d @@ d :> c}
Servers == <<votes, link>>
NoCounter == <<asked, bag, [inner |-> Servers], log>>
NoSet == <<bag, Servers, log, steps>>
NoBag == <<asked, log, Servers, steps>>
NoVotes == <<link, log, steps>>
Computed == <<Cardinality(asked), bag, votes[a], log, steps>>
====`;

function modelOf(lines: string, thresholds: Partial<Thresholds> = {}): Model {
  const text = `INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\nCONSTANTS a = a b = b c = c d = d u = u v = v\n${lines}`;
  const heap = new Heap(undefined, { ...THRESHOLDS, ...thresholds });
  return loadModel({ path: 'M.tla', text: SPEC }, { path: 'M.cfg', text }, () => undefined, heap);
}

/** Segments for `asked` and `bag`, and a slot for each part of `votes` and `link`. */
function flatLayout({ heap }: Model): Layout {
  const keys = ['a', 'b', 'c', 'd'].map((name) => heap.model(name));
  const fields = ['to', 'seen'].map((name) => heap.str(name)).sort((x, y) => heap.cmp(x, y));
  const setOf = (elements: readonly number[]): number => {
    const mark = heap.begin();
    for (const element of elements) heap.push(element);
    return heap.setFrom(mark);
  };
  const each = (elem: Shape): Shape => ({
    k: 'fn',
    size: 4 * elem.size,
    dom: setOf(keys),
    keys: heap.shapeFields(setOf(keys)),
    elem,
  });
  const link: Shape = { k: 'rec', size: 2, shape: setOf(fields), fields, elems: [ATOM, ATOM] };
  return layoutOf([
    { k: 'set', size: 0 },
    { k: 'set', size: 0, pairs: true },
    ATOM,
    each(ATOM),
    each(link),
    ATOM,
    ATOM,
  ]);
}

/** What TLC fingerprints for the program's next state. */
function representative(program: Program, permutations: readonly Permutation[]): string {
  const { heap } = program.model;
  const values = program.readT();
  const view = program.view?.();
  let least = values;
  let shown = view;
  for (const p of permutations) {
    const image = values.map((value) => heap.permute(value, p));
    const i = image.findIndex((value, k) => value !== least[k]);
    if (i >= 0 && heap.cmp(image[i] ?? 0, least[i] ?? 0) < 0)
      [least, shown] = [image, view && heap.permute(view, p)];
  }
  return String(shown ?? least);
}

const CASES = [
  ...['Full', 'Part', 'Ring', 'Coupled'].map((group) => `SYMMETRY ${group}`),
  ...['NoCounter', 'NoSet', 'NoBag', 'NoVotes', 'Computed'].map(
    (view) => `SYMMETRY Part VIEW ${view}`,
  ),
  'SYMMETRY Ring VIEW NoBag',
  'SYMMETRY Coupled VIEW NoVotes',
  'VIEW NoSet',
];

/** The cases that are also run with one slot per variable. */
const PLAIN = ['SYMMETRY Ring', 'SYMMETRY Part VIEW NoVotes'];

describe.each(CASES)('%s', (lines) => {
  it.each(PLAIN.includes(lines) ? ['flat', 'plain'] : ['flat'])(
    'under SYMMETRY, states have equal fingerprints if and only if TLC would merge them (%s state encoding)',
    (kind) => {
      const model = modelOf(lines);
      const permutations = permutationsOf(model);
      const layout = symmetricLayout(
        model,
        kind === 'plain' ? plainLayout(model.module) : flatLayout(model),
        permutations,
      );
      const program = compileProgram(model, layout);
      const ways = [
        new Canonical(program, permutations),
        new Canonical(program, permutations, true),
      ];
      Object.assign(Heap.thresholdsOf(model.heap), { summedPermutations: 0, cachedTerms: 2 ** 10 });
      ways.push(new Canonical(program, permutations));
      const seen: { readonly expected: string; readonly found: readonly string[] }[] = [];
      const step: Witness['step'] = (_, { isNew }) => {
        if (!isNew) return;
        for (const way of ways) way.compute();
        seen.push({
          expected: representative(program, permutations),
          found: ways.map(({ a, b }) => `${a} ${b}`),
        });
      };
      const limits = {
        maxStates: Infinity,
        maxDepth: Infinity,
        checkDeadlock: false,
        onProgress: undefined,
      };
      new Search(
        { ...program, view: undefined },
        { ...limits, permutations: [], witness: { step } },
      ).run();
      const classes = new Set(seen.map(({ expected }) => expected)).size;
      expect(classes).toBeLessThan(seen.length);
      for (const i of ways.keys()) {
        expect(new Set(seen.map(({ found }) => found[i])).size).toBe(classes);
        expect(new Set(seen.map(({ expected, found }) => `${expected}/${found[i]}`)).size).toBe(
          classes,
        );
      }
    },
  );

  it('under SYMMETRY, the state counts are the same whether or not duplicate states are dropped before symmetry reduction', () => {
    const [always, never] = [0, Infinity].map((repeatedStates) => {
      const model = modelOf(lines, { repeatedStates });
      // The VIEW `Computed` is asymmetric on purpose.
      const { verdict, generated, distinct } = checkModel(model, { trustsSymmetry: true });
      return { verdict, generated, distinct };
    });
    expect(always).toEqual({ ...never, verdict: 'ok' });
  });
});
