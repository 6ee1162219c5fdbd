/** The remedies that the Raft kit suggests. */
import type {
  Message,
  Raft,
} from '../../../../conformance/workflows/init/templates/raft/src/raft.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { BUGS, bindingOf, type Edits, type Options } from '../../clusters/raft-kit/planted.ts';
import { type Check, outcomeOf, type Remedy } from './remedy.ts';

const SMALL = { nodes: [3], runs: 12 } as const;
const LOSES_ENTRY = BUGS['loses its last entry in a restart'];
const FIGURE_8 = BUGS['commits an entry of an older term (Figure 8)'];
const FORGETS_VOTE = BUGS['forgets its vote in a restart'];
const IGNORES_HEARTBEATS = BUGS['ignores empty heartbeats when it resets its timer'];

function run(edits: Edits, options: Options, maxStates?: number): Check {
  const assertion = async () =>
    expectLockstep(
      bindingOf(edits, { ...SMALL, ...options }),
      maxStates === undefined ? {} : { maxStates },
    );
  return () => outcomeOf(assertion());
}

const busy = new WeakSet<Raft>();

async function failOnOverlap(node: Raft, message: Message, from: string): Promise<void> {
  if (busy.has(node)) throw new Error('the handler is busy');
  busy.add(node);
  await Promise.resolve();
  busy.delete(node);
  node.receive(from, message);
}

export const OF_RAFT_KIT: readonly Remedy[] = [
  {
    name: 'accept',
    before: run(LOSES_ENTRY, { level: 'steps' }),
    advice: "add its rule to the binding's `accept",
    after: run(LOSES_ENTRY, { level: 'steps', accept: { broken: ['RestartKeepsLog'] } }),
    finds: 'LeaderCompleteness is violated',
  },
  {
    name: 'accept, if no other rule notices the bug',
    before: run(FIGURE_8, { level: 'steps' }),
    advice: "add its rule to the binding's `accept",
    after: run(FIGURE_8, { level: 'steps', longRatio: 0, accept: { broken: ['CommitsOwnTerm'] } }),
    loses: 'the code breaks CommitsOwnTerm',
  },
  {
    name: 'overlaps: false',
    before: run({}, { deliver: failOnOverlap }),
    advice: 'set `overlaps: false`',
    after: run({}, { deliver: failOnOverlap, overlaps: false }),
    loses: 'one handler at a time',
  },
  {
    name: 'sharedClock: false',
    before: run(IGNORES_HEARTBEATS, {}),
    advice: 'set `sharedClock: false`',
    after: run(IGNORES_HEARTBEATS, { sharedClock: false }),
    loses: 'no rules about time',
  },
  {
    name: 'restarts: false',
    // Only the adapters of other languages spell out the remedy.
    after: run(FORGETS_VOTE, { restarts: false }),
    loses: 'no restarts',
  },
  {
    name: 'runs',
    before: run(FORGETS_VOTE, {}, 10),
    advice: 'Set `runs`',
    after: run(FORGETS_VOTE, { runs: 2, longRatio: 0 }),
    loses: 'Tested: 2 schedules',
  },
  {
    name: 'a plain Error for a refusal',
    before: run({}, { submit: () => Promise.reject(new TypeError('a typo')) }),
    advice: 'use a plain Error',
    after: run({}, { submit: () => Promise.reject(new Error('a typo')) }),
    finds: 'the last one was rejected: a typo',
  },
];
