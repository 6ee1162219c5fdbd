/** Correct projects for the kinds of binding that other tests have no shared project for. */
import { readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';
import type { Edit, Files } from './transcript.ts';

/** Adds an option to a binding that has `read`. */
export function option(line: string): Edit {
  return ['binding.mjs', '  read:', `  ${line},\n  read:`];
}

/** An ITF trace with the given states. */
function trace(...states: readonly object[]): string {
  return JSON.stringify({ vars: Object.keys(states[0] ?? {}), states });
}

const TILL_SPEC: Files = {
  'Till.tla': String.raw`---- MODULE Till ----
EXTENDS Integers
CONSTANT Limit
VARIABLE balance
Init == balance = 0
Deposit == balance < Limit /\ balance' = balance + 1
Withdraw == balance > 0 /\ balance' = balance - 1
Next == Deposit \/ Withdraw
Covered == balance >= 0
====
`,
  'Till.cfg': 'CONSTANT Limit = 3\nINIT Init\nNEXT Next\nINVARIANT Covered\n',
};

export function tillTrace(...balances: readonly number[]): string {
  return trace(
    ...balances.map((balance, i) => {
      const before = balances[i - 1];
      const action = before === undefined ? 'init' : balance > before ? 'Deposit' : 'Withdraw';
      return { balance, 'mbt::actionTaken': action };
    }),
  );
}

/** Only the long trace reaches the limit, and only it withdraws. */
const TILL_TRACES: Files = {
  'traces/short.itf.json': tillTrace(0, 1),
  'traces/long.itf.json': tillTrace(0, 1, 2, 3, 2, 1, 0),
};

const TILL_CLASS = `export class Till {
  balance = 0;
  constructor(limit) {
    this.limit = limit;
  }
  deposit() {
    if (this.balance < this.limit) this.balance += 1;
  }
  withdraw() {
    if (this.balance > 0) this.balance -= 1;
  }
}
`;

export const REDUCER: Files = {
  ...TILL_SPEC,
  ...TILL_TRACES,
  'till.mjs': `export function reduce(balance, event, limit) {
  if (event === 'Deposit') return balance < limit ? balance + 1 : balance;
  return balance > 0 ? balance - 1 : balance;
}
`,
  'binding.mjs': `import { pureBinding } from 'lockstep-consensus/conformance';
import { reduce } from './till.mjs';

export const till = pureBinding({
  spec: 'Till.tla',
  source: 'till.mjs#reduce',
  init: () => 0,
  events: ['Deposit', 'Withdraw'],
  step: (balance, event, { Limit }) => reduce(balance, event, Limit),
  read: (balance) => ({ balance }),
});
`,
};

export const STATEFUL: Files = {
  ...TILL_SPEC,
  ...TILL_TRACES,
  'till.mjs': TILL_CLASS,
  'binding.mjs': `import { liveBinding } from 'lockstep-consensus/live';
import { Till } from './till.mjs';

export const till = liveBinding({
  spec: 'Till.tla',
  source: 'till.mjs',
  create: ({ Limit }) => new Till(Limit),
  handlers: { Deposit: (till) => till.deposit(), Withdraw: (till) => till.withdraw() },
  read: ({ balance }) => ({ balance }),
});
`,
};

export const ASYNC: Files = {
  ...TILL_SPEC,
  ...TILL_TRACES,
  'till.mjs': `export class Till {
  queue = Promise.resolve();
  constructor(db, limit) {
    Object.assign(this, { db, limit });
  }
  add(amount) {
    return (this.queue = this.queue.then(() => this.update(amount)));
  }
  async update(amount) {
    const balance = (await this.db.get()) + amount;
    if (balance >= 0 && balance <= this.limit) await this.db.set(balance);
  }
}
`,
  'binding.mjs': `import { liveBinding } from 'lockstep-consensus/live';
import { Till } from './till.mjs';

export const till = liveBinding({
  spec: 'Till.tla',
  source: 'till.mjs',
  create({ Limit }, world) {
    const row = { balance: 0 };
    const db = { get: () => row.balance, set: (balance) => void (row.balance = balance) };
    return { row, till: new Till(world.wrap('db', db), Limit) };
  },
  handlers: { Deposit: ({ till }) => till.add(1), Withdraw: ({ till }) => till.add(-1) },
  read: ({ row }) => row,
});
`,
};

export const CHILD: Files = {
  ...TILL_SPEC,
  ...TILL_TRACES,
  'till.mjs': TILL_CLASS,
  'adapter.mjs': `import { createInterface } from 'node:readline';
import { Till } from './till.mjs';

function after(path) {
  const till = new Till(3);
  for (const { type } of path) till[type.toLowerCase()]();
  return { variables: { balance: till.balance } };
}

for await (const line of createInterface({ input: process.stdin })) {
  const { path, next } = JSON.parse(line);
  const reply = path && { state: after(path), next: next.map((one) => after([...path, one])) };
  console.log(JSON.stringify({ lockstep: 1, ...reply }));
}
`,
  'binding.json': JSON.stringify({ spec: 'Till.tla', command: [process.execPath, 'adapter.mjs'] }),
};

export const TRACES_ONLY: Files = {
  ...TILL_TRACES,
  'till.mjs': TILL_CLASS,
  'binding.mjs': `import { traceBinding } from 'lockstep-consensus/live';
import { Till } from './till.mjs';

export const till = traceBinding({
  create: () => new Till(3),
  handlers: { Deposit: (till) => till.deposit(), Withdraw: (till) => till.withdraw() },
  read: ({ balance }) => ({ balance }),
});
`,
};

export const NETWORK: Files = {
  'Election.tla': String.raw`---- MODULE Election ----
EXTENDS Integers, FiniteSets
CONSTANTS Node, None
VARIABLES votedFor, votes, msgs
Msg(type, from, to) == [type |-> type, from |-> from, to |-> to]
Init == votedFor = [n \in Node |-> None] /\ votes = [n \in Node |-> {}] /\ msgs = {}
Campaign(n) ==
    /\ votedFor[n] = None
    /\ votedFor' = [votedFor EXCEPT ![n] = n]
    /\ msgs' = msgs \cup {Msg("ask", n, to) : to \in Node \ {n}}
    /\ UNCHANGED votes
Vote(n, from) ==
    /\ Msg("ask", from, n) \in msgs
    /\ votedFor[n] = None
    /\ votedFor' = [votedFor EXCEPT ![n] = from]
    /\ msgs' = msgs \cup {Msg("vote", n, from)}
    /\ UNCHANGED votes
Count(n, from) ==
    /\ Msg("vote", from, n) \in msgs
    /\ votes' = [votes EXCEPT ![n] = @ \cup {from}]
    /\ UNCHANGED <<votedFor, msgs>>
Next == \E n \in Node : Campaign(n) \/ \E from \in Node : Vote(n, from) \/ Count(n, from)
OneLeader == Cardinality({n \in Node : 2 * (Cardinality(votes[n]) + 1) > Cardinality(Node)}) <= 1
====
`,
  'Election.cfg': `CONSTANTS Node = {n1, n2, n3} None = None
INIT Init
NEXT Next
INVARIANT OneLeader
CHECK_DEADLOCK FALSE
`,
  'election.mjs': `export function step(s, event) {
  if (event.type === 'vote')
    return { state: { ...s, votes: [...new Set([...s.votes, event.from])].sort() } };
  if (s.votedFor !== null) return undefined;
  if (event.type === 'ask') {
    const reply = { type: 'vote', from: s.id, to: event.from };
    return { state: { ...s, votedFor: event.from }, messages: [reply] };
  }
  const messages = s.peers.map((to) => ({ type: 'ask', from: s.id, to }));
  return { state: { ...s, votedFor: s.id }, messages };
}
`,
  'binding.mjs': `import { each, pureBinding, role } from 'lockstep-consensus/conformance';
import { step } from './election.mjs';

export const election = pureBinding({
  spec: 'Election.tla',
  source: 'election.mjs#step',
  roles: ({ Node }) => ({
    nodes: role(Node, {
      init: (id) => ({ id, peers: Node.filter((n) => n !== id), votedFor: null, votes: [] }),
      step,
      events: [{ type: 'timeout' }],
      steps: { timeout: (_, n) => [{ type: 'Campaign', n }] },
    }),
  }),
  read: ({ nodes }, msgs) => ({
    votedFor: each(nodes, (s) => s.votedFor),
    votes: each(nodes, (s) => s.votes),
    msgs,
  }),
});
`,
};

const RAFT: string = readFileSync(
  new URL('../../conformance/workflows/init/templates/raft/src/raft.ts', import.meta.url),
  'utf8',
);

/** The Raft that `init --raft` writes. */
export const KIT: Files = {
  'raft.mjs': transformSync(RAFT, { loader: 'ts' }).code,
  'binding.mjs': `import { raftBinding } from 'lockstep-consensus/raft-kit';
import { Raft } from './raft.mjs';

export const raft = raftBinding({
  create: (world) => new Raft(world.node, world.peers, world.send),
  restart: (old, world) => new Raft(world.node, world.peers, world.send, old.disk),
  deliver: (node, message, from) => node.receive(from, message),
  submit: (node, command) => node.submit(command),
  read: ({ disk: { term, log }, role, commitIndex, applied }) =>
    ({ term, role, log, commitIndex, applied }),
  nodes: [3],
  runs: 3,
});
`,
};
