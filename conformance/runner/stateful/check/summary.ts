/** Says how much the check of a stateful system has shown, and what it has left out. */

import type { Divergence } from '../../compare/findings.ts';
import {
  type LockstepResult,
  type StatefulFigures,
  stopped,
  withCaveats,
} from '../../compare/result.ts';
import { type Caveat, isGapOf, type Limit, limits, limitsIn } from '../../notes/caveats.ts';
import { keyGap } from '../keys/variables.ts';
import { edgesFrom } from '../model/graph.ts';
import type { StatefulModel } from '../model/model.ts';
import { EndlessWait } from '../model/stuck.ts';

const NO_KEY = 'the binding has no `key`, so states with equal variables were treated as one';
const WRONG_KEY: Limit = {
  kind: 'unproved',
  id: 'wrongKey',
  text: 'two states with the same key behaved differently, so the key does not identify the whole state',
};
const RIGHT_KEY = 'the key identifies all state, and there is none outside the system';
const ONLY_SEQUENCES =
  'the code ran only in test sequences, so a bug that needs a rare history may be missed';

/** The reasons why a check is not exhaustive. */
function reasonsOf(live: StatefulModel): readonly Limit[] {
  const { graph, description, uncompared, variables, isRecorded } = live;
  const { driver } = graph.options;
  const neverOverlaps = description.races === undefined && description.concurrency === undefined;
  return [
    ...limits(
      'unproved',
      driver.pending && 'the code leaves work behind that no call awaits',
      uncompared.size > 0 && 'some fields of the calls were not compared',
      driver.isAsync && neverOverlaps && 'its async calls never overlapped',
      isRecorded ? ONLY_SEQUENCES : isSampled(live) && whySampled(live),
    ),
    ...(hasMerged(live) ? [WRONG_KEY] : []),
    ...limits('unproved', isRecorded || variables.hasKeys ? driver.unproved : NO_KEY),
  ];
}

function isSampled({ description, merger, endless }: StatefulModel): boolean {
  return (description.variants ?? endless) !== undefined || merger.dropped.size > 0;
}

function whySampled({ variants, endless }: StatefulModel): string {
  if (endless === undefined)
    return `a search keeps at most ${variants} of the code's \`variants\` for each state of the specification`;
  const cause = endless.field === undefined ? '' : ` (they differ in ${endless.field})`;
  return `the code's states do not end${cause}, so the search kept ${variants} for each state of the specification`;
}

/** Whether a search that should tell all states apart has taken two different ones for one. */
function hasMerged(live: StatefulModel): boolean {
  const isKeyWrong = live.graph.options.apart.length > 0 || live.longRuns?.hasNewStep === true;
  return isKeyWrong && !live.isRecorded && !isSampled(live);
}

function caveatsOf(live: StatefulModel): readonly Caveat[] {
  const { graph, description, listsActions } = live;
  const { driver } = graph.options;
  const hasOverlap = (description.concurrency ?? description.races) !== undefined;
  const own = live.caveats();
  // A search that has merged different states once has probably done so elsewhere too. But the gap
  // of a variable says more.
  const needsGap = hasMerged(live) && !own.some((caveat) => isGapOf('hidden', caveat));
  return [
    ...own,
    ...(needsGap ? [keyGap('two states with the same key behaved differently')] : []),
    ...reasonsOf(live),
    ...limits('premise', RIGHT_KEY),
    ...limits('pending', driver.pending),
    // What single calls have tried does not lift the same limit of races.
    ...limitsIn(driver.notTried?.(hasOverlap) ?? [], 'untried'),
    // A list that repeats a guard of the specification hides that the code lacks the guard.
    ...limits('untried', listsActions && 'calls that `actions` does not list'),
  ];
}

/** A search without a difference is no pass if a listed handler was never called. */
export function unusedHandlers({
  description: { handlers },
  steps,
}: StatefulModel): string | undefined {
  const unused =
    handlers?.isListed && !handlers.hasOtherModels
      ? handlers.names.filter((name) => !steps.offered.has(name))
      : [];
  return unused.length === 0 ? undefined : `these handlers were never called: ${unused.join(', ')}`;
}

/** Makes a pass incomplete, if there is a reason. */
export function unlessShort(result: LockstepResult, message: string | undefined): LockstepResult {
  if (message === undefined || result.verdict !== 'identical') return result;
  return stopped(result, { message });
}

export function withNotes(result: LockstepResult, notes: readonly string[]): LockstepResult {
  const { live } = result;
  if (live === undefined || notes.length === 0) return result;
  return { ...result, live: { ...live, notes: [...notes, ...(live.notes ?? [])] } };
}

function notesOn(live: StatefulModel, { divergence }: LockstepResult): readonly string[] {
  if (divergence === undefined) return [];
  const lost =
    live.description.concurrency !== undefined && divergence.step
      ? live.raceNote(Number(divergence.codeState), divergence.step.label)
      : undefined;
  return [
    ...(lost === undefined ? [] : [lost]),
    ...(live.graph.options.driver.note?.split('\n') ?? []),
  ];
}

function withNeeds({ description }: StatefulModel, divergence: Divergence): Divergence {
  if (divergence.error instanceof EndlessWait) return { ...divergence, needs: 'search' };
  return description.concurrency === undefined ? divergence : { ...divergence, needs: 'races' };
}

/** How often the code has taken each action of the specification. */
function takenBy(
  { steps, description }: StatefulModel,
  result: LockstepResult,
): Map<string, number> {
  const isIdentical = description.relation === 'identical';
  const taken = new Map(
    steps.names.map((name) => [name, isIdentical ? (result.actions.get(name) ?? 0) : 0]),
  );
  for (const { steps: names, count } of result.sequences ?? [])
    for (const name of names) taken.set(name, (taken.get(name) ?? 0) + count);
  return taken;
}

/**
 * How often an action of the code was taken.
 * @param searched the count of the search
 * @param ofStep the count of the specification's step with this name, if there is one
 */
function countOf(
  live: StatefulModel,
  name: string,
  searched: number,
  ofStep: number | undefined,
): number {
  // An action that only ever changed hidden state has not taken its step.
  if (!live.reported.steps && ofStep !== undefined) return ofStep;
  // Other calls may have reported its step.
  if (searched === 0 && ofStep !== undefined) return ofStep;
  if (searched > 0 || !live.isRecorded) return searched;
  // Test sequences do not see hidden state, so an action that changes only that looks like a
  // refusal.
  return live.graph.expanded.flatMap(edgesFrom).filter(({ type }) => type === name).length;
}

/** Adds the summary of the stateful system to the result of its search. */
export function summarized(live: StatefulModel, result: LockstepResult): LockstepResult {
  const { variables, steps, description } = live;
  const taken = takenBy(live, result);
  const notes = notesOn(live, result);
  const isPathLonger =
    live.isRecorded || live.graph.options.apart.length > 0 || live.variants !== undefined;

  const figures: StatefulFigures = {
    compared: variables.summary().compared,
    ...(isPathLonger ? { isPathLonger } : {}),
    ...(live.longRuns && { longRuns: live.longRuns.size }),
    ...(notes.length === 0 ? {} : { notes }),
    deviations: Object.fromEntries(
      description.deviations.map((name) => [name, taken.get(name) ?? 0]),
    ),
  };
  const actions = new Map(
    [...result.actions].map(([name, count]) => [name, countOf(live, name, count, taken.get(name))]),
  );
  const untakenSteps = steps.names.filter((name) => taken.get(name) === 0);
  const divergence = result.divergence && withNeeds(live, result.divergence);
  const summary = { ...result, actions, untakenSteps, divergence, live: figures };
  return withCaveats(summary, caveatsOf(live));
}
