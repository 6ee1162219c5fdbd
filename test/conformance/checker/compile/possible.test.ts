/**
 * Tests the static analysis of which variables decide whether an action is enabled, and confirms it
 * on the states of our models.
 */

import { describe, expect, test } from 'vitest';
import { multiPaxosCore } from '../../../../conformance/bindings/multi-paxos/core.ts';
import { multiPaxosStepBinding } from '../../../../conformance/bindings/multi-paxos/step.ts';
import { pullRaftCore } from '../../../../conformance/bindings/pull-raft/core.ts';
import { pullRaftStepBinding } from '../../../../conformance/bindings/pull-raft/step.ts';
import { raftCore } from '../../../../conformance/bindings/raft/core.ts';
import { raftStepBinding } from '../../../../conformance/bindings/raft/step.ts';
import { decisiveVariables } from '../../../../conformance/checker/compile/actions/possible.ts';
import { Analysis } from '../../../../conformance/checker/compile/analysis/analysis.ts';
import type { Program } from '../../../../conformance/checker/compile/program/program.ts';
import { withProgram } from '../../../../conformance/checker/explore/stepper.ts';
import { loadModel } from '../../../../conformance/checker/published.ts';
import { withoutProperties } from '../../../../conformance/checker/semantics/model.ts';
import {
  type AnyBinding,
  anyBinding,
  isDeclared,
  type OpenBinding,
} from '../../../../conformance/runner/compare/binding.ts';
import type { Pair } from '../../../../conformance/runner/compare/paired-states.ts';
import type { Sides } from '../../../../conformance/runner/compare/sides.ts';
import { DeclaredSides } from '../../../../conformance/runner/declared/sides.ts';
import { loadSpec } from '../../../../conformance/runner/project/spec-files.ts';
import type { Tagged } from '../../../../src/core/index.ts';
import { lockstep } from '../../runner/compare/at-once.ts';
import { root } from '../../runner/replay/missing-term.ts';

/** The names of the variables that decide whether the action is enabled. */
function deciding(action: string): readonly string[] | undefined {
  const text = `---- MODULE M ----
EXTENDS Naturals, TLC
VARIABLES x, y, msgs
vars == <<x, y, msgs>>
others == <<y, msgs>>
Send(m) == msgs' = msgs \\cup {m}
Heard == \\E m \\in msgs : m = y
Init == x = 0 /\\ y = 0 /\\ msgs = {}
Next == ${action}
====
`;
  const model = loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: 'INIT Init\nNEXT Next\n' },
    () => undefined,
  );
  if (model.next === undefined) throw new Error('no next-state relation');
  const found = decisiveVariables(new Analysis(model), model.next.x);
  return found?.map((v) => model.module.variables[v]?.name ?? '').sort();
}

describe('the variables that decide whether an action is enabled', () => {
  test.each([
    ["x > 0 /\\ x' = y /\\ UNCHANGED others", ['x']],
    ['x > 0 /\\ Send(x) /\\ UNCHANGED <<x, y>>', ['x']],
    ['UNCHANGED vars', []],
    ["Heard /\\ x' = 1 /\\ UNCHANGED others", ['msgs', 'y']],
    ["\\E m \\in msgs : x' = m /\\ UNCHANGED others", ['msgs']],
    ["(IF y = 0 THEN x' = 1 ELSE x > 3 /\\ x' = 2) /\\ UNCHANGED others", ['x', 'y']],
    ["(x' = 1 \\/ (y = 1 /\\ x' = 2)) /\\ UNCHANGED others", ['y']],
    ['LET few == x < 3 IN few /\\ Send(y) /\\ UNCHANGED <<x, y>>', ['x', 'y']],
  ])(
    'static analysis lists the variables that can affect whether an action is enabled: %s',
    (action, variables) => {
      expect(deciding(action)).toEqual(variables);
    },
  );

  test.each([
    ['a condition on the next state', "x' = y /\\ x' > 0 /\\ UNCHANGED others"],
    ['a second value, which is a condition', 'Send(1) /\\ Send(2) /\\ UNCHANGED <<x, y>>'],
    ['a variable that stays, and gets a value', "x' = y /\\ UNCHANGED vars"],
    ['one of several values', "x' \\in msgs /\\ UNCHANGED others"],
    ['registers', 'TLCGet(1) = 0 /\\ UNCHANGED vars'],
    [
      'a condition on what is sent',
      "Send(x) /\\ (\\A m \\in msgs' : m < 3) /\\ UNCHANGED <<x, y>>",
    ],
  ])(
    'static analysis gives up on finding which variables enable an action that is too complex (it has %s)',
    (_, action) => {
      expect(deciding(action)).toBeUndefined();
    },
  );
});

/** Is a step with this label possible in a state? */
function isPossible<S, A extends Tagged>(
  program: Program,
  sides: Sides<S, A>,
  pair: Pair<S>,
  label: number,
): boolean {
  let successors = 0;
  program.setSink({
    action: -1,
    steps: false,
    offer: () => {
      successors += 1;
      return false;
    },
    take: () => {},
  });
  sides.load(pair);
  for (const instance of sides.instancesOf(label)) program.step(instance);
  return successors > 0;
}

/**
 * Tests whether each action is enabled in the first states of a model, and compares states that
 * agree on the deciding variables.
 */
function answersOf<S, A extends Tagged>(
  program: Program,
  binding: OpenBinding<S, A>,
): { same: number; different: number; possible: number } {
  const states: S[] = [];
  lockstep(program, binding, { maxStates: 600 }, ({ state }) => void states.push(state));
  if (!isDeclared(binding)) throw new Error('The test needs a binding from anyBinding');
  const sides = new DeclaredSides(program, binding);
  const known = new Map<unknown, Map<number, boolean>>();
  const found = { same: 0, different: 0, possible: 0 };
  for (const pair of states.map((state) => sides.pair(state)))
    sides.instanceOfLabel.forEach((_, label) => {
      const decider = sides.deciderOf(label);
      if (decider === undefined) return;
      const answers = known.get(pair.parts[decider]) ?? new Map<number, boolean>();
      known.set(pair.parts[decider], answers);
      const before = answers.get(label);
      const now = isPossible(program, sides, pair, label);
      answers.set(label, now);
      if (now) found.possible += 1;
      if (before !== undefined) found[before === now ? 'same' : 'different'] += 1;
    });
  return found;
}

describe('the models of running servers', () => {
  test.each<[string, AnyBinding, string]>([
    ['raft', anyBinding(raftStepBinding(raftCore)), 'MCRaft_step'],
    ['pull-raft', anyBinding(pullRaftStepBinding(pullRaftCore)), 'MCPullRaft_step'],
    ['multi-paxos', anyBinding(multiPaxosStepBinding(multiPaxosCore)), 'MCMultiPaxos_step'],
  ])(
    'an action is enabled in both of two states or in neither, if the variables that its guards read are equal in both (protocol %s)',
    async (protocol, binding, config) => {
      const { model } = await loadSpec(root, binding.spec, {
        config: `spec/${protocol}/models/${config}.cfg`,
      });
      const found = binding.open((typed) =>
        withProgram(withoutProperties(model), (program) => answersOf(program, typed)),
      );
      expect(found.different).toBe(0);
      expect(found.same).toBeGreaterThan(1000);
      expect(found.possible).toBeGreaterThan(100);
    },
  );
});
