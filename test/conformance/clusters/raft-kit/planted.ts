/** The Raft that `lockstep init --raft` writes, with classic bugs planted by editing its text. */

import { readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import {
  type RaftAdapter,
  type RaftOptions,
  raftBinding,
} from '../../../../conformance/clusters/raft-kit/index.ts';
import { limitTexts } from '../../../../conformance/runner/index.ts';
import { projectOf } from '../../../../conformance/runner/project/project.ts';
import { compare } from '../../../../conformance/workflows/conform/job.ts';
import type {
  Message,
  Raft,
} from '../../../../conformance/workflows/init/templates/raft/src/raft.ts';

export type Edits = Readonly<Record<string, string>>;

const atStart = (code: string): Edits => ({ 'log: [] };': `log: [] }; ${code}` });

export const BUGS = {
  'commits an entry of an older term (Figure 8)': {
    ' && this.termAt(index) === this.disk.term': '',
  },
  'forgets its vote in a restart': atStart('this.disk.votedFor = undefined;'),
  'forgets its term in a restart': atStart('this.disk.term = 0;'),
  'loses its last entry in a restart': atStart('this.disk.log.pop();'),
  'counts a duplicated vote twice': {
    'this.votes.add(from)': 'this.votes.add(from + this.votes.size)',
  },
  'counts a vote of an earlier term': { ' || vote.term !== this.disk.term': '' },
  'keeps the votes of an earlier election': { 'this.votes.clear();': '' },
  'clears its vote at each heartbeat': {
    'if (isCurrent) this.follow();':
      'if (isCurrent) { this.follow(); this.disk.votedFor = undefined; }',
  },
  'votes for the longer log, whatever its last term': {
    'request.lastTerm > lastTerm ||': '',
    'request.lastTerm === lastTerm && ': '',
  },
  'votes for a shorter log with the same last term': { ' && request.lastIndex >= log.length': '' },
  'takes half of the nodes for a majority': { '2 * count >': '2 * count >=' },
  'accepts entries from a deposed leader': {
    'isCurrent = request.term === term': 'isCurrent = true',
  },
  'ignores the term of the previous entry': {
    ' && this.termAt(prevIndex) === request.prevTerm': '',
  },
  'truncates its log at every request': {
    'const firstNew = entries': 'const firstNew = 0 && entries',
  },
  'commits entries that the request did not check': {
    'log.slice(prevIndex)': 'log.slice(prevIndex, prevIndex + 1)',
    'request.commitIndex, prevIndex + entries.length': 'request.commitIndex, log.length',
  },
  'acknowledges entries that the request did not check': {
    'index: prevIndex + entries.length': 'index: log.length',
  },
  'counts an acknowledgement of an earlier term': { ' || reply.term !== this.disk.term': '' },
  'takes any acknowledgement for one of its whole log': {
    'Math.max(reply.index,': 'Math.max(this.disk.log.length,',
  },
  'keeps matchIndex from an earlier term': { 'this.matchIndex.clear();': '' },
  'ignores empty heartbeats when it resets its timer': {
    'if (isCurrent) this.follow();':
      "if (isCurrent && (entries.length > 0 || this.role !== 'follower')) this.follow();",
  },
  'has a fixed timeout, and resets it at every new term': {
    '150 * Math.random()': '40 * this.id[1]',
    "if (this.role !== 'follower') this.follow();": 'this.follow();',
  },
  'never lowers nextIndex': { 'if (!reply.success) {': 'if (!reply.success) { return;' },
} satisfies Record<string, Edits>;

const source = readFileSync(
  new URL('../../../../conformance/workflows/init/templates/raft/src/raft.ts', import.meta.url),
  'utf8',
);

export function edited<T = typeof Raft>(edits: Edits, original = source): T {
  let text = original.replace(/^export /gm, '');
  for (const [old, now] of Object.entries(edits)) {
    if (text.split(old).length !== 2)
      throw new Error(`The Raft must contain this text once: ${old}`);
    text = text.replace(old, now);
  }
  return new Function(`${transformSync(text, { loader: 'ts' }).code}; return Raft;`)();
}

export const stateOf = ({ disk, role, commitIndex, applied }: Raft) => ({
  term: disk.term,
  role,
  log: disk.log,
  commitIndex,
  applied,
});

export type Options = RaftOptions & Partial<RaftAdapter<Raft, Message>>;

export function bindingOf(edits: Edits, options: Options = {}) {
  const Node = edited(edits);
  return raftBinding<Raft, Message>({
    create: (world) => new Node(world.node, world.peers, world.send),
    restart: (old, world) => new Node(world.node, world.peers, world.send, old.disk),
    deliver: (node, message, from) => node.receive(from, message),
    submit: (node, command) => node.submit(command),
    read: stateOf,
    ...options,
  });
}

/** The report of a run with the binding's own budget. */
export async function reportOf(binding: ReturnType<typeof raftBinding>, seed = 1) {
  const [model] = binding.models;
  if (model?.walks === undefined) throw new Error('The binding has no model');
  const task = {
    mode: 'simulate',
    walks: model.walks.count,
    depth: model.walks.depth,
    seed,
  } as const;
  const job = { argument: '', cwd: process.cwd(), colors: false, coverage: false, task };
  const { reports } = await compare(
    projectOf([binding], job.cwd),
    { name: 'raft', binding, model },
    job,
    {
      warn() {},
      progress() {},
    },
  );
  const [report] = reports;
  if (report?.kit === undefined) throw new Error('The kit made no report');
  const rules = report.kit.findings.map(({ rule }) => rule);
  return { ...report, ...report.kit, rules, limits: limitTexts(report.result.caveats, 'weakness') };
}
