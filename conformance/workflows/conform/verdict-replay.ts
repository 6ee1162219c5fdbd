/** The notes that only a replay has. They are about the run, and not about one trace. */

import { isUnread } from '../../engines/index-node.ts';
import { type Acceptance, finding, type Gap, gap, type Note } from '../../runner/index.ts';
import type { ConformReport, ModelReport, Replaying, Untaken } from './model-report.ts';
import { untakenIn } from './untaken.ts';

export function replayNotes({
  task,
  models,
  isShard,
}: Pick<ConformReport, 'task' | 'models' | 'isShard'>): readonly Note[] {
  if (task.mode !== 'replay') return [];
  const acceptance = task.acceptance ?? { syntax: 'option', where: 'the command', accepted: {} };
  const stop = task.generated?.violation;

  return [
    ...(stop === undefined ? [] : [finding('VIOLATED', stop.exit, stop.message)]),
    ...task.leftOut
      .filter(isUnread)
      .map(({ path, reason }) => gap('unused', path, `${path}, because ${reason}`, acceptance)),
    ...models.flatMap((model) => unappliedGaps(model, acceptance)),
    ...models.flatMap((model) => counterexampleGaps(model, acceptance)),
    // Another shard may have a trace for the model.
    ...(isShard ? [] : unusedModelGaps(task, models, acceptance)),
  ];
}

/**
 * The actions that no trace takes. The traces that a user names are a sample, but generated ones
 * stand for the whole specification.
 */
export function untakenByTraces(
  models: readonly ModelReport[],
  { generated }: Replaying,
): readonly Untaken[] {
  return untakenIn(models, generated?.isSelection ?? true).map(({ gap: open, ...untaken }) => {
    const text = `${untaken.action}, which no generated trace takes, although Lockstep has searched for one`;
    return {
      ...untaken,
      gap: generated?.added === undefined ? undefined : open && { ...open, text },
    };
  });
}

function unappliedGaps(
  { name, unapplied = [] }: ModelReport,
  acceptance: Acceptance,
): readonly Gap[] {
  return unapplied.map((line) =>
    gap(
      'unused',
      line,
      `\`${line}\` of ${name}, because a replay takes the actions from the binding's own specification. To apply it, list the model in the binding`,
      acceptance,
    ),
  );
}

/** Without its property, a counterexample would pass while the bug is still there. */
function counterexampleGaps({ traces }: ModelReport, acceptance: Acceptance): readonly Gap[] {
  return traces.flatMap(({ name, lacks }) => {
    const text = `${lacks}, which ${name} violates, because no model of the replay has that property. Name its configuration with --config`;
    return lacks === undefined ? [] : gap('unchecked', lacks, text, acceptance);
  });
}

function unusedModelGaps(
  { named }: Replaying,
  models: readonly ModelReport[],
  acceptance: Acceptance,
): readonly Gap[] {
  const used = models.flatMap(({ name, traces }) => [
    name,
    ...traces.flatMap(({ followedIn = [] }) => followedIn),
  ]);
  return (named?.models ?? [])
    .filter((name) => !used.includes(name))
    .map((name) => gap('unused', name, `the model ${name}, which no trace fits`, acceptance));
}
