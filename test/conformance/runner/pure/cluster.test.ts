/** Nodes, and the network that Lockstep supplies for them. */
import { describe, expect, test } from 'vitest';
import { each, role } from '../../../../conformance/index.ts';
import { module, project } from '../stateful/support.ts';
import { check } from './support.ts';

const folder = project();

test('a token is in the network at the start, on a ring that the specification defines', async () => {
  folder.write(
    module(
      'Ring',
      String.raw`CONSTANT N
VARIABLE msgs
Node == 0 .. N - 1
Init == msgs = {[to |-> 0]}
Pass(n) == [to |-> n] \in msgs /\ msgs' = {[to |-> (n + 1) % N]}
Next == \E n \in Node : Pass(n)`,
      'N = 3',
    ),
  );
  const ring = (messages: readonly object[]) =>
    check(folder, {
      spec: 'Ring.tla',
      network: 'set',
      messages: () => messages,
      roles: ({ Node }: { Node: number[] }) => ({
        nodes: role(Node, {
          init: (id) => id,
          step: (id, _: object) => ({ state: id, messages: [{ to: (id + 1) % Node.length }] }),
        }),
      }),
      read: (_: object, msgs: []) => ({ msgs }),
    });
  expect((await ring([{ to: 0 }])).claim).toMatch(/^IDENTICAL/);
  expect((await ring([])).claim).toMatch(/^DIVERGENT.*initial/);
});

describe('an inbox that the specification reads at any position', () => {
  const inbox = (taken: string) => {
    folder.write(
      module(
        'Inbox',
        String.raw`VARIABLES sent, queue, last
Init == sent = 0 /\ queue = <<>> /\ last = 0
Send == sent < 3 /\ sent' = sent + 1 /\ queue' = Append(queue, sent + 1) /\ UNCHANGED last
Take == \E i \in ${taken} :
    /\ queue' = SubSeq(queue, 1, i - 1) \o SubSeq(queue, i + 1, Len(queue))
    /\ last' = queue[i] /\ UNCHANGED sent
Next == Send \/ Take`,
        '',
        'CHECK_DEADLOCK FALSE',
      ),
    );
  };
  type Numbered = { to: string; n: number };
  const run = (take: (last: number, n: number) => number) =>
    check(folder, {
      spec: 'Inbox.tla',
      network: 'inboxes',
      roles: () => ({
        sent: role('a', {
          init: () => 0,
          events: ['Send'],
          step: (n, _: string) =>
            n < 3 ? { state: n + 1, messages: [{ to: 'b', n: n + 1 }] } : undefined,
        }),
        last: role('b', {
          init: () => 0,
          step: (last, { n }: Numbered) => ({ state: take(last, n) }),
        }),
      }),
      read: (nodes: object, msgs: Numbered[]) => ({ ...nodes, queue: msgs.map(({ n }) => n) }),
    });

  test('gets its messages in any order, which code that relies on their order fails', async () => {
    inbox('DOMAIN queue');
    expect((await run((_, n) => n)).claim).toMatch(/^IDENTICAL/);
    expect((await run((last) => last + 1)).claim).toMatch(/^DIVERGENT/);
  });

  test('gets them in order if the specification reads only the head', async () => {
    inbox(String.raw`{1} \cap DOMAIN queue`);
    expect((await run((last) => last + 1)).claim).toMatch(/^IDENTICAL/);
  });
});

test('with the relation identical, a disabled step that changes nothing is a difference', async () => {
  folder.write(
    module(
      'Once',
      "VARIABLE x\nInit == x = 0\nSet == x = 0 /\\ x' = 1\nNext == Set",
      '',
      'CHECK_DEADLOCK FALSE',
    ),
  );
  const unguarded = (relation: string) =>
    check(folder, {
      spec: 'Once.tla',
      relation,
      roles: () => ({
        x: role('a', { init: () => 0, events: ['Set'], step: (_, __: string) => ({ state: 1 }) }),
      }),
      read: (nodes: object) => nodes,
    });
  expect((await unguarded('refines')).verdict).toBe('identical');
  expect((await unguarded('identical')).claim).toMatch(/^DIVERGENT The code takes Set, but/);
});

describe('an election over a set that only grows', () => {
  folder.write(
    module(
      'Elect',
      String.raw`CONSTANTS Voter
VARIABLES voted, won, msgs
Init == voted = [v \in Voter |-> FALSE] /\ won = FALSE /\ msgs = {}
Ask == msgs' = msgs \cup {[type |-> "ask"]} /\ UNCHANGED <<voted, won>>
Vote(v) == /\ [type |-> "ask"] \in msgs /\ voted' = [voted EXCEPT ![v] = TRUE]
           /\ msgs' = msgs \cup {[type |-> "yes", by |-> v]} /\ UNCHANGED won
Win == /\ Cardinality({m \in msgs : m.type = "yes"}) >= 2
       /\ won' = TRUE /\ UNCHANGED <<voted, msgs>>
Forget == won' = FALSE /\ UNCHANGED <<voted, msgs>>
Next == Ask \/ Win \/ Forget \/ \E v \in Voter : Vote(v)`,
      'Voter = {v1, v2, v3}',
    ),
  );
  type Message = { type: string; by?: string };
  type Candidate = { votes: readonly (string | undefined)[]; won: boolean };

  const candidate = (needed = 2, countsTwice = false) => ({
    init: (): Candidate => ({ votes: [], won: false }),
    events: [{ type: 'timeout' }],
    restart: (): Candidate => ({ votes: [], won: false }),
    steps: { timeout: [{ type: 'Ask' }], Restart: [{ type: 'Forget' }] },
    step(s: Candidate, { type, by }: Message) {
      if (type === 'timeout') return { state: s, messages: [{ type: 'ask' }] };
      if (type !== 'yes' || s.won || (s.votes.includes(by) && !countsTwice)) return undefined;
      const votes = [...s.votes, by].sort();
      return { state: { votes, won: votes.length >= needed } };
    },
  });
  const voter = {
    init: (id: string) => ({ id, voted: false }),
    step: (s: { id: string; voted: boolean }, { type }: Message) =>
      type === 'ask'
        ? { state: { ...s, voted: true }, messages: [{ type: 'yes', by: s.id }] }
        : { state: s, messages: [] },
  };
  const election = (ofCandidate: object = candidate(), ofVoter: object = voter) =>
    check(folder, {
      spec: 'Elect.tla',
      roles: ({ Voter }: { Voter: string[] }) => ({
        one: Reflect.apply(role, undefined, ['candidate', ofCandidate]),
        voters: Reflect.apply(role, undefined, [Voter, ofVoter]),
      }),
      read: (nodes: { one: Candidate; voters: Record<string, { voted: boolean }> }, msgs: []) => ({
        voted: each(nodes.voters, (s) => s.voted),
        won: nodes.one.won,
        msgs,
      }),
    });

  test('passes with votes that are counted silently, and with restarts', async () => {
    expect((await election()).claim).toMatch(/^REFINES Checked every/);
  });

  test('fails if a repeated vote counts, and names the node, the message and the guard', async () => {
    const { details } = await election(candidate(2, true));
    expect(details).toContain('Win, is disabled when candidate receives yes(by: v1)');
    expect(details).toMatch(/this guard is false:\n.*Cardinality/);
  });

  test('fails if it needs too many votes', async () => {
    expect((await election(candidate(3))).claim).toMatch(/^DIVERGENT The specification takes Win/);
  });

  test('fails if a restart keeps what the specification forgets, or forgets a vote', async () => {
    const keeping = { ...candidate(), restart: (s: Candidate) => s };
    const forgetting = {
      ...voter,
      restart: (_: object, id: string) => voter.init(id),
      steps: { Restart: [] },
    };
    expect((await election(keeping)).claim).toMatch(/^DIVERGENT The specification takes Forget/);
    expect((await election(candidate(), forgetting)).claim).toMatch(/^DIVERGENT.*v1 restarts/);
  });

  test.each([
    [{ step: (state: object) => ({ state, out: [] }) }, /must return \{ state, messages \}.*out/],
    [{ step: async () => undefined }, /returns a promise/],
    [{ evnts: [] }, /evnts is not a field.*did you mean events/],
  ])('refuses the role %o', async (wrong, message) => {
    await expect(election({ ...candidate(), ...wrong })).rejects.toThrow(message);
  });

  test('fails if a message has a receiver that does not exist', async () => {
    const step = (state: object) => ({ state, messages: [{ type: 'ask', to: 'v4' }] });
    expect((await election({ ...candidate(), step })).claim).toMatch(/^DIVERGENT.*sent to v4/);
  });
});

describe('a sender and a receiver', () => {
  const QUEUE = String.raw`Put(n) == net' = Append(net, n)
Take == net # <<>> /\ last' = Head(net) /\ net' = Tail(net) /\ UNCHANGED sent
Lose == \E i \in DOMAIN net : net' = SubSeq(net, 1, i - 1) \o SubSeq(net, i + 1, Len(net)) /\ UNCHANGED <<sent, last>>
Copy == \E i \in DOMAIN net : net' = SubSeq(net, 1, i) \o SubSeq(net, i, Len(net)) /\ UNCHANGED <<sent, last>>
Empty == <<>>
Small == Len(net) <= 3`;
  const SET = String.raw`Put(n) == net' = net \cup {n}
Take == \E n \in net : last' = n /\ net' = net \ {n} /\ UNCHANGED sent
Lose == \E n \in net : net' = net \ {n} /\ UNCHANGED <<sent, last>>
Empty == {}
Small == TRUE`;

  type Message = { to: string; n: number };

  function transfer(tla: string, faults: string, network: string, isLost = (_: number) => false) {
    folder.write(
      module(
        'Wire',
        String.raw`VARIABLES sent, last, net
${tla}
Init == sent = 0 /\ last = 0 /\ net = Empty
Send == sent < 3 /\ sent' = sent + 1 /\ Put(sent + 1) /\ UNCHANGED last
Next == Send \/ Take ${faults}`,
        '',
        'CONSTRAINT Small',
      ),
    );
    const send = (n: number) => ({
      state: n + 1,
      messages: isLost(n) ? [] : [{ to: 'b', n: n + 1 }],
    });
    return check(folder, {
      spec: 'Wire.tla',
      network,
      roles: () => ({
        a: role('a', {
          init: () => 0,
          events: ['Send'],
          step: (n, _) => (n < 3 ? send(n) : undefined),
        }),
        b: role('b', { init: () => 0, step: (_, { n }: Message) => ({ state: n }) }),
      }),
      read: ({ a, b }: Record<string, number>, messages: Message[]) => ({
        sent: a,
        last: b,
        net: messages.map(({ n }) => n),
      }),
    });
  }

  test.each([
    ['channels', '', QUEUE],
    ['inboxes', '', QUEUE],
    ['channels', '\\/ Lose', QUEUE],
    ['channels', '\\/ Lose \\/ Copy', QUEUE],
    ['set', '', SET],
    ['bag', '', SET],
    ['channels', '', SET],
    ['set', '\\/ Lose', SET],
  ])('pass over %s with the faults "%s" of the specification', async (network, faults, tla) => {
    expect((await transfer(tla, faults, network)).claim).toMatch(
      /^(IDENTICAL|REFINES) Checked every/,
    );
  });

  test.each([
    ['bag', QUEUE],
    ['history', SET],
  ])('fail over %s, which is not the network of the specification', async (network, tla) => {
    expect((await transfer(tla, '', network)).verdict).toBe('divergent');
  });

  test.each([0, 2])('fail if message %d is never sent, although it may be lost', async (lost) => {
    const { verdict, details, gaps } = await transfer(SET, '\\/ Lose', 'set', (n) => n === lost);
    expect(verdict).not.toBe('identical');
    expect(details + gaps.join()).toMatch(/unasked.*Lose|declined|narrowed/);
  });
});
