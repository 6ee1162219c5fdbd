/** Explains a step that the code takes and the specification does not allow. */
import { captionOf } from '../api/caption.ts';
import { labelOf } from '../api/path.ts';
import type { Failure, MarkedEntry, Note, ServerScene, Step } from '../api/types.ts';
import { entryAt, holds, leads, type Moment, serverIn } from './moment.ts';
import { effectsOf, sentIn } from './step.ts';

/** Whether the voter's log allows it to vote for the candidate. */
function mayVoteFor(voter: ServerScene, candidate: ServerScene): boolean {
  const own = voter.log.at(-1);
  const other = candidate.log.at(-1);
  if (own === undefined) return (voter.snapshot ?? 0) === 0;
  return (
    other !== undefined && ((other.term ?? 0) - (own.term ?? 0) || other.index - own.index) >= 0
  );
}

function canWin(candidate: ServerScene, servers: readonly ServerScene[]): boolean {
  const { name, voters = [] } = candidate;
  const votes = servers.filter(
    (voter) => voters.includes(voter.name) && mayVoteFor(voter, candidate),
  );
  return voters.includes(name) && 2 * votes.length > voters.length;
}

/** Says why a leader's commit is too early, and who can still undo it. */
function earlyCommit(now: Moment, entry: MarkedEntry): readonly Note[] | undefined {
  const { scene } = now;
  const server = serverIn(now, entry.server);
  if (server === undefined || !leads(server)) return undefined;
  const caption = captionOf(scene, entry);
  const dangers = scene.servers
    .filter((other) => !holds(other, entry) && canWin(other, scene.servers))
    .map((other): Note => {
      const own = entryAt(other, entry.index);
      const replacement =
        own === undefined
          ? ''
          : ` with its ${captionOf(scene, own) === caption ? 'own entry' : captionOf(scene, own)}`;
      return {
        server: other.name,
        text: `can still win an election and replace ${caption}${replacement}`,
      };
    });
  const isOld = entry.term !== undefined && entry.term < (server.term ?? 0);
  const text = isOld
    ? `leads ${scene.era} ${server.term}, but ${caption} is from the older ${scene.era} ${entry.term}`
    : `committed ${caption}`;
  return [{ server: server.name, text }, ...dangers];
}

/** @param rule the guard that forbids the step */
export function divergenceFailure(
  step: Step,
  now: Moment,
  rule: Pick<Failure, 'detail' | 'excerpt'>,
): Failure {
  const { action, server, difference } = step;
  const [effect] = effectsOf(now);
  const servers = server === undefined ? [] : [server];
  const notes = servers.map((name) => ({
    server: name,
    text: effect?.note ?? `took the step ${action}`,
  }));
  const common = {
    property: action,
    diverges: true,
    servers,
    variables: [],
    notes,
    messages: sentIn(now).map(({ id }) => id),
  };
  if (difference !== undefined)
    return {
      ...common,
      sentence: `After ${labelOf(step)}, the code and the specification are in different states`,
      detail: difference,
    };
  const deed =
    effect === undefined ? `takes the step ${labelOf(step)}` : `lets ${server} ${effect.verb}`;
  const committed = effect?.entries?.findLast(({ wrong }) => wrong);
  return {
    ...common,
    ...rule,
    sentence: `The code ${deed}, which the specification does not allow`,
    notes: (committed && earlyCommit(now, committed)) ?? notes,
    entries: effect?.entries ?? [],
  };
}
