/** Plausible bugs in an implementation of snapshots, as edits to src/multi-paxos. */

import type { Tagged } from '../../../src/core/index.ts';
import {
  invariants,
  type MultiPaxosModelConfig,
  type ObservedMultiPaxos,
  snapshotInvariants,
  stepProperties,
} from '../../../src/multi-paxos/index.ts';
import {
  type Bound,
  boundByModels,
  type FaultList,
  type Mutant,
  propertiesOf,
} from '../../mutation/index.ts';
import { bugStories } from '../common/stories.ts';
import { type Code, multiPaxosBinding } from './binding.ts';
import { multiPaxosSnapshots, snapshotsConfig } from './snapshots.ts';
import { multiPaxosStepBinding } from './step.ts';

const ACTIONS = 'src/multi-paxos/actions.ts';
const PROTOCOL = 'src/multi-paxos/protocol.ts';
const SNAPSHOTS = 'src/multi-paxos/snapshots.ts';

const story = bugStories('multi-paxos', 'MultiPaxosSnapshots');

const mutants: readonly Mutant[] = [
  {
    id: 'N1',
    title: 'a promise about slots that were forgotten',
    why: 'The replica reports only the votes that it still has. To the new leader, the other slots look empty.',
    breaks: 'Agreement',
    file: ACTIONS,
    in: 'Phase1b',
    guard: 'm.first <= Base(s)',
    also: [
      {
        file: ACTIONS,
        in: 'Phase1b',
        find: 'm.first - Base(s) - 1',
        replace: 'Math.max(0, m.first - Base(s) - 1)',
      },
    ],
    model: 'asks',
    story: story('Agreement'),
  },
  {
    id: 'N2',
    title: 'a snapshot of all that was accepted',
    why: 'The replica treats its votes as decisions, and forgets them.',
    breaks: 'Agreement',
    file: SNAPSHOTS,
    in: 'TakeSnapshot',
    find: 'Forget(s, s.commit)',
    replace: 'none()',
    model: 'slots',
    story: story('ForgetsAll'),
  },
  {
    id: 'N3',
    title: 'the machine begins anew with each snapshot',
    why: 'The second snapshot has only the commands since the first.',
    breaks: 'SnapshotsAreTrue',
    file: SNAPSHOTS,
    in: 'MachineAt',
    find: 'machine = [...(s.snapshot?.machine ?? [])]',
    replace: 'machine: Value[] = []',
    model: 'slots',
    story: story('SnapshotsAreTrue'),
  },
  {
    id: 'N4',
    title: 'an old snapshot is installed',
    why: 'It arrives when its receiver knows more, and removes that.',
    breaks: 'MonotonicCommit',
    file: SNAPSHOTS,
    in: 'InstallSnapshot',
    guard: 'slot <= s.commit',
    model: 'slots',
    story: story('InstallOld'),
  },
  {
    id: 'N5',
    title: 'a forgotten slot is remembered again',
    why: 'The replica is asked again to accept an old decision, and puts it at the start of its log.',
    breaks: '',
    file: ACTIONS,
    in: 'Phase2b',
    find: 'm.slot <= Base(s) ? s.votes :',
    replace: '',
    model: 'asks',
  },
  {
    id: 'N6',
    title: 'the snapshot is not durable',
    why: 'After a crash, the replica has neither the forgotten slots nor the snapshot that replaces them.',
    breaks: 'CommittedIsDurable',
    file: PROTOCOL,
    in: 'sharedDurable',
    find: ', ...(s.snapshot && { snapshot: s.snapshot })',
    replace: '',
    model: 'crash',
  },
  {
    id: 'N7',
    title: 'the order of the guards',
    why: 'A control: a leader needs no snapshot, in either order.',
    breaks: '',
    file: SNAPSHOTS,
    in: 'InstallSnapshot',
    find: "if (s.phase === 'lead') return undefined; if (slot <= s.commit) return undefined;",
    replace: "if (slot <= s.commit) return undefined;\n  if (s.phase === 'lead') return undefined;",
    model: 'small',
    control: true,
  },
];

const snapshots = boundByModels(
  'multi-paxos/snapshots',
  (own?: Code) => multiPaxosBinding(multiPaxosSnapshots, own),
  {
    limits: { states: 10_000, walks: 0, steps: 0 },
    properties: (constant) => {
      const core = propertiesOf<MultiPaxosModelConfig, ObservedMultiPaxos, Tagged>(
        snapshotsConfig(constant),
        { invariants, stepProperties },
      );
      return { ...core, states: { ...core.states, ...snapshotInvariants } };
    },
  },
);

export const snapshotsBounds: readonly Bound[] = [
  snapshots,
  boundByModels('multi-paxos/snapshots/step', (own?: Code) =>
    multiPaxosStepBinding(multiPaxosSnapshots, own),
  ),
];

/** The mutants N1 to N7 of MultiPaxos with snapshots. N7 is the control. */
export const multiPaxosSnapshotsMutants: FaultList = {
  ...snapshots,
  entry: 'src/multi-paxos/index.ts',
  mutants,
  beside: 'multi-paxos',
};
