/** Explains failures of elections, terms and a leader's bookkeeping. */
import { listOf } from '../../support/index.ts';
import { namesOf } from '../scenes/quorum.ts';
import { at, itemsOf, keysOf, numberOf, textOf } from '../scenes/table.ts';
import { type Event, inOrder, stepWhere, supported } from './events.ts';
import { about, type Explain, type Finding, firstOf, history, leads, type Moment, type Note, ofStep, serverIn } from './moment.ts';
import { messages, ofServer, read } from './state.ts';

/** A server with a term in which it was elected. */
interface Election {
  readonly name: string;
  readonly term: number;
}

/** The elections that the specification records, or else those on the path. */
function electionsOf(now: Moment): readonly Election[] {
  const recorded = itemsOf(now.variable('elections')).map((e) => ({
    name: textOf(at(e, 'leader') ?? at(e, 'primary')),
    term: numberOf(at(e, 'term')),
  }));
  if (recorded.length > 0) return recorded;
  return [...history(now)].flatMap(({ scene }) => scene.servers.filter(leads).map(({ name, term = 0 }) => ({ name, term })));
}

/** The candidates that a server voted for in a term, at any point of the path. */
function votesOf(now: Moment, name: string, term: number): readonly string[] {
  const states = [...history(now)].map((moment) => serverIn(moment, name));
  return [...new Set(states.flatMap((server) => (server?.term === term ? (server.votedFor ?? []) : [])))].sort();
}

/** Says how a server won a term: with whose votes, and among which members if these have changed on the path. */
export function victoryOf(now: Moment, name: string, term: number): Event {
  const step = [...history(now)].findLast(({ scene }) => scene.servers.some((one) => one.name === name && one.term === term && leads(one)));
  const votes = namesOf(at(step?.before()?.variable('votesGranted'), name));
  // Without messages, an election is one step in which the voters adopt the term.
  const adopters = step?.scene.servers.filter((one) => one.term === term && serverIn(step.before(), one.name)?.term !== term) ?? [];
  const voters = votes.length > 0 ? votes : adopters.length > 0 ? [...new Set([name, ...adopters.map((one) => one.name)])].sort() : [];
  const event = supported(now, { step, note: { server: name, text: `won term ${term}` } }, 'election', voters);
  if (event.note.support !== undefined || voters.length === 0) return event;
  const isMissing = (voter: string): boolean => votesOf(now, voter, term).length > 0 && !votesOf(now, voter, term).includes(name);
  const [absent] = votes.filter(isMissing);
  if (absent !== undefined)
    return { step, note: { server: name, text: `won term ${term} by counting ${absent}, which never voted for it` } };
  const how = voters.join() === name ? 'only its own vote' : `votes from ${listOf(voters)}`;
  return { step, note: { server: name, text: `won term ${term} with ${how}` } };
}

export const twoLeaders: Explain = (now) => {
  const elections = electionsOf(now);
  const term = elections.find((a) => elections.some((b) => a.term === b.term && a.name !== b.name))?.term;
  if (term === undefined) return undefined;
  const { servers } = now.scene;
  const elected = servers.filter(({ name }) => elections.some((e) => e.name === name && e.term === term));
  const stillLeading = elected.filter((server) => leads(server) && server.term === term);
  const [one, many] = servers.some(({ role }) => /Primary|Secondary/.test(role)) ? ['primary', 'primaries'] : ['leader', 'leaders'];
  const names = elected.map(({ name }) => name);
  const count = names.length === 2 ? 'Two' : String(names.length);
  const secondVotes = servers.flatMap(({ name }): readonly Event[] => {
    const votes = votesOf(now, name, term).map((candidate) => ({
      step: stepWhere(now, (moment) => serverIn(moment, name)?.term === term && serverIn(moment, name)?.votedFor === candidate),
      note: { server: name, text: `voted for ${candidate === name ? 'itself' : candidate} in term ${term}` },
    }));
    return votes.length > 1 ? votes : [];
  });
  const resigned = elected.filter((server) => !stillLeading.includes(server));
  const notes: readonly Note[] = [
    ...inOrder(now, [...secondVotes, ...names.map((name) => victoryOf(now, name, term))]),
    ...resigned.map(({ name }) => ({ server: name, text: 'no longer leads' })),
  ];
  return {
    sentence: `${count} ${many} ${stillLeading.length === elected.length ? '' : 'were elected '}in term ${term}: ${listOf(names)}`,
    detail: `A term must have at most one ${one}, because two can commit conflicting entries.`,
    servers: [...new Set([...names, ...secondVotes.map(({ note }) => note.server)])],
    notes,
  };
};

export const termFell: Explain = ofStep((was, is, { scene: { era } }) => {
  if (was.term === undefined || (is.term ?? -1) >= was.term) return undefined;
  const sentence =
    is.term === undefined ? `${is.name} forgot ${era} ${was.term}` : `${is.name} went back from ${era} ${was.term} to ${era} ${is.term}`;
  const detail = `A ${era} must never decrease, not even in a crash.`;
  return about(is.name, sentence, detail, `its ${era} fell from ${was.term} to ${is.term ?? 'none'}`);
});

export const voteChanged: Explain = ofStep((was, is) => {
  if (was.term !== is.term || was.votedFor === undefined || was.votedFor === is.votedFor) return undefined;
  const sentence =
    is.votedFor === undefined
      ? `${is.name} forgot its vote for ${was.votedFor} in term ${is.term}`
      : `${is.name} voted twice in term ${is.term}: for ${was.votedFor} and for ${is.votedFor}`;
  const detail = 'A server must keep its vote for the whole term, or two candidates can win.';
  return about(is.name, sentence, detail, `its vote changed from ${was.votedFor} to ${is.votedFor ?? 'nobody'}`);
});

export const leaseOutlived: Explain = ofServer(({ name, term = 0, lease = 0 }, now) => {
  const later = electionsOf(now).find((election) => election.term > term);
  if (later === undefined || lease === 0) return undefined;
  return {
    sentence: `${name} still holds a read lease, although ${later.name} was elected after it`,
    detail: 'A lease lets a leader answer reads without asking the others, so it must end before another leader is elected.',
    servers: [name, later.name],
    notes: [
      { server: name, text: `can still answer reads, and would miss what ${later.name} commits` },
      { server: later.name, text: `was elected in term ${later.term}, before the lease of ${name} ended` },
    ],
  };
});

export const resendsConfirmed: Explain = (now) =>
  firstOf(now.scene.servers.filter(leads), ({ name }) =>
    firstOf(keysOf(now.variable('nextIndex')), (follower): Finding | undefined => {
      const [next, match] = [numberOf(read(now, 'nextIndex', name, follower)), numberOf(read(now, 'matchIndex', name, follower))];
      if (next > match) return undefined;
      return {
        sentence: `${name} will resend the entry at index ${next}, although it knows that ${follower} has it`,
        detail: 'A leader must not send entries again that a follower is known to have. That delays the new entries.',
        servers: [name, follower],
        notes: [
          { server: name, text: `went back to index ${next} for ${follower}, although it knows that ${follower} has index ${match}` },
          { server: follower, text: `has told ${name} that it stores everything up to index ${match}` },
        ],
        pointers: [
          { server: follower, index: next, text: `${name} sends this next` },
          { server: follower, index: match, text: 'stored up to here' },
        ],
      };
    }),
  );

export const matchIndexFell: Explain = ofStep((was, is, now) =>
  firstOf(leads(was) && leads(is) ? now.scene.servers : [], ({ name: follower }) => {
    const [from = 0, to = 0] = [now.before(), now].map((moment) => numberOf(read(moment, 'matchIndex', is.name, follower)));
    const isLate = messages(now, { type: 'AppendEntriesResponse', from: follower, success: 'TRUE', matchIndex: to }).length > 0;
    return to < from ? progressLost(is.name, follower, from, to, isLate) : undefined;
  }),
);

/** A leader's record of how far a follower's log reaches has fallen. @param isLate whether an older message of the follower has the lower index */
export function progressLost(leader: string, follower: string, from: number, to: number, isLate: boolean): Finding {
  const reach = to === 0 ? 'is empty' : `ends at index ${to}`;
  return {
    sentence: `${leader} knew that ${follower} has index ${from}, but now believes that the log of ${follower} ${reach}`,
    detail: "A leader's record of a follower's log must never go back, because the leader counts these records to commit.",
    servers: [leader],
    notes: [
      { server: follower, text: `told ${leader} that it has index ${from}`, order: 1 },
      { server: leader, text: isLate ? `got an older, delayed message from ${follower}, and believed it` : 'lowered its record', order: 2 },
    ],
  };
}
