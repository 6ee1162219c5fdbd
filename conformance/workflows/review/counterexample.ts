/**
 * Feeds the paired walk with the counterexample of the new version's check. Both versions follow
 * it, and their steps are compared at its end. That costs one path instead of two graphs.
 *
 * The result never decides the verdict. If the old version cannot follow, the review shows the
 * difference as `conform` has found it.
 */
import { type Divergence, isDeclared, isPure, type Keyed } from '../../runner/index.ts';
import { isChild } from '../../runner/index-node.ts';
import { uniqueBy } from '../../support/index.ts';
import { falseGuardTexts } from '../conform/cause.ts';
import { type Bindings, type Bound, boundAlike, identityIn, withCode } from './bounds.ts';
import type { Changes } from './changes.ts';
import { differenceIn, divergenceLink } from './check.ts';
import type { Step } from './edges.ts';
import { type Comparing, comparing, type Linker, shownChanges, wayOf } from './examples.ts';
import { dataKey, type Identity, type Side, type Way } from './graph.ts';
import type { ModelJob, ModelReview } from './job.ts';
import { Labels } from './labels.ts';
import { followed, PairedWalk, type Walked } from './paired-walk.ts';
import { compareSpecifications } from './specifications.ts';

/** A path may fit several hidden states. This many of them are followed. */
const MAX_CANDIDATES = 16;
/** A stateful system repeats the path for each state, so the time grows with its square. */
const MAX_STEPS = 100;

export async function explainCounterexample(
  job: ModelJob,
  before: Bindings['before'],
  now: Bound,
  divergence: Divergence,
): Promise<Partial<ModelReview>> {
  const { code, spec } = job.compares;
  if (!code && !spec) return {};
  try {
    const [old, alike] = await boundAlike(job, await before(), now.binding, now);
    if (alike !== now) return {};

    const versions = comparing(old, now, new Labels());
    noteLikeliestAction(versions, divergence);
    const linkTo: Linker = (_, step) => divergenceLink(job, divergence, step, now, old);
    const canRun = code && ![old, now].some(({ binding }) => isChild(binding));
    const inCode = canRun ? await changesInCode(job, versions, divergence) : undefined;
    const inRules = spec ? changesInSpecification(job, versions, divergence) : undefined;
    const changes = [
      ...(inCode ? shownChanges(versions, 'code', inCode, linkTo) : []),
      ...(inRules ? shownChanges(versions, 'specification', inRules, linkTo) : []),
    ];
    const { step } = divergence;
    const refusal = step && { step: step.label, guards: falseGuardTexts(now.model, divergence) };
    return changes.some(({ refuted }) => refuted > 0)
      ? { changes, refusal, difference: undefined }
      : { changes, refusal, ...differenceIn(job, divergence, now, old) };
  } catch {
    // The old version does not run, which cannot undo the difference.
    return {};
  }
}

/** No action explains a wrong event of a pure binding, but the check has found the likeliest. */
function noteLikeliestAction({ now, labels }: Comparing, { kind, step, source }: Divergence): void {
  const isInferred = now.binding.open((typed) => isPure(typed) && !isDeclared(typed));
  if (isInferred && kind === 'code-only' && step?.action && source?.action !== undefined)
    labels.noteTaken(source.action, step.action.name);
}

function changesInSpecification(
  job: ModelJob,
  versions: Comparing,
  divergence: Divergence,
): Changes {
  const wayTo = (): Way => wayOf(versions, versions.now, divergence);
  const end = divergence.path.slice(-1).map(({ values }) => ({ values, wayTo }));
  return compareSpecifications(versions, end, job.maxStates).changes;
}

/** @returns undefined if a version cannot follow the counterexample */
async function changesInCode(
  job: ModelJob,
  versions: Comparing,
  divergence: Divergence,
): Promise<Changes | undefined> {
  const { kind, path, mayBeUnreachable } = divergence;
  // Among the steps of a state, an exception looks like a refusal, so the check explains it better.
  if (kind === 'code-failed' || mayBeUnreachable || path.length > MAX_STEPS) return undefined;

  const { old, now, variables, labels } = versions;
  const states = path.map(identityIn(now, variables));
  const isNamed = (at: number, label: number): boolean =>
    path[at]?.label?.startsWith(labels.texts[label] ?? '') === true;
  const end = await withCode(job, now, { labels, isHeld: true }, (side) =>
    refutedEnd(side, identityIn(now, variables), states, isNamed),
  );
  if (end === undefined) return undefined;

  const twin = await withCode(job, old, { labels, isHeld: false }, (side) =>
    twinAfter(side, identityIn(old, variables), states, end.run),
  );
  if (twin === undefined) return undefined;

  const walk = new PairedWalk(twin.version, end.version, labels);
  const way = { states, labels: end.run.map(({ label }) => label) };
  walk.compare({ old: [twin.state], now: [end.state], wayTo: () => way });
  return walk.changes;
}

/** The last state of a path. A stateful system is closed afterwards, so its steps are kept. */
interface End {
  readonly state: Keyed;
  readonly version: Walked<Keyed>;
}

function endAt<N extends Keyed>(side: Side<N>, variablesOf: Identity, state: N): End {
  const steps = side.next(state);
  const { refuted = [] } = side;
  const isRefuted = (_: Keyed, label: number): boolean => refuted.includes(label);
  return { state, version: { variablesOf, stepsFrom: () => steps, isRefuted } };
}

type Run = readonly Step<Keyed>[];

/**
 * Finds the steps of the new code that pass through these variables, and end in a wrong state.
 * @param isNamed selects the steps to prefer. The check words some steps differently, so any step
 *   to the right variables will do otherwise.
 */
async function refutedEnd<N extends Keyed>(
  side: Side<N>,
  identity: Identity,
  [first, ...states]: readonly number[],
  isNamed: (at: number, label: number) => boolean,
): Promise<(End & { readonly run: Run }) | undefined> {
  type Candidate = { readonly state: N; readonly run: Run };
  const prepared = async (all: readonly Candidate[]): Promise<readonly Candidate[]> => {
    const kept = uniqueBy(all, ({ state }) => dataKey(state)).slice(0, MAX_CANDIDATES);
    const nodes = kept.map(({ state }) => state);
    for (const index of nodes.keys()) await side.prepare?.(nodes, index);
    return kept;
  };

  const initial = side.initial(MAX_CANDIDATES).filter((state) => identity(state) === first);
  let candidates = await prepared(initial.map((state) => ({ state, run: [] })));
  for (const [i, variables] of states.entries()) {
    const next = candidates.flatMap(({ state, run }) =>
      side
        .next(state)
        .filter(({ to }) => identity(to) === variables)
        .map((step) => ({ label: step.label, state: step.to, run: [...run, step] })),
    );
    const named = next.filter(({ label }) => isNamed(i + 1, label));
    candidates = await prepared(named.length > 0 ? named : next);
  }

  for (const { state, run } of candidates) {
    const end = endAt(side, identity, state);
    if (side.refuted?.length) return { ...end, run };
  }
  return undefined;
}

/** The state of the old code after a run of the new code, if there is exactly one. */
async function twinAfter<N extends Keyed>(
  side: Side<N>,
  variablesOf: Identity,
  states: readonly number[],
  run: Run,
): Promise<End | undefined> {
  const version: Walked<N> = { variablesOf, stepsFrom: (state) => side.next(state) };
  let twins = side.initial(MAX_CANDIDATES).filter((state) => variablesOf(state) === states[0]);
  for (let at = 0; ; at++) {
    const [twin, ...others] = uniqueBy(twins, dataKey);
    if (twin === undefined || others.length > 0) return undefined;

    await side.prepare?.([twin], 0);
    const step = run[at];
    if (step === undefined) return endAt(side, variablesOf, twin);
    twins = [...followed(version, twin, step, states[at + 1] ?? 0)];
  }
}
