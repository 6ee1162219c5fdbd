/**
 * Describes what the last step did to the server that took it, for failures that have no
 * explanation of their own.
 */
import { listOf } from '../../support/index.ts';
import type { MarkedEntry, MessageScene, ServerScene } from '../api/types.ts';
import { holds, leads, type Moment, mark, nameOf, serverIn, wronglyCommitted } from './moment.ts';

interface Effect {
  /** Completes "lets s1", such as `commit the entry v1`. */
  readonly verb: string;
  /** The same in the past tense. */
  readonly note: string;
  /** The entries to mark if the step is forbidden. */
  readonly entries?: readonly MarkedEntry[];
}

/** The messages that the last step sent. */
export function sentIn(now: Moment): readonly MessageScene[] {
  const known = new Set(now.before()?.scene.messages.map(({ id }) => id));
  return now.scene.messages.filter(({ id }) => !known.has(id));
}

/**
 * The server that took the last step. If the action names none, it is the first server that changed
 * or sent a message.
 */
export function actorOf(now: Moment): string | undefined {
  const before = now.before();
  const hasChanged = (server: ServerScene): boolean =>
    JSON.stringify(server) !== JSON.stringify(serverIn(before, server.name));
  return (
    before &&
    (
      serverIn(now, now.actor ?? '') ??
      now.scene.servers.find(hasChanged) ??
      serverIn(now, sentIn(now)[0]?.from ?? '')
    )?.name
  );
}

/** The visible effects of the last step, the most telling one first. */
export function effectsOf(now: Moment): readonly Effect[] {
  const [was, is] = [now.before(), now].map((moment) => serverIn(moment, actorOf(now) ?? ''));
  if (was === undefined || is === undefined) return [];
  const { scene } = now;
  const term = `${scene.era} ${is.term}`;
  const effect = (
    verb: string,
    past: string,
    rest: string,
    entries: readonly MarkedEntry[] = [],
  ): Effect => ({
    verb: `${verb} ${rest}`,
    note: `${past} ${rest}`,
    entries,
  });
  const lost = was.log
    .filter((entry) => !holds(is, entry))
    .map((entry) => mark(is.name, entry, 'lost'));
  const added = is.log.filter((entry) => !holds(was, entry)).map((entry) => mark(is.name, entry));
  const committed = is.log
    .filter(({ index }) => (was.commitIndex ?? 0) < index && index <= (is.commitIndex ?? 0))
    .map((entry) => wronglyCommitted(is.name, entry));
  const commits = committed.slice(-1).map((entry): Effect => {
    const { verb, note } = effect('commit', 'committed', `the ${nameOf(scene, entry)}`);
    const age =
      leads(is) && entry.term !== is.term
        ? ` while leading ${term} (it was written in ${scene.era} ${entry.term})`
        : '';
    return { verb, note: `${note}${age}`, entries: committed };
  });
  const receivers = [
    ...new Set(sentIn(now).map(({ to }) => serverIn(now, to)?.name ?? 'the client')),
  ].sort();
  const hasVoted = is.votedFor !== undefined && is.votedFor !== was.votedFor;
  return [
    ...(leads(is) && !leads(was) ? [effect('lead', 'began to lead', term)] : []),
    ...lost
      .slice(0, 1)
      .map((entry) => effect('remove', 'removed', `its ${nameOf(scene, entry)}`, lost)),
    ...commits,
    ...(hasVoted ? [effect('vote', 'voted', `for ${is.votedFor} in ${term}`)] : []),
    ...(leads(was) && !leads(is) ? [effect('step', 'stepped', 'down')] : []),
    ...(is.term !== undefined && is.term !== was.term
      ? [effect('move', 'moved', `to ${term}`)]
      : []),
    ...added
      .slice(-1)
      .map((entry) => effect('store', 'stored', `the ${nameOf(scene, entry)}`, added)),
    ...(receivers.length > 0 ? [effect('send', 'sent', `a message to ${listOf(receivers)}`)] : []),
  ];
}
