/**
 * Compares what each protocol contributes to a recovery with its module in spec/recovery, in the
 * states of random walks.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { simulateModel } from '../../../../../conformance/checker/explore/simulate.ts';
import { loadModel } from '../../../../../conformance/checker/published.ts';
import { findSpec } from '../../../../../conformance/runner/project/spec-files.ts';
import { withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { ABSENT } from './recovery-cluster.ts';

const SERVERS = ['s1', 's2', 's3'];

/** `fields` have the same names and forms in the code and in the specification. */
const CASES = [
  {
    protocol: 'raft',
    module: 'Raft',
    types: 9,
    fields: 'currentTerm log snapshot state commitIndex matchIndex transferee',
  },
  {
    protocol: 'pull-raft',
    module: 'PullRaft',
    types: 8,
    fields: 'currentTerm log state commitPoint lastPosition syncSource cursor',
  },
  {
    protocol: 'multi-paxos',
    module: 'MultiPaxos',
    types: 6,
    fields: 'maxBal votes commit phase acks promised',
  },
  {
    protocol: 'pull-raft',
    module: 'PullRaftReconfig',
    types: 10,
    fields: 'currentTerm log state commitPoint lastPosition syncSource cursor config heldBy',
  },
  {
    protocol: 'multi-paxos',
    module: 'MultiPaxosMembers',
    types: 7,
    fields: 'maxBal votes commit phase acks promised best',
  },
] as const;

const FIXED_VOTERS = { init: 'Committed({s1, s2}, {})', next: 'Next', prefix: '', constants: '' };
const CHANGING_VOTERS: Readonly<Record<string, typeof FIXED_VOTERS>> = {
  PullRaftReconfig: {
    init: 'Grown({})',
    next: 'ReconfigNext',
    prefix: 'Config',
    constants: 'CONSTANTS InitVoter = {s1} Wanted <- AnyVoters MaxVersion = 9 Compacting = {}',
  },
  MultiPaxosMembers: {
    init: 'Changing(BothVotes, <<Vote(1, v1)>>)',
    // Rival ballots would keep a random walk from completing the change.
    next: String.raw`Members!MembersNext /\ <<vars, current>>' # <<vars, current>> /\ \A i \in Replica : Campaigning(i) => i = s1 /\ phase[i] = "idle"`,
    prefix: 'Config',
    constants:
      'CONSTANTS v1 = v1 v2 = v2 Alpha = 3 FirstVoters = {s1, s2, s3} Change <- WithoutFirst Successor = {s2, s3}',
  },
};

type Sample =
  | { readonly m: { readonly type: string }; readonly header: object }
  | {
      readonly i: string;
      readonly state: object;
      readonly view: { readonly last: number };
      readonly forgotten: Record<string, object>;
    };

/**
 * Gives a value the form that it has in the code. In MultiPaxos with changing voters, the command
 * v1 removes s1.
 */
function reviverOf(module: string): (key: string, x: unknown) => unknown {
  const change = { type: 'value', value: 'v1', members: { voters: ['s2', 's3'], learners: [] } };
  return (key, x) =>
    module === 'MultiPaxosMembers' && key === 'val' && x === 'v1'
      ? change
      : x === 'Nil'
        ? undefined
        : x;
}

/** The behaviours start after a commit, and use only the protocol's own actions. */
function samplesOf(name: string, fields: readonly string[]): readonly Sample[] {
  const module = `MC${name}Recovery`;
  const { init, next, prefix, constants } = CHANGING_VOTERS[name] ?? FIXED_VOTERS;
  const text = String.raw`---- MODULE Samples ----
EXTENDS ${module}, TLC, Json
Behaviours == ${init} /\ [][(${next}) /\ UNCHANGED folderVars]_<<vars, ${fields.join()}>>
Show ==
    /\ \A m \in msgs : PrintT(ToJson([m |-> m, header |-> HeaderOf(m)]))
    /\ \A i \in Everyone : PrintT(ToJson([i |-> i, state |-> [${fields.map((field) => `${field} |-> ${field}[i]`).join()}],
                                          view |-> ${prefix}ViewOf(i), forgotten |-> [j \in Everyone |-> ${prefix}Forgotten(i, j)]]))
====`;
  const path = `spec/recovery/models/${module.replace(/Reconfig|Members/, '')}_walks.cfg`;
  const config = readFileSync(path, 'utf8')
    .replace('RecoverySpec', 'Behaviours')
    .replace('INVARIANT Safety', 'INVARIANT Show');
  const { read } = findSpec('.', `spec/recovery/${module}.tla`, { config: path });
  const printed = new Set<string>();
  const model = loadModel(
    { path: 'spec/recovery/Samples.tla', text },
    { path, text: config + constants },
    read,
  );
  simulateModel(model, {
    runs: 4,
    depth: 60,
    seed: 1,
    audit: 'off',
    onPrint: (line) => printed.add(line),
  });
  return [...printed].map((line) => JSON.parse(JSON.parse(line), reviverOf(name)));
}

it.each(CASES)(
  "each protocol's functions for recovering from a backup give the same results as their TLA+ definitions ($module)",
  ({ protocol, module, types, fields }) => {
    const samples = samplesOf(module, fields.split(' '));
    expect(new Set(samples.flatMap((sample) => ('m' in sample ? [sample.m.type] : []))).size).toBe(
      types,
    );
    // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
    withProtocol(protocol, (runnable) => {
      const recovery = runnable.recovery ?? expect.fail('the protocol cannot recover');
      const c = { ...runnable.config(SERVERS, (machine) => machine, SERVERS), alpha: 3 };
      for (const sample of samples) {
        if ('m' in sample) {
          const { term, election = ABSENT, isGrant } = recovery.terms(sample.m);
          expect(sample).toMatchObject({ header: { term, election, isGrant } });
          continue;
        }
        const state = { ...runnable.init(c, sample.i), ...sample.state };
        const { term, commit, role, last, voters, outgoing, learners } = runnable.view(
          c,
          sample.i,
          state,
        );
        const leads =
          role === 'leader' && runnable.whyUnsettled?.(c, sample.i, state) === undefined;
        expect(sample).toMatchObject({
          view: { term, commit, rank: recovery.rank(state), last: leads ? last : ABSENT },
        });
        if ('configId' in sample.view)
          expect(recovery.configId?.(state)).toEqual(sample.view.configId);
        expect(recovery.promised?.(state)).toEqual(
          'promised' in sample.view ? sample.view.promised : undefined,
        );
        if ('learners' in sample.view) expect(learners).toEqual(sample.view.learners);
        if (module === 'MultiPaxosMembers') {
          const electorates = runnable
            .electorates?.(c, state)
            .toSorted((a, b) => a.length - b.length);
          expect(sample.view).toMatchObject({
            voters: outgoing ? [voters, outgoing] : [voters],
            electorates,
          });
        }
        for (const j of SERVERS)
          expect(recovery.forget(state, j)).toEqual({ ...state, ...sample.forgotten[j] });
      }
    });
  },
);
