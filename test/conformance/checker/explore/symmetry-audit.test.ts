import { describe, expect, it } from 'vitest';
import { type CheckOptions, checkModel } from '../../../../conformance/checker/index.ts';
import { loaded } from '../../engines/embedded/support.ts';
import { counters } from './symmetric-counters.ts';

function check(definitions: string, lines: string, options?: CheckOptions) {
  return checkModel(loaded(...counters(definitions, lines)).model, options);
}

const NEXT = 'Next == Count\n';

describe('a false SYMMETRY', () => {
  it.each([
    [
      'the action Jump',
      "Jump == x[Last] = 3 /\\ x' = [x EXCEPT ![Last] = 0]\nNext == Count \\/ Jump",
    ],
    ['the action Next', 'Next == \\E n \\in Node : (n = Last => x[n] < 3) /\\ Tick(n)'],
    [
      'the invariant P',
      `${NEXT}P == x[Last] = 2 => \\E n \\in Node \\ {Last} : x[n] > 0`,
      'INVARIANT P',
    ],
    ['the constraint P', `${NEXT}P == x[Last] < 3`, 'CONSTRAINT P'],
    ['the constraint P', `${NEXT}P == x'[Last] < 3`, 'ACTION_CONSTRAINT P'],
    ['the action property P', `${NEXT}P == [][x'[Last] = 2 => Sum > 1]_x`, 'PROPERTY P'],
    ['the VIEW P', `${NEXT}P == <<x, x[Last]>>`, 'VIEW P'],
    ['an expression', `${NEXT}P == Assert(x[Last] = 1 => Sum > 1, "alone")`, 'INVARIANT P'],
  ])('is refused for %s: %s', (part, definitions, lines = '') => {
    const { verdict, error, trace } = check(definitions, lines);

    expect(verdict).toBe('error');
    expect(error?.errorClass).toBe('config');
    expect(error?.message).toMatch(new RegExp(`^SYMMETRY Sym does not hold for .*${part}`));
    expect(error?.message).toMatch(/permuted \(\w becomes \w, \w becomes \w/);
    expect(trace?.states.length).toBeGreaterThan(0);
  });

  it('is refused for an invariant that is false only outside the constraint', () => {
    const definitions = `${NEXT}Small == \\A n \\in Node : x[n] < 3\nP == x[Last] = 3 => Sum > 3`;
    const { error } = check(definitions, 'CONSTRAINT Small INVARIANT P');
    expect(error?.message).toContain('does not hold for the invariant P');
  });

  it('is refused if only a permuted state is a deadlock', () => {
    const definitions = `Stay == (Sum = 0 \\/ x[Last] = 0) /\\ UNCHANGED x
      Next == (Sum = 0 /\\ Count) \\/ Stay`;
    expect(check(definitions, '').verdict).toBe('ok');
    expect(check(definitions, '', { checkDeadlock: true }).error?.message).toContain('action Stay');
  });

  it('does not outrank a deadlock that the search has reached', () => {
    const definitions = 'Next == (Sum = 0 \\/ x[Last] > 0) /\\ Count';
    expect(check(definitions, '', { checkDeadlock: true }).verdict).toBe('deadlock');
  });

  it('is refused with the audit off', () => {
    const { error } = check(`${NEXT}P == x[Last] < 3`, 'CONSTRAINT P', { audit: 'off' });
    expect(error?.message).toContain('SYMMETRY Sym does not hold');
  });

  it('is trusted by a run that follows TLC', () => {
    const { model } = loaded(...counters(`${NEXT}P == x[Last] < 3`, 'CONSTRAINT P'));
    model.run.followsTlc = true;
    expect(checkModel(model).verdict).toBe('ok');
  });

  it('hides no initial state from a property', () => {
    const [body, cfg] = counters(
      `${NEXT}One == \\E m \\in Node : x = [n \\in Node |-> IF n = m THEN 1 ELSE 0]
       P == x[Last] = 0 /\\ [][TRUE]_x`,
      'PROPERTY P',
    );
    const result = checkModel(loaded(body, cfg.replace('INIT Init', 'INIT One')).model);
    expect(result).toMatchObject({ verdict: 'safety', property: 'P' });
  });

  it('does not matter if a temporal property makes the search visit all states', () => {
    const definitions = `${NEXT}P == x[Last] = 1 => Sum > 1\nLive == []<>(Sum >= 0)`;
    expect(check(definitions, 'PROPERTY Live CONSTRAINT P').verdict).toBe('ok');
    expect(check(definitions, 'PROPERTY Live INVARIANT P').verdict).toBe('safety');
  });
});

describe('a SYMMETRY that hides nothing', () => {
  it.each([
    ['a symmetric specification', NEXT, ''],
    [
      'a CHOOSE among values that the state does not tell apart',
      'Next == Tick(CHOOSE n \\in Node : \\A m \\in Node : x[n] <= x[m])',
      '',
    ],
    [
      'a CHOOSE whose result is only used for a maximum',
      'Next == x[CHOOSE n \\in Node : \\A m \\in Node : x[n] >= x[m]] < 3 /\\ Count',
      '',
    ],
    ['a step that changes nothing', 'Next == Count \\/ (x[Last] = 0 /\\ UNCHANGED x)', ''],
    ['a constraint on the level', `${NEXT}P == TLCGet("level") < 6`, 'CONSTRAINT P'],
    ['a VIEW that is evaluated', `${NEXT}P == [n \\in Node |-> x[n] % 3]`, 'VIEW P'],
  ])('passes for %s, with the counts of an untested search', (_, definitions, lines) => {
    const options = { coverage: true, audit: 'all' } as const;
    const { generated, distinct, coverage } = check(definitions, lines, {
      ...options,
      trustsSymmetry: true,
    });

    expect(check(definitions, lines, options)).toMatchObject({
      verdict: 'ok',
      generated,
      distinct,
      coverage,
      audit: { permuted: distinct },
    });
  });

  it('passes if only the initial predicate singles out a value', () => {
    const [body, cfg] = counters(
      `${NEXT}One == x = [n \\in Node |-> IF n = Last THEN 1 ELSE 0]`,
      '',
    );
    const { model } = loaded(body, cfg.replace('INIT Init', 'INIT One'));
    const result = checkModel(model, { audit: 'all' });
    expect(result).toMatchObject({ verdict: 'ok', audit: { permuted: result.distinct } });
  });

  it.each(['x', '[n \\in Node |-> x[n] + 1]'])(
    'passes if only a variable outside the VIEW %s singles out a value',
    (view) => {
      const [body, cfg] = counters(
        `Start == Init /\\ note = a
         Next == Count /\\ note' = CHOOSE n \\in Node : x'[n] > 0
         Shown == ${view}`,
        'VIEW Shown',
      );
      const { model } = loaded(
        body.replace('VARIABLE x', 'VARIABLES note, x'),
        cfg.replace('INIT Init', 'INIT Start'),
      );
      expect(checkModel(model).verdict).toBe('ok');
    },
  );

  it('is named as untested if the specification makes random choices', () => {
    const { verdict, audit } = check('Next == Tick(RandomElement(Node))', '');
    expect(verdict).toBe('ok');
    expect(audit?.unevaluated.map(({ name }) => name)).toContain('SYMMETRY Sym');
  });
});

describe('the form of a model', () => {
  const auditOf = (formula: string) =>
    check(
      String.raw`Max(S) == CHOOSE i \in S : \A j \in S : i >= j
Any2(S, T) == CHOOSE i \in S : \A j \in T : i >= j
Apply(F(_), v) == F(v)
First(S) == CHOOSE n \in S : TRUE
RECURSIVE Down(_), Up(_)
Down(i) == IF i = 0 THEN Last ELSE Up(i - 1)
Up(i) == Down(i)
Next == Count /\ (TRUE \/ ${formula})`,
      '',
    ).audit;

  it.each([
    String.raw`\A n \in {a, b, c} : x[n] < 9`,
    String.raw`Max({x[n] : n \in Node}) > 0`,
    String.raw`\E n \in Node : (CHOOSE i \in 0 .. 9 : x[n] <= i) > 0`,
    'LET unused == x[Last] IN x = x',
  ])('needs no sample with %s', (formula) => {
    expect(auditOf(formula)).toMatchObject({ symmetricByForm: true });
    expect(auditOf(formula)?.permuted).toBeUndefined();
  });

  it.each([
    'x[a] > 0',
    String.raw`\A n \in {a, b} : x[n] < 9`,
    String.raw`x \in [Node \ {Last} -> Nat]`,
    'x[First(Node)] > 0',
    'x[Apply(First, DOMAIN x)] > 0',
    String.raw`x[Apply(LAMBDA S : CHOOSE n \in S : TRUE, DOMAIN x)] > 0`,
    'x[Any2(DOMAIN x, {})] > 0',
    String.raw`\E n \in Node : x[Up(x[n])] > 0`,
    String.raw`\E n \in Node : ToString(n) = "a" /\ x[n] > 0`,
    String.raw`ENABLED (x' = [x EXCEPT ![b] = 0])`,
  ])('needs a sample with %s', (formula) => {
    expect(auditOf(formula)?.permuted).toBeGreaterThan(0);
  });
});

it.each([9, 13, 17])('a small search finds an asymmetry that only one state shows (%i)', (n) => {
  const definitions = `Rare == x[Last] = ${n} /\\ {x[n] : n \\in Node} = {9, 13, 17}
    Next == Count
    Safe == ~Rare`;
  const { model } = loaded(...counters(definitions, 'INVARIANT Safe', 20));
  // The search itself finds the violation if it happens to keep that permutation.
  expect(checkModel(model).message).toMatch(/invariant Safe/i);
});

describe('the sample of a large search', () => {
  const large = (definitions: string, lines: string, options?: CheckOptions) =>
    checkModel(loaded(...counters(definitions, lines, 60)).model, options);

  it('grows slowly, and is the same in every run', () => {
    const definitions = 'Next == Count /\\ Sum >= 0';
    const { distinct, audit } = large(definitions, '');
    const smaller = checkModel(loaded(...counters(definitions, '', 40)).model);
    const more = (audit?.permuted ?? Infinity) - (smaller.audit?.permuted ?? 0);
    expect(more).toBeLessThan((distinct - smaller.distinct) / 50);
    expect(large(definitions, '').audit).toEqual(audit);
  });

  it('has the first state in which an action takes a step', () => {
    const definitions = `Rare == {x[n] : n \\in Node} = {31, 40, 52}
      Jump == Rare /\\ x' = [x EXCEPT ![Last] = 0]
      Next == Count \\/ Jump`;
    expect(large(definitions, '').error?.message).toContain('the action Jump');
  });
});
