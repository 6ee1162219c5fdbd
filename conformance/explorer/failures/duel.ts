/** Explains a cycle of Paxos in which proposers keep outbidding each other. */
import { listOf } from '../../support/index.ts';
import type { EntryScene, Failure, LoopEvent, ServerScene } from '../api/types.ts';
import { keysOf } from '../scenes/table.ts';
import { history, holds, type Moment, serverIn } from './moment.ts';

const isAcceptor = ({ role }: ServerScene): boolean => role === 'Acceptor';

/** The server that raised its ballot in the step to a state. */
function raiser(moment: Moment): ServerScene | undefined {
  const was = serverIn(moment.before(), moment.actor ?? '');
  const is = serverIn(moment, moment.actor ?? '');
  return (is?.term ?? -1) > (was?.term ?? -1) ? is : undefined;
}

/** The proposal of the step to a state, if every acceptor has already promised a higher ballot. */
function rejected(moment: Moment): EntryScene | undefined {
  const was = serverIn(moment.before(), moment.actor ?? '');
  const is = serverIn(moment, moment.actor ?? '');
  const proposal = is?.log.find(
    (entry) => entry.label === 'proposed' && was !== undefined && !holds(was, entry),
  );
  const isLate = moment.scene.servers
    .filter(isAcceptor)
    .every(({ term = -1 }) => term > (proposal?.term ?? 0));
  return isLate ? proposal : undefined;
}

/**
 * The events of a cycle. Ballots count from n, because the model renumbers them to close the cycle.
 */
function eventsOf(cycle: readonly Moment[], proposers: readonly string[]): readonly LoopEvent[] {
  const first = (name: string): number => serverIn(cycle[0]?.before(), name)?.term ?? 0;
  // The owner of each ballot, from ballot n upwards.
  const owners = [...proposers].sort((a, b) => first(a) - first(b));
  const ballot = (name: string): string =>
    `ballot n${owners.lastIndexOf(name) > 0 ? `+${owners.lastIndexOf(name)}` : ''}`;
  const events = cycle.flatMap((moment): readonly LoopEvent[] => {
    const { actor = '' } = moment;
    const proposal = rejected(moment);
    if (proposal !== undefined)
      return [
        {
          actor,
          text: `proposes ${proposal.text} in ${ballot(actor)}: rejected as too low`,
          fails: true,
        },
      ];
    const server = raiser(moment);
    if (server === undefined) return [];
    if (!isAcceptor(server)) {
      owners.push(actor);
      return [{ actor, text: `tries again with ${ballot(actor)}`, fails: false }];
    }
    const owner = moment.scene.servers.find(
      (other) => !isAcceptor(other) && other.term === server.term,
    )?.name;
    return owner === undefined
      ? []
      : [{ actor: 'Acceptors', text: `promise ${ballot(owner)} to ${owner}`, fails: false }];
  });
  return events.filter(({ text }, n) => text !== events[n - 1]?.text);
}

export function duel(now: Moment): Failure | undefined {
  if (now.scene.decided?.entries.length !== 0) return undefined;
  const path = [...history(now)];
  const length = path.findIndex(
    (moment) => moment !== now && moment.fingerprint === now.fingerprint,
  );
  const cycle = path.slice(0, Math.max(0, length)).reverse();
  const servers = keysOf(now.variable('bal')).filter((name) =>
    cycle.some((moment) => raiser(moment)?.name === name),
  );
  if (servers.length < 2) return undefined;
  return {
    property: 'Decided',
    repeats: true,
    sentence: `No value is ever chosen: ${listOf(servers)} keep outbidding each other`,
    detail: 'Before one proposer can finish, the acceptors promise a higher ballot to another.',
    servers,
    variables: [],
    messages: [],
    loop: eventsOf(cycle, servers),
  };
}
