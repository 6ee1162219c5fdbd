import { describe, expect, it } from 'vitest';
import { TlaError } from '../../../../conformance/checker/published.ts';
import { ENGINE_NAMES } from '../../../../conformance/engines/engine.ts';
import type { Expected } from '../../../../conformance/runner/project/config-model.ts';
import {
  type Comparison,
  compare,
  type Outcome,
  outcomeOf,
} from '../../../../conformance/workflows/crosscheck/compare.ts';
import { answer, fake, violation, type Words } from './fakes.ts';

interface Said {
  readonly embedded?: Words;
  readonly tlc?: Words;
  readonly apalache?: Words;
  readonly record?: Expected;
  readonly workers?: number;
}

function comparison({ record, workers = 1, ...said }: Said): Comparison {
  const outcomes = Object.fromEntries(
    ENGINE_NAMES.flatMap((name): (readonly [string, Outcome])[] => {
      const words = said[name];
      return words === undefined
        ? []
        : [[name, outcomeOf(answer(name, words), fake(name).capabilities)]];
    }),
  );
  return compare(outcomes, record, workers);
}

/** The differing fields, with each engine's value. */
const differences = (said: Said) =>
  comparison(said).differences.map(({ field, values }) => [field, values]);

const error = (errorClass: 'parse' | 'evaluation' | 'unsupported'): Words => ({
  verdict: 'error',
  error: new TlaError(errorClass, 'wrong'),
  complete: false,
  generated: undefined,
  distinct: undefined,
  depth: undefined,
});

describe('two exhaustive engines', () => {
  it('a cross-check passes if TLC and the built-in checker report the same success, violation or parse error', () => {
    for (const words of [{}, violation, error('parse')]) {
      expect(comparison({ embedded: words, tlc: words })).toEqual({
        verdict: 'agree',
        differences: [],
        compared: ['embedded', 'tlc'],
      });
    }
  });

  it.each(['generated', 'distinct', 'depth'] as const)(
    'a cross-check fails if TLC and the built-in checker report different values for the statistic "%s"',
    (field) => {
      for (const words of [{}, violation]) {
        const values = { embedded: answer('embedded', words)[field], tlc: 3 };
        expect(comparison({ embedded: words, tlc: { ...words, [field]: 3 } })).toMatchObject({
          verdict: 'disagree',
          differences: [{ field, values }],
        });
        // A count that one engine does not report is not compared.
        expect(comparison({ embedded: words, tlc: { ...words, [field]: undefined } }).verdict).toBe(
          'agree',
        );
      }
    },
  );

  it('if one model checker passes and another finds a violation, only that difference is reported, not their state counts', () => {
    expect(differences({ embedded: {}, tlc: violation })).toEqual([
      ['verdict', { embedded: 'ok', tlc: 'safety' }],
    ]);
    expect(
      differences({ embedded: violation, tlc: { ...violation, verdict: 'deadlock' } }),
    ).toEqual([['verdict', { embedded: 'safety', tlc: 'deadlock' }]]);
    expect(
      differences({ embedded: { ...violation, verdict: 'liveness' }, tlc: violation }),
    ).toHaveLength(1);
    expect(differences({ embedded: error('parse'), tlc: error('evaluation') })).toEqual([
      ['verdict', { embedded: 'error (parse)', tlc: 'error (evaluation)' }],
    ]);
    expect(
      differences({ embedded: { ...violation, verdict: 'assumption' }, tlc: {} }),
    ).toHaveLength(1);
  });

  it('a cross-check reports a difference if two model checkers name different violated invariants or counterexample lengths', () => {
    expect(differences({ embedded: violation, tlc: { ...violation, property: 'Other' } })).toEqual([
      ['property', { embedded: 'Inv', tlc: 'Other' }],
    ]);
    expect(differences({ embedded: violation, tlc: { ...violation, states: 5 } })).toEqual([
      ['trace', { embedded: 4, tlc: 5 }],
    ]);
    expect(
      comparison({ embedded: violation, tlc: { ...violation, property: undefined } }).verdict,
    ).toBe('agree');
  });

  it('two model checkers that find the same liveness property violated agree, even if their state counts and trace lengths differ', () => {
    const lasso: Words = { ...violation, verdict: 'liveness' };
    expect(
      differences({
        embedded: lasso,
        tlc: { ...lasso, generated: 1, distinct: 2, depth: 3, states: 9 },
      }),
    ).toEqual([]);
    expect(differences({ embedded: lasso, tlc: { ...lasso, property: 'Other' } })).toHaveLength(1);
  });

  it('a multi-threaded cross-check does not fail when the two model checkers report different search depths', () => {
    const workers = 2;
    const other: Words = {
      ...violation,
      verdict: 'deadlock',
      property: 'Other',
      generated: 1,
      distinct: 2,
      depth: 3,
      states: 9,
    };
    expect(comparison({ embedded: violation, tlc: other, workers })).toMatchObject({
      verdict: 'agree',
      compared: ['embedded', 'tlc'],
    });
    expect(differences({ embedded: {}, tlc: { depth: 8 }, workers })).toEqual([]);
    expect(differences({ embedded: {}, tlc: { distinct: 41 }, workers })).toEqual([
      ['distinct', { embedded: 40, tlc: 41 }],
    ]);
    expect(differences({ embedded: {}, tlc: { generated: 101 }, workers })).toHaveLength(1);
    expect(differences({ embedded: {}, tlc: violation, workers })).toEqual([
      ['verdict', { embedded: 'ok', tlc: 'violated' }],
    ]);
  });
});

describe('incomplete comparisons', () => {
  it.each([
    ['one engine', { embedded: {} }],
    ['one engine and the record', { embedded: {}, record: { verdict: 'ok' } }],
    ['a limit that was reached', { embedded: {}, tlc: { verdict: 'incomplete', complete: false } }],
    ['a search that says ok and is not complete', { embedded: {}, tlc: { complete: false } }],
    ['a model that one engine does not support', { embedded: {}, tlc: error('unsupported') }],
    ['a bounded search without a bound', { embedded: {}, apalache: {} }],
    ['a bounded engine that refuses the model', { embedded: {}, apalache: error('parse') }],
  ] as const)(
    'a cross-check is inconclusive if fewer than two model checkers give a definite result (case: %s)',
    (_, said: Said) => {
      expect(comparison(said)).toEqual({ verdict: 'incomplete', differences: [], compared: [] });
    },
  );

  it('a cross-check is inconclusive if Apalache crashed, even if TLC and the built-in model checker agree', () => {
    const outcomes = {
      embedded: outcomeOf(answer('embedded'), fake('embedded').capabilities),
      tlc: outcomeOf(answer('tlc'), fake('tlc').capabilities),
      apalache: { kind: 'failed', why: 'killed', output: '' },
    } as const;
    expect(compare(outcomes, undefined, 1)).toMatchObject({
      verdict: 'incomplete',
      compared: ['embedded', 'tlc'],
    });
  });
});

describe('the recorded result', () => {
  const record: Expected = {
    verdict: 'safety',
    property: 'Inv',
    generated: 50,
    distinct: 20,
    depth: 4,
    trace: 4,
  };

  it("a cross-check passes if TLC and the built-in model checker both match the model's recorded result", () => {
    expect(comparison({ embedded: violation, tlc: violation, record }).verdict).toBe('agree');
  });

  it.each([
    ['verdict', { verdict: 'deadlock' }],
    ['property', { property: 'Other' }],
    ['generated', { generated: 51 }],
    ['distinct', { distinct: 21 }],
    ['depth', { depth: 5 }],
    ['trace', { trace: 5 }],
  ] as const)(
    'a cross-check fails if the model checkers\' result differs from the model\'s recorded result in the field "%s"',
    (field, changed) => {
      const result = comparison({
        embedded: violation,
        tlc: violation,
        record: { ...record, ...changed },
      });
      expect(result.verdict).toBe('disagree');
      expect(result.differences.map((d) => d.field)).toEqual([field]);
      // The recorded result is also compared with a single engine.
      expect(comparison({ embedded: violation, record: { ...record, ...changed } }).verdict).toBe(
        'disagree',
      );
    },
  );
});

describe('a bounded engine', () => {
  const within = (bound: number): Words => ({
    bound,
    generated: undefined,
    distinct: undefined,
    depth: bound,
  });

  it('a depth-limited checker and an exhaustive checker agree if neither finds a violation', () => {
    expect(comparison({ embedded: {}, apalache: within(5) })).toMatchObject({
      verdict: 'agree',
      compared: ['embedded', 'apalache'],
    });
  });

  it('a depth-limited checker that misses a violation counts as disagreeing only if the violation is within its limit', () => {
    // Four states are three steps.
    expect(differences({ embedded: violation, apalache: within(3) })).toEqual([
      ['verdict', { apalache: 'ok within 3 steps', embedded: 'safety after 3 steps' }],
    ]);
    expect(comparison({ embedded: violation, apalache: within(2) }).verdict).toBe('agree');
    expect(
      comparison({ embedded: { ...violation, trace: undefined }, apalache: within(9) }).verdict,
    ).toBe('incomplete');
  });

  it('if only Apalache finds a violation, a cross-check reports a disagreement with both TLC and the built-in checker', () => {
    expect(differences({ embedded: {}, tlc: {}, apalache: violation })).toEqual([
      ['verdict', { apalache: 'safety after 3 steps', embedded: 'ok' }],
      ['verdict', { apalache: 'safety after 3 steps', tlc: 'ok' }],
    ]);
    expect(differences({ apalache: violation, record: { verdict: 'ok' } })).toHaveLength(1);
  });

  it('a cross-check fails if Apalache finds a 2-step counterexample where breadth-first search says that the shortest has 3 steps', () => {
    expect(differences({ embedded: violation, apalache: { ...violation, states: 3 } })).toEqual([
      ['trace', { apalache: 'safety after 2 steps', embedded: 'safety after 3 steps' }],
    ]);
    expect(
      comparison({ embedded: violation, apalache: { ...violation, property: 'Other', states: 6 } })
        .verdict,
    ).toBe('agree');
    expect(comparison({ embedded: violation, apalache: violation })).toMatchObject({
      verdict: 'agree',
      compared: ['embedded', 'apalache'],
    });
  });

  it('a cross-check is inconclusive, not failed, if Apalache misses a violation but did not check every property', () => {
    const partial: Words = { ...within(9), complete: false };
    expect(comparison({ embedded: {}, apalache: partial })).toMatchObject({
      verdict: 'agree',
      compared: ['embedded', 'apalache'],
    });
    expect(comparison({ embedded: violation, apalache: partial })).toMatchObject({
      verdict: 'incomplete',
      differences: [],
      compared: [],
    });
  });

  it('if Apalache ran without deadlock checking, a cross-check excuses it for missing a deadlock, but not an invariant violation', () => {
    const apalache: Words = { ...within(9), complete: false, unchecked: ['deadlock'] };
    expect(comparison({ embedded: { ...violation, verdict: 'deadlock' }, apalache })).toMatchObject(
      { differences: [], compared: [] },
    );
    expect(comparison({ embedded: violation, apalache }).verdict).toBe('disagree');
  });

  it('a depth-limited checker that misses a liveness violation does not count as disagreeing', () => {
    expect(
      comparison({ embedded: {}, apalache: { ...violation, verdict: 'liveness' } }),
    ).toMatchObject({
      verdict: 'incomplete',
      differences: [],
    });
    expect(
      comparison({ embedded: { ...violation, verdict: 'liveness' }, apalache: within(9) }),
    ).toMatchObject({
      verdict: 'incomplete',
      differences: [],
    });
  });

  it('a pass from a depth-limited checker does not hide a disagreement between the other checkers', () => {
    expect(comparison({ embedded: {}, tlc: { distinct: 3 }, apalache: within(5) }).verdict).toBe(
      'disagree',
    );
  });
});
