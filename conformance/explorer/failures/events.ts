/**
 * Tells the events that led to a failure in their order: elections, commits, restarts and changes
 * of the members.
 */
import { listOf } from '../../support/index.ts';
import type { Note } from '../api/types.ts';
import { commonVoters, without } from '../api/voters.ts';
import { type Finding, firstOf, history, leads, type Moment, serverIn } from './moment.ts';

const RESTARTED = 'crashed and restarted';

function restarts({ action = '', actor }: Moment, name: string): boolean {
  return actor === name && /Restart|Crash/.test(action);
}

/** A note on the step that led to a state. */
export interface Event {
  readonly step: Moment | undefined;
  readonly note: Note;
}

/** The latest state in which the condition became true. */
export function stepWhere(now: Moment, isTrue: (moment: Moment) => boolean): Moment | undefined {
  return firstOf(history(now), (moment) => {
    const before = moment.before();
    return before !== undefined && isTrue(moment) && !isTrue(before) ? moment : undefined;
  });
}

/**
 * Completes a note with the voters that a server counted in a step. It is empty if the voters never
 * change on the path.
 */
export function votersThen(now: Moment, step: Moment | undefined, name: string): string {
  const latest = commonVoters(now.scene.servers)?.join();
  const haveChanged = [...history(now)].some(({ scene }) =>
    scene.servers.some(({ voters }) => voters?.join() !== latest),
  );
  const voters = serverIn(step?.before(), name)?.voters;
  return haveChanged && voters !== undefined ? ` (its voters then: ${voters.join(', ')})` : '';
}

const depthOf = (moment: Moment | undefined): number =>
  moment === undefined ? 0 : [...history(moment)].length;

/** Whether the server made a new member list in the step, which no log entry shows. */
function changesMembers(step: Moment, name: string): boolean {
  const was = serverIn(step.before(), name);
  const is = serverIn(step, name);
  if (was === undefined || is === undefined || step.actor !== name || !leads(was) || !leads(is))
    return false;
  if (was.voters === undefined || is.voters === undefined) return false;
  return was.voters.join() !== is.voters.join() && was.log.length === is.log.length;
}

/** The net effect of the changes that a server made between two depths of the path. */
function memberChanges(
  path: readonly Moment[],
  server: string,
  from: number,
  to?: number,
): readonly Event[] {
  const steps = path.slice(from, to).filter((step) => changesMembers(step, server));
  const [was = [], is = []] = [steps[0]?.before(), steps.at(-1)].map(
    (moment) => serverIn(moment, server)?.voters,
  );
  const [added, removed] = [without(is, was), without(was, is)].map((names) =>
    listOf(names.map((name) => (name === server ? 'itself' : name))),
  );
  const parts = [
    ...(added ? [`added ${added} to`] : []),
    ...(removed ? [`removed ${removed} from`] : []),
  ];
  return parts.length === 0
    ? []
    : [{ step: steps.at(-1), note: { server, text: `${parts.join(' and ')} its member list` } }];
}

/**
 * Numbers the events in their order. It adds the changes of the members, and a server's last
 * restart before one of its events.
 */
export function inOrder(now: Moment, events: readonly Event[]): readonly Note[] {
  const path = [...history(now)].reverse();
  const sorted = (all: readonly Event[]): readonly Event[] =>
    all.toSorted((a, b) => depthOf(a.step) - depthOf(b.step));
  const context = now.scene.servers.flatMap(({ name }): readonly Event[] => {
    const depths = sorted(events.filter(({ note }) => note.server === name)).map(({ step }) =>
      depthOf(step),
    );
    const restart = path.slice(0, depths.at(-1) ?? 0).findLast((step) => restarts(step, name));
    return [
      ...(restart === undefined
        ? []
        : [{ step: restart, note: { server: name, text: RESTARTED } }]),
      ...[0, ...depths].flatMap((from, n) => memberChanges(path, name, from, depths[n])),
    ];
  });
  const all = sorted([...context, ...events]);
  return all.map(({ note }, n) => (all.length > 1 ? { ...note, order: n + 1 } : note));
}

/**
 * Says so if the last step restarted a server of the failure, unless the notes already tell the
 * events.
 */
export function withRestart<F extends Finding>(now: Moment, finding: F): F {
  const { servers, notes = [] } = finding;
  const server = servers.find((name) => restarts(now, name));
  if (server === undefined || notes.some(({ order }) => order !== undefined)) return finding;
  return { ...finding, notes: [{ server, text: RESTARTED }, ...notes] };
}
