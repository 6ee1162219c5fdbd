/** Explains how servers won their elections, and two leaders in one term. */
import { listOf } from '../../support/index.ts';
import { at, itemsOf, namesOf, numberOf, plainText } from '../scenes/table.ts';
import { type Event, inOrder, stepWhere, votersThen } from './events.ts';
import { type Explain, history, leads, type Moment, read, serverIn } from './moment.ts';

/** A server with a term in which it was elected. */
interface Election {
  readonly name: string;
  readonly term: number;
}

/** The elections that the specification records, or else those on the path. */
function electionsOf(now: Moment): readonly Election[] {
  const recorded = itemsOf(now.variable('elections')).map((e) => ({
    name: plainText(at(e, 'leader') ?? at(e, 'primary')),
    term: numberOf(at(e, 'term')),
  }));
  if (recorded.length > 0) return recorded;
  return [...history(now)].flatMap(({ scene }) =>
    scene.servers.filter(leads).map(({ name, term = 0 }) => ({ name, term })),
  );
}

/** The candidates that a server voted for in a term, at any point of the path. */
function votesOf(now: Moment, name: string, term: number): readonly string[] {
  const states = [...history(now)].map((moment) => serverIn(moment, name));
  return [
    ...new Set(states.flatMap((server) => (server?.term === term ? (server.votedFor ?? []) : []))),
  ].sort();
}

/**
 * Says how a server won a term: with whose votes, and among which members if these have changed on
 * the path.
 */
export function victoryOf(now: Moment, name: string, term: number): Event {
  const step = [...history(now)].findLast(({ scene }) =>
    scene.servers.some((one) => one.name === name && one.term === term && leads(one)),
  );
  const won = (how: string): Event => ({
    step,
    note: { server: name, text: `won term ${term}${how}${votersThen(now, step, name)}` },
  });
  const votes = namesOf(read(step?.before(), 'votesGranted', name));
  const absent = votes.find(
    (voter) => votesOf(now, voter, term).length > 0 && !votesOf(now, voter, term).includes(name),
  );
  if (absent !== undefined) {
    const earlier = [...history(now)]
      .map((moment) => serverIn(moment, absent))
      .find((voter) => voter?.votedFor === name && (voter.term ?? term) < term);
    return won(
      earlier === undefined
        ? ` by counting ${absent}, which did not vote for it in that term`
        : ` by counting ${absent}'s vote from term ${earlier.term}`,
    );
  }
  // Without messages, an election is one step in which the voters adopt the term.
  const adopters =
    step?.scene.servers.filter(
      (one) => one.term === term && serverIn(step.before(), one.name)?.term !== term,
    ) ?? [];
  if (votes.length === 0 && adopters.length === 0) return won('');
  const voters =
    votes.length > 0 ? votes : [...new Set([name, ...adopters.map((one) => one.name)])].sort();
  return won(
    voters.join() === name ? ' with only its own vote' : ` with votes from ${listOf(voters)}`,
  );
}

export const twoLeaders: Explain = (now) => {
  const elections = electionsOf(now);
  const term = elections.find((a) =>
    elections.some((b) => a.term === b.term && a.name !== b.name),
  )?.term;
  if (term === undefined) return undefined;
  const { servers } = now.scene;
  const elected = servers.filter(({ name }) =>
    elections.some((e) => e.name === name && e.term === term),
  );
  const stillLeading = elected.filter((server) => leads(server) && server.term === term);
  const [one, many] = servers.some(({ role }) => /Primary|Secondary/.test(role))
    ? ['primary', 'primaries']
    : ['leader', 'leaders'];
  const names = elected.map(({ name }) => name);
  const count = names.length === 2 ? 'Two' : String(names.length);
  const secondVotes = servers.flatMap(({ name }): readonly Event[] => {
    const votes = votesOf(now, name, term).map((candidate) => ({
      step: stepWhere(
        now,
        (moment) =>
          serverIn(moment, name)?.term === term && serverIn(moment, name)?.votedFor === candidate,
      ),
      note: {
        server: name,
        text: `voted for ${candidate === name ? 'itself' : candidate} in term ${term}`,
      },
    }));
    return votes.length > 1 ? votes : [];
  });
  const resigned = elected.filter((server) => !stillLeading.includes(server));
  const notes = [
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
