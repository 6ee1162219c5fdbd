/**
 * The caches of steps and values, and the segments of messages, change nothing that a user sees.
 * Each case is compared with the plain evaluation.
 */
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { sequenceOf } from '../../../../conformance/checker/compile/natives/support.ts';
import { CacheSite } from '../../../../conformance/checker/compile/runtime/cache-site.ts';
import { Credit } from '../../../../conformance/checker/compile/runtime/credit.ts';
import { DecisionTrees } from '../../../../conformance/checker/compile/runtime/decision-trees.ts';
import {
  ATOM,
  type Layout,
  layoutOf,
  learnShape,
} from '../../../../conformance/checker/compile/runtime/layout.ts';
import {
  RUN_ALL,
  StepRecorder,
} from '../../../../conformance/checker/compile/runtime/step-recorder.ts';
import { checkModel, Heap, type Model } from '../../../../conformance/checker/published.ts';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';
import { modelAgain } from '../../../../conformance/engines/embedded/load.ts';

interface Case {
  readonly definitions?: string;
  /** One more action, which leaves alone the variables that it does not name in `sets`. */
  readonly action?: string;
  readonly sets?: string;
  /** Whether the processes wait unless y is 0. */
  readonly isExclusive?: true;
  /** An integer that an action stores, and that is printed in each state. */
  readonly value?: string;
  /** Printed for each step. */
  readonly ofStep?: string;
  readonly invariant?: string;
  /** The length of f. */
  readonly size?: number;
  /** The default is that the search reaches its limit. */
  readonly verdict?: string;
}

const VARIABLES: readonly string[] = ['bag', 'set', 'f', 'x', 'y'];

/** Two processes with a bag and a set of messages. */
function textOf(one: Case): string {
  const {
    definitions = '',
    action,
    sets = 'y',
    value = '0',
    ofStep = '0',
    invariant = 'TRUE',
    size = 2,
  } = one;
  const others = VARIABLES.filter((v) => !sets.split(' ').includes(v));
  return `---- MODULE M ----
EXTENDS Integers, Sequences, FiniteSets, Bags, TLC, TLCExt
VARIABLES ${VARIABLES.join(', ')}
Msg(to, v) == [to |-> to, v |-> v]
Add(b, m) == IF m \\in DOMAIN b THEN [b EXCEPT ![m] = @ + 1] ELSE b @@ (m :> 1)
Drop(b, m) == IF b[m] > 1 THEN [b EXCEPT ![m] = @ - 1] ELSE [k \\in DOMAIN b \\ {m} |-> b[k]]
${definitions}
Init == bag = <<>> /\\ set = {} /\\ f = [i \\in 1..${size} |-> 0] /\\ x = 0 /\\ y = 0
Send(i) == bag' = Add(bag, Msg(3 - i, x)) /\\ UNCHANGED <<set, f, x, y>>
Take(i) == \\E m \\in DOMAIN bag : /\\ m.to = i /\\ bag' = Drop(bag, m) /\\ set' = set \\cup {m}
                                 /\\ f' = [f EXCEPT ![i] = (@ + m.v + 1) % 3] /\\ UNCHANGED <<x, y>>
Tick == x' = (x + 1) % 3 /\\ UNCHANGED <<bag, set, f, y>>
Own == (
${(action ?? `y' = (${value}) % 3`).replaceAll(/^ */gm, '  ')}) /\\ UNCHANGED <<${others.join(', ')}>>
Next == Tick \\/ Own \\/ \\E i \\in 1..2 : ${one.isExclusive ? 'y = 0 /\\ (Send(i) \\/ Take(i))' : 'Send(i) \\/ Take(i)'}
Shown == PrintT(<<${VARIABLES.join(', ')}, ${value}>>)
Stepped == PrintT(${ofStep})
Inv == ${invariant}
====`;
}

function modelOf(one: Case, thresholds: Partial<Thresholds>): Model {
  const config = `INIT Init\nNEXT Next\nINVARIANTS Shown Inv${one.ofStep === undefined ? '' : '\nACTION_CONSTRAINT Stepped'}`;
  return modelAgain(
    {
      cwd: '.',
      spec: { path: 'M.tla', text: textOf(one) },
      config: { path: 'M.cfg', text: config },
      modules: new Map(),
    },
    new Heap(undefined, { ...THRESHOLDS, ...thresholds }),
  );
}

function flattened({ heap }: Model, { size = 2 }: Case): Layout {
  const f = learnShape(heap, [
    sequenceOf(
      heap,
      Array.from({ length: size }, () => heap.int(0)),
    ),
  ]);
  return layoutOf([{ k: 'set', size: 0, pairs: true }, { k: 'set', size: 0 }, f, ATOM, ATOM]);
}

function outcome(
  one: Case,
  thresholds: Partial<Thresholds>,
  isPlain = false,
): Readonly<Record<string, unknown>> {
  const model = modelOf(one, thresholds);
  // Otherwise an EXCEPT outside the domain would be an error, and no warning would be compared.
  model.run.followsTlc = true;
  const printed = new Set<string>();
  const { verdict, message, generated, distinct, actions, trace } = checkModel(model, {
    layout: isPlain ? 'plain' : flattened(model, one),
    maxStates: 500,
    // A search that starts again with another layout prints again.
    onPrint: (text) => printed.add(text),
  });
  const states = trace?.states.map(({ values }) =>
    values.map((value) => model.heap.toText(value)).join(),
  );
  return {
    verdict,
    message,
    generated,
    distinct,
    actions,
    states,
    warnings: [...model.run.warnings.values()],
    printed: [...printed],
  };
}

const EAGER: Partial<Thresholds> = {
  cachedCost: 0,
  valueCost: 0,
  inputCost: 100_000,
  splitAlternative: 0,
  sharedDefinition: 0,
  cacheMisses: 100_000,
};

const SETTINGS: Readonly<Record<string, Partial<Thresholds>>> = {
  'real thresholds': {},
  'everything cached': EAGER,
  'every definition large': {
    ...EAGER,
    inlinedDefinition: 0,
    inlinedAction: 0,
    sharedDefinition: 1000,
    separateRests: 0,
  },
  'little credit': { ...EAGER, cacheMisses: 3, filterResults: 130, segmentChanges: 1 },
  'little room': { ...EAGER, cachedEdges: 150, cachedReads: 6 },
};

const COUNT = 'Count == Cardinality({i \\in 1..2 : f[i] > x})';

const SPLIT: Case = {
  // The whole bag is too much for a cache, so the action is split.
  action: `\\/ y' = BagCardinality(bag) % 2
      \\/ \\E i \\in 1..2 : f[i] > 0 /\\ (y' = f[i] \\/ \\E m \\in set : m.to = i /\\ y' = (m.v + x) % 3)`,
  value: 'Cardinality({i \\in 1..2 : f[i] > x})',
};

const CASES: Readonly<Record<string, Case>> = {
  'a shared definition': {
    definitions: COUNT,
    value: 'Cardinality({i \\in 0..2 : i < Count + y})',
    ofStep: "\\E i \\in 1..2 : Count' = Count + i",
  },
  'a definition that several expressions use': {
    definitions:
      'At(k) == Cardinality({i \\in 1..2 : f[i] + x > k})\nTwice(k) == Cardinality({i \\in 0..k : At(1) > i})',
    action: "\\E i \\in 1..2 : y' = At(1) \\/ y' = Twice(i)",
    value: 'At(1) + Twice(1) + Twice(2)',
  },
  'a recursive function': {
    definitions: 'Sum[i \\in 0..2] == IF i = 0 THEN x ELSE Sum[i - 1] + f[i]',
    action: "y' = Sum[2] % 3 \\/ \\E m \\in set : y' = Sum[m.to] % 3",
    value: 'Sum[2] + Cardinality({i \\in 0..2 : Sum[i] > 1})',
  },
  'a recursive operator and LET': {
    definitions: 'RECURSIVE Up(_)\nUp(i) == IF i = 0 THEN x ELSE Up(i - 1) + f[i]',
    value: 'LET u == Up(2) IN Cardinality({i \\in 0..3 : i > y /\\ u > i})',
  },
  'lazy functions and sets': {
    definitions: `Shift == [n \\in Nat |-> n + x]
Above == {n \\in Nat : n > f[1] + Cardinality({i \\in 1..2 : f[i] > 1})}
Use(g, S) == Cardinality({i \\in 0..3 : g[i] \\in S})`,
    value:
      'Use(Shift, Above) + LET g == [n \\in Nat |-> n + f[2]] IN g[0] + Use(g, {n \\in Nat : n > x})',
  },
  ENABLED: {
    value: "Cardinality({i \\in 1..2 : ENABLED (\\E m \\in set : m.to = i /\\ x' = m.v)})",
  },
  'a composition': {
    action:
      "(y' = f[1] /\\ UNCHANGED <<bag, set, f, x>>) \\cdot (y' = (y + x) % 3 /\\ UNCHANGED <<bag, set, f, x>>)",
  },
  'the level': { value: 'Cardinality({i \\in 1..9 : i < TLCGet("level")})' },
  'reads of the next state in an action': {
    action:
      "f' = [f EXCEPT ![1] = x] /\\ y' = (f'[1] + f'[2]) % 3 /\\ (f' # f \\/ x = 0) /\\ set' = set \\ {Msg(1, x)} /\\ Msg(2, 0) \\notin set'",
    sets: 'f y set',
  },
  'slots that are copied': {
    action: "f' = [i \\in 1..2 |-> f[3 - i]] /\\ y' = IF f = <<1, 0>> THEN 1 ELSE y",
    sets: 'f y',
  },
  'properties of steps': {
    ofStep: `<<x, f, \\A i \\in 1..2 : f'[i] >= f[i] \\/ UNCHANGED x, \\A i \\in 1..2 : f' = f /\\ bag' = bag, Cardinality({i \\in 1..2 : Msg(i, x) \\in set'}),
      Cardinality({m \\in DOMAIN bag' : m.to = 1}), \\E i \\in 1..2 : Cardinality(set') = i, Cardinality({m \\in set' : m.v > x})>>`,
  },
  'filters of messages': {
    value:
      'Cardinality({i \\in 1..2 : \\E m \\in DOMAIN bag : m.to = i /\\ m.v < 2 /\\ bag[m] > f[i]}) + Cardinality({m \\in set : m.to = 1})',
    invariant: '\\A m \\in set : m.to = 1 /\\ m.v = 2 => f[1] + x + y < 7',
  },
  'all messages': {
    value:
      'Cardinality({m \\in set : x < m.v}) + Cardinality(DOMAIN bag) + (IF set = {} THEN 1 ELSE BagCardinality(bag))',
  },
  'a filter that fails on a message that is not reached': {
    value:
      'IF \\E m \\in set : m.to = 1 /\\ x < 3 THEN Cardinality({i \\in 1..2 : \\E m \\in set : 1 \\div (2 - m.to) = 1 /\\ x < 3}) ELSE 0',
  },
  'a filter that overflows the stack on a message that is not reached': {
    definitions: 'RECURSIVE Down(_)\nDown(n) == IF n = 0 THEN 0 ELSE 1 + Down(n - 1)',
    value:
      'IF Msg(1, 0) \\in set THEN Cardinality({i \\in 1..2 : \\E m \\in set : Down(1 - m.to) = 0 /\\ x < 3}) ELSE 0',
  },
  'a filter that fails': {
    value: 'Cardinality({m \\in set : 1 \\div (2 - m.v) = 1 /\\ x < 2})',
    verdict: 'error',
  },
  'nested loops over messages': {
    action:
      "\\E m \\in set : \\E k \\in DOMAIN bag : k.to = m.to /\\ \\E l \\in set : l.v >= m.v /\\ y' = (l.v + bag[k] + x) % 3",
  },
  'a message that is ignored in some states only': {
    action: "\\E m \\in set : m.v = x /\\ y' = m.to",
  },
  'more than 512 loops': {
    action: "\\E i \\in 1..(600 + y) : \\E m \\in set : m.to = i % 300 /\\ y' = m.v",
  },
  'more than 32 slots': {
    action: "f' = [f EXCEPT ![32] = f[33], ![33] = f[34], ![34] = (f[1] + x) % 2]",
    sets: 'f',
    size: 34,
  },
  'more reads than are recorded': { action: "(\\A i \\in 3..9 : f[i] = 0) /\\ y' = x", size: 9 },
  'a lazy value as the result of a cached expression': {
    definitions: `Above(k) == IF \\E i \\in 1..2 : f[i] > k THEN {n \\in Nat : n > x} ELSE {}
RECURSIVE Among(_, _)
Among(S, i) == (IF i \\in S THEN 1 ELSE 0) + (IF i = 0 THEN 0 ELSE Among(S, i - 1))`,
    value: 'Among(Above(0), 2) + y',
  },
  'an input that only the lookup needs, until a loop over messages uses it': {
    definitions: 'Above(k, n) == Cardinality({i \\in 5..k : i > n})',
    action: `y >= 0 /\\ LET c == x + 1 IN \\E i \\in 0..y : Above(f[1], c) = 0 /\\ \\E m \\in set : y' = (c + m.v) % 3`,
  },
  'inputs that are not needed, and would fail, warn or make a string': {
    definitions: 'Unused(k, v) == Cardinality({i \\in 5..k : i = v})',
    action: "y' = (y + 1) % 2",
    value: `<<Unused(y, f[x]), Unused(y, [<<y>> EXCEPT ![x] = 0]), Unused(y, "b" \\o (IF x = 0 THEN "c" ELSE "d")),
      IF y = 1 THEN {(IF i = y THEN "a" ELSE "b") \\o "c" : i \\in 1..2} ELSE {}>>`,
  },
  'a split action': SPLIT,
  'operators on bags': {
    action: `\\/ bag' = (Msg(1, x) :> 2) @@ bag
      \\/ bag' = bag @@ (Msg(2, 0) :> 2)
      \\/ bag' = (bag (-) SetToBag({Msg(1, 0), Msg(2, x)})) (+) SetToBag({Msg(1, 1)})
      \\/ bag' = SetToBag(set) /\\ DOMAIN bag' # DOMAIN bag
      \\/ bag' = [m \\in DOMAIN bag |-> 1] /\\ \\E m \\in DOMAIN bag' : bag'[m] # bag[m]
      \\/ bag # <<>> /\\ bag' = [bag EXCEPT ![Msg(1, 0)] = 1]`,
    sets: 'bag',
  },
  'a bag with a count of zero': {
    action: "bag' = (Msg(1, 1) :> 0) @@ bag \\/ bag' = bag (+) SetToBag({Msg(1, 0)})",
    sets: 'bag',
    verdict: 'error',
  },
  'a bag that is a sequence or a record for a while': {
    action: `\\/ bag = <<>> /\\ y = 0 /\\ y' = 1 /\\ (bag' = bag @@ (2 :> 1) \\/ bag' = bag @@ ("b" :> 1))
      \\/ y = 1 /\\ y' = 2 /\\ bag' = IF ToString(bag) = ToString(2 :> 1) THEN (1 :> 3) @@ bag ELSE bag (+) ("a" :> 2)
      \\/ y = 2 /\\ y' = 0 /\\ bag' = bag (-) bag`,
    sets: 'bag y',
    isExclusive: true,
  },
  'a key that cannot be compared': {
    action: "x = 2 /\\ bag' = bag @@ (7 :> 1)",
    sets: 'bag',
    verdict: 'error',
  },
  'removing a key that cannot be compared': {
    action: "bag' = [k \\in DOMAIN bag \\ {7} |-> bag[k]]",
    sets: 'bag',
    verdict: 'error',
  },
  'an error after other steps': {
    action: "y' = 1 \\/ \\E m \\in set : y' = 2 \\div (2 - m.v)",
    verdict: 'error',
  },
  'a violation before an error in a shared definition': {
    definitions: 'Failing == Cardinality({i \\in 1..2 : i \\div (2 - x) > 9})',
    action: "f[1] = 0 /\\ (y' = 1 \\/ y' = Failing)",
    invariant: 'y = 0 \\/ x < 2',
    verdict: 'safety',
  },
  'an error in a recursive function of functions': {
    definitions:
      'Table[i \\in 0..1] == [j \\in 0..1 |-> IF i = 0 THEN 1 \\div (2 - j * x) ELSE Table[0][j]]',
    action: "y' = Table[0][0]",
    verdict: 'error',
  },
  'an error that AssertError catches': {
    definitions: 'Failing == Cardinality({i \\in 1..2 : Assert(f[i] < 2, "big")})',
    value: 'Cardinality({i \\in 1..2 : AssertError("Assertion failed: \\"big\\"", Failing)})',
  },
  'the order of new strings': {
    action: `f[1] = 0 /\\ (y' = 1 \\/ y' = Len("b" \\o ToString(x)))`,
    value: 'IF y = 1 THEN {"a" \\o ToString(x), "b" \\o ToString(x)} ELSE {}',
  },
  'a warning after the violation': {
    action: "x = 2 /\\ (y' = 9 \\/ y' = [f EXCEPT ![x + 1] = 0][1])",
    invariant: 'y < 9',
    verdict: 'safety',
  },
};

describe('cached searches', () => {
  it.each(Object.entries(CASES))(
    'a model check gives the same result with and without the cache of successor states (case: %s)',
    (_, one) => {
      const expected = outcome(one, { cachedEdges: 0 }, true);
      expect(expected['verdict'], String(expected['message'])).toBe(one.verdict ?? 'incomplete');
      for (const [name, thresholds] of Object.entries(SETTINGS))
        expect(outcome(one, thresholds), name).toEqual(expected);

      // A cache by values may pause between any two evaluations.
      let seed = 1;
      const isUsed = vi.spyOn(CacheSite.prototype, 'isUsed').mockImplementation(() => {
        seed = (seed * 48_271) % (2 ** 31 - 1);
        return seed % 2 === 0;
      });
      onTestFinished(() => isUsed.mockRestore());
      expect(outcome(one, EAGER), 'random pauses').toEqual(expected);
    },
  );
});

describe('the cache settings of these tests', () => {
  afterEach(() => void vi.restoreAllMocks());

  it('with default settings, a model check takes more than 75% of its successor states from the cache instead of computing them', () => {
    const emit = vi.spyOn(StepRecorder.prototype, 'emit');
    const { generated } = outcome({}, {});
    expect(emit.mock.calls.length).toBeLessThan(Number(generated) / 4);
  });

  it('if an action A \\/ B is unsuitable for caching as a whole, the checker caches the successor states of A and B separately', () => {
    const alternative = vi.spyOn(StepRecorder.prototype, 'alternative');
    outcome(SPLIT, EAGER);
    expect(alternative.mock.results.some(({ value }) => value !== RUN_ALL)).toBe(true);
  });

  it('the cache of successor states is switched off for a while after too many cache misses', () => {
    const isPaused = vi.spyOn(Credit.prototype, 'isPaused');
    outcome(SPLIT, SETTINGS['little credit'] ?? {});
    expect(isPaused).toHaveReturnedWith(true);
  });

  it('the cache of successor states is cleared when it reaches its size limit', () => {
    const clear = vi.spyOn(DecisionTrees.prototype, 'clear');
    outcome(SPLIT, SETTINGS['little room'] ?? {});
    expect(clear).toHaveBeenCalled();
  });
});
