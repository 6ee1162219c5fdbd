/**
 * Traces that TLC and Apalache wrote for each protocol: the code follows the good ones, and refuses
 * the counterexamples of broken variants.
 */
import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { loadSpec } from '../../../conformance/runner/project/spec-files.ts';
import { decodeTrace } from '../../../conformance/traces/index.ts';
import {
  expectRefusal,
  readTraces,
  replayTests,
} from '../../../conformance/workflows/vitest/index.ts';

const TRACES = 'test/fixtures/traces';

/**
 * The file, the number of the state that is not reached, the step to it, and the guards of the
 * specification and of the code.
 */
type Counterexample = readonly [
  file: string,
  state: number,
  step: string,
  specGuard: string | undefined,
  codeGuard: string | undefined,
];

interface Protocol {
  readonly module: string;
  /** The model of the good traces. */
  readonly model: string;
  /** The variable that holds what was decided. */
  readonly decided: string;
  readonly broken: readonly Counterexample[];
}

const PROTOCOLS: Readonly<Record<string, Protocol>> = {
  paxos: {
    module: 'Paxos',
    model: 'small',
    decided: 'learned',
    broken: [
      // The code has no guard for this, because it only handles messages that arrive.
      [
        'apalache-PromisedWasPrepared.itf.json',
        2,
        'Phase1b(a3, 1)',
        'Msg1a(b) \\in msgs',
        undefined,
      ],
      ['tlc-LearnedStable.out', 14, 'Phase2b(a1, 1, v1)', 'b >= maxBal[a]', 'm.bal < s.maxBal'],
      ['tlc-Nontriviality.tla', 7, 'Phase2a(p1, v3)', 'v \\in Proposable(p)', '!Proposable('],
    ],
  },
  'multi-paxos': {
    module: 'MultiPaxos',
    model: 'small',
    decided: 'committed',
    broken: [
      ['tlc-Agreement.out', 12, 'Phase2b(r3, 1, 1)', 'b >= maxBal[i]', 'm.bal < s.maxBal'],
      [
        'tlc-AnyoneIsQuorum.json',
        4,
        'BecomeLeader(r1)',
        'IsPrepareQuorum(promised[i])',
        'IsPrepareQuorum(',
      ],
    ],
  },
  raft: {
    module: 'Raft',
    model: 'pair',
    decided: 'committed',
    broken: [
      [
        'apalache-HalfIsQuorum.itf.json',
        3,
        'BecomeLeader(s2)',
        'IsQuorum(S, config.voters)',
        '!Decides(s.votesGranted',
      ],
      [
        'tlc-ElectionSafety.out',
        9,
        'HandleRequestVoteResponse(s1, s2)',
        'm.term = currentTerm[i]',
        'm.term !== s.currentTerm',
      ],
      // No guard refuses this restart, but the code keeps its term.
      ['tlc-VolatileTerm.out', 8, 'Restart(s3)', undefined, undefined],
    ],
  },
  'pull-raft': {
    module: 'PullRaft',
    model: 'small',
    decided: 'committed',
    broken: [
      [
        'apalache-ElectionSafety.tla',
        4,
        'BecomePrimary(s2)',
        'IsQuorum(votesGranted[i])',
        '!IsQuorum(c, s.votesGranted)',
      ],
      [
        'tlc-DryRunVoteCounts.out',
        8,
        'HandleRequestVoteResponse(s2, s1)',
        'm.term = currentTerm[i]',
        'm.term !== s.currentTerm',
      ],
      [
        'tlc-ElectionSafety.out',
        4,
        'BecomePrimary(s1)',
        'IsQuorum(votesGranted[i])',
        '!IsQuorum(c, s.votesGranted)',
      ],
    ],
  },
};

describe.each(Object.entries(PROTOCOLS))('%s', (protocol, { module, model, decided, broken }) => {
  replayTests(test, protocol, `${TRACES}/${protocol}/good`, { model: `${protocol}/${model}` });

  test('each saved trace of a correct protocol run ends with a value chosen or committed', async () => {
    const config = `spec/${protocol}/models/MC${module}_${model}`;
    const loaded = (await loadSpec('.', `spec/${protocol}/MC${module}`, { config })).model;
    const decisions = readTraces(`${TRACES}/${protocol}/good`).traces.map(({ trace }) => {
      const { vars, states, notation } = decodeTrace(trace, loaded);
      return (notation ?? loaded.heap).toText(states.at(-1)?.values[vars.indexOf(decided)] ?? -1);
    });
    expect(decisions).toEqual(Array(3).fill(expect.stringMatching(/\bv\d|term \|-> \d/)));
  });

  test("every saved counterexample in a protocol's broken/ folder has a replay test", () => {
    expect(readdirSync(`${TRACES}/${protocol}/broken`).sort()).toEqual(
      broken.map(([file]) => file),
    );
  });

  test.each(broken)(
    "replaying a buggy specification's counterexample on the correct code fails at the expected step (%s, state %i, %s)",
    async (file, stateNumber, step, specGuard, codeGuard) => {
      const config = `spec/${protocol}/bugs/${module}_${/-(\w+)/.exec(file)?.[1]}_bug.cfg`;
      const refusal = await expectRefusal(protocol, `${TRACES}/${protocol}/broken/${file}`, {
        config,
      });
      expect(refusal).toMatchObject({ stateNumber, step });
      expect(refusal.specGuard?.text).toBe(specGuard);
      expect(refusal.codeGuard?.text).toEqual(
        codeGuard === undefined ? undefined : expect.stringContaining(codeGuard),
      );
      if (specGuard === undefined)
        expect(refusal.differences).toContainEqual({
          path: 'currentTerm[s3]',
          trace: '0',
          code: '1',
        });
    },
  );
});
