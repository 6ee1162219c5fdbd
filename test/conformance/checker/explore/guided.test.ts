import { expect, it } from 'vitest';
import {
  type SimulateOptions,
  simulateModel,
} from '../../../../conformance/checker/explore/simulate.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';

/**
 * Each process climbs a ladder, and a crash puts all of them back at the bottom. Uniform walks do
 * not get far.
 */
function simulate(
  definitions: string,
  config: string,
  options: Partial<SimulateOptions> = {},
  processes = '{a, b, c}',
) {
  const text = String.raw`---- MODULE M ----
EXTENDS Integers, Sequences, TLC
CONSTANT P
VARIABLES rung, noise
Bottom == [p \in P |-> "r0"]
Done == \A p \in P : rung[p] = "r8"
Init == rung = Bottom /\ noise \in 0 .. 20
Climb(p) == \E n \in 0 .. 7 : rung[p] = "r" \o ToString(n) /\ rung' = [rung EXCEPT ![p] = "r" \o ToString(n + 1)] /\ UNCHANGED noise
Crash == ~Done /\ rung' = Bottom /\ \E k \in 1 .. 40 : noise' = (40 * noise + k) % 1000003
Step == Crash \/ \E p \in P : Climb(p)
Names == {"r1", "r2", "r3", "r4", "r5", "r6", "r7"}
${definitions}
====`;
  const cfg = `CONSTANT P = ${processes} INIT Init ${config.includes('NEXT') ? '' : 'NEXT Step'} ${config}`;
  const model = loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: cfg }, () => undefined);
  return simulateModel(model, { runs: 100, depth: 60, seed: 1, guided: true, ...options });
}

it('unguided random simulation misses a violation that takes 24 specific steps to reach', () => {
  expect(simulate('Inv == ~Done', 'INVARIANT Inv', { guided: false }).verdict).toBe('ok');
});

it.each(['{a, b, c}', '{"a", "b", "c"}', '{1, 2, 3}'])(
  'a simulation steered towards rare states finds a violation that takes 24 specific steps to reach (process ids %s)',
  (processes) => {
    const { verdict, trace, audit } = simulate('Inv == ~Done', 'INVARIANT Inv', {}, processes);
    expect([verdict, trace?.states.length, audit?.confirmed]).toEqual(['safety', 25, true]);
  },
);

it.each([
  ['a violated action property', "Prop == [][~Done']_rung", 'PROPERTY Prop', 'safety'],
  ['a deadlock', '', '', 'deadlock'],
  ['an error in an invariant', 'Inv == Done => 1 \\div 0 = noise', 'INVARIANT Inv', 'error'],
  [
    'an error in an action',
    "Next == Step \\/ (Done /\\ noise' = <<>>[noise] /\\ UNCHANGED rung)",
    'NEXT Next',
    'error',
  ],
])(
  'a simulation steered towards rare states finds a problem far from the initial state (problem: %s)',
  (_, definitions, config, verdict) => {
    expect(simulate(definitions, config).verdict).toBe(verdict);
  },
);

it('a simulation steered towards rare states does not go beyond the CONSTRAINT or the depth limit', () => {
  const low = 'Low == \\A p \\in P : rung[p] # "r3"\nInv == \\A p \\in P : rung[p] # "r4"';
  expect(simulate(low, 'INVARIANT Inv', { runs: 10 }).verdict).toBe('safety');
  expect(simulate(low, 'INVARIANT Inv CONSTRAINT Low', { runs: 10 }).verdict).toBe('ok');
  expect(simulate(low, 'INVARIANT Inv', { runs: 10, depth: 3 })).toMatchObject({
    verdict: 'ok',
    depth: 4,
  });
});

it('guided simulation is repeatable for one seed, and differs between seeds', () => {
  const generated = (seed: number) => simulate('', '', { runs: 3, seed }).generated;
  expect(generated(1)).toBe(generated(1));
  expect(generated(2)).not.toBe(generated(1));
});

it('a simulation steered towards rare states rejects a specification that calls RandomElement', () => {
  expect(() => simulate('Inv == RandomElement(0 .. noise) >= 0', 'INVARIANT Inv')).toThrow(
    'random operators',
  );
});
