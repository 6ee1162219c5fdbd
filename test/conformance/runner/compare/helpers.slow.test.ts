/**
 * A divergence names the helper definition that causes it, if the code has a function of the same
 * name.
 */

import { describe, expect, test } from 'vitest';
import { multiPaxosBinding } from '../../../../conformance/bindings/multi-paxos/binding.ts';
import { multiPaxosCore } from '../../../../conformance/bindings/multi-paxos/core.ts';
import { multiPaxosMutants } from '../../../../conformance/bindings/multi-paxos/mutants.ts';
import { pullRaftBinding } from '../../../../conformance/bindings/pull-raft/binding.ts';
import { pullRaftCore } from '../../../../conformance/bindings/pull-raft/core.ts';
import { pullRaftMutants } from '../../../../conformance/bindings/pull-raft/mutants.ts';
import { raftBinding } from '../../../../conformance/bindings/raft/binding.ts';
import { raftCore } from '../../../../conformance/bindings/raft/core.ts';
import { raftMutants } from '../../../../conformance/bindings/raft/mutants.ts';
import { raftStepBinding } from '../../../../conformance/bindings/raft/step.ts';
import { withProgram } from '../../../../conformance/checker/index.ts';
import type { Edit } from '../../../../conformance/mutation/edit.ts';
import type { FaultList } from '../../../../conformance/mutation/fault-list.ts';
import { anyBinding, type Binding } from '../../../../conformance/runner/compare/binding.ts';
import { helperDifference } from '../../../../conformance/runner/declared/helpers.ts';
import { DeclaredSides } from '../../../../conformance/runner/declared/sides.ts';
import type { Tagged } from '../../../../src/core/index.ts';
import { lockstep } from './at-once.ts';
import { ballotBinding, ballotSpec, checkBallot, type Plant } from './ballot.ts';
import { type Bind, Variants } from './variant.ts';

const raft: Bind = async (url) => {
  const own: typeof import('../../../../src/raft/index.ts') = await import(url);
  return anyBinding(raftBinding(raftCore, own));
};
const runningRaft: Bind = async (url) => {
  const own: typeof import('../../../../src/raft/index.ts') = await import(url);
  return anyBinding(raftStepBinding(raftCore, own));
};
const pullRaft: Bind = async (url) => {
  const own: typeof import('../../../../src/pull-raft/index.ts') = await import(url);
  return anyBinding(pullRaftBinding(pullRaftCore, own));
};
const multiPaxos: Bind = async (url) => {
  const own: typeof import('../../../../src/multi-paxos/index.ts') = await import(url);
  return anyBinding(multiPaxosBinding(multiPaxosCore, own));
};

/**
 * A protocol, a bug, a model that exposes the bug, and the expected helper and call in the report.
 */
type Bug = readonly [string, FaultList, Bind, Edit, model: string, helper: string, call: string];

const bugs: readonly Bug[] = [
  [
    'Raft',
    raftMutants,
    raft,
    { file: 'src/raft/log.ts', in: 'LastTerm', find: 'LastIndex(s)', replace: 'LastIndex(s) - 1' },
    'MCRaft_terms',
    'LastTerm',
    'LastTerm(s1)',
  ],
  [
    'a running Raft',
    raftMutants,
    runningRaft,
    {
      file: 'src/raft/log.ts',
      in: 'IsQuorum',
      find: '> voters.length',
      replace: '> voters.length + 1',
    },
    'MCRaft_step',
    'IsQuorum',
    'IsQuorum({s2, s3}, {s1, s2, s3})',
  ],
  [
    'pull-based Raft',
    pullRaftMutants,
    pullRaft,
    {
      file: 'src/pull-raft/log.ts',
      in: 'Appended',
      find: 'm.exclusive || m.index === 0 ? 0 : 1',
      replace: 'm.exclusive || m.index === 0 ? 1 : 1',
    },
    'MCPullRaft_pair',
    'Appended',
    'Appended',
  ],
  [
    'MultiPaxos',
    multiPaxosMutants,
    multiPaxos,
    {
      file: 'src/multi-paxos/log.ts',
      in: 'Higher',
      find: 'y.bal > x.bal',
      replace: 'y.bal < x.bal',
    },
    'MCMultiPaxos_pair',
    'Higher',
    'Higher',
  ],
];

describe('a bug in a helper', () => {
  test.each(bugs)(
    'when a helper function disagrees with its TLA+ definition, the divergence report names it (code: %s)',
    async (_, faultList, bind, edit, model, name, call) => {
      const { divergence } = await new Variants(faultList, bind).with(edit, model);
      expect(divergence?.message).toBeDefined();
      expect(divergence?.helper).toMatchObject({ name, call: expect.stringContaining(call) });
    },
  );
});

/** The number of states to visit per model. */
const STATES = 400;

/**
 * Evaluates all helpers in a model's first states, and returns the calls on which code and
 * specification differ.
 */
function differing<S, A extends Tagged>(
  variants: Variants,
  model: string,
  binding: Binding<S, A>,
): readonly string[] {
  return variants.program(model).run((program) => {
    const sides = new DeclaredSides(program, binding);
    const steps = [...new Set(program.instances.map((inst) => inst.name))];
    const states = new Map(sides.code.init().map((s) => [JSON.stringify(s), s]));
    const found = new Set<string>();
    for (const state of states.values()) {
      const actions = [...sides.code.actions(state)];
      const told = helperDifference(sides, { at: sides.pair(state), actions, steps });
      if (told !== undefined) found.add(told.call);
      for (const action of states.size < STATES ? actions : []) {
        const next = sides.code.next(state, action);
        if (next !== undefined) states.set(JSON.stringify(next), next);
      }
    }
    return [...found];
  });
}

describe('unmodified helpers', () => {
  test('the helper functions of Raft, pull-based Raft and MultiPaxos return the same values as their TLA+ definitions', () => {
    expect(
      differing(new Variants(raftMutants, raft), 'MCRaft_terms', raftBinding(raftCore)),
    ).toEqual([]);
    expect(
      differing(
        new Variants(pullRaftMutants, pullRaft),
        'MCPullRaft_pair',
        pullRaftBinding(pullRaftCore),
      ),
    ).toEqual([]);
    expect(
      differing(
        new Variants(multiPaxosMutants, multiPaxos),
        'MCMultiPaxos_pair',
        multiPaxosBinding(multiPaxosCore),
      ),
    ).toEqual([]);
  });
});

describe('invalid helpers in a binding', () => {
  test.each([
    ['Lowest', 'the specification has no definition Lowest'],
    ['Vote', 'that is an action and has no value in a state'],
  ])(
    'a binding is rejected if it maps a helper function to a TLA+ name that is undefined or is an action (%s)',
    (name, text) => {
      expect(() => checkBallot({ helpers: () => ({ [name]: () => [] }) })).toThrow(
        `helpers.${name}: ${text}`,
      );
    },
  );

  test('the conformance check warns if the binding gives a helper too many arguments', () => {
    const helpers: Plant['helpers'] = (t) => ({ Low: () => [{ of: [t.int(1)], is: t.int(2) }] });
    const told: string[] = [];
    withProgram(ballotSpec(), (p) =>
      lockstep(p, ballotBinding({ helpers }), { onWarning: (text) => told.push(text) }),
    );
    expect(told).toEqual(['helpers.Low: Low has 0 parameters, but the binding gives 1']);
  });
});
