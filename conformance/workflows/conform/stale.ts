/** Finds the acceptances of a binding that name nothing, or that no default model needs. */

import type { Model } from '../../checker/index.ts';
import {
  type AnyBinding,
  type GapKind,
  gapsIn,
  hasLimit,
  hasName,
  listedAcceptances,
  nearestDefinition,
  type StaleAcceptance,
  unneeded,
  type WrittenAcceptance,
} from '../../runner/index.ts';
import { acceptingLineOf } from '../../runner/index-node.ts';
import { groupBy, uniqueBy } from '../../support/index.ts';
import {
  isWide,
  type ModelAcceptance,
  type ModelReport,
  overallVerdict,
  type Task,
  type Untaken,
} from './model-report.ts';
import { isExhaustivelyChecked } from './verdict-models.ts';

/** The kinds whose names are definitions of the specification. */
const OF_SPECIFICATION: readonly GapKind[] = ['declined', 'narrowed', 'unasked', 'guard', 'beyond'];
/** The kinds whose names may also be actions of the code. */
const OF_EITHER: readonly GapKind[] = ['untaken', 'skippable', 'waiting'];

export function acceptancesIn(
  binding: AnyBinding,
  model: Model,
  cwd: string,
): readonly ModelAcceptance[] {
  return listedAcceptances(binding.accept).map(({ of, name }) => {
    const isInSpecification = hasName(model, name);
    const near = isInSpecification ? undefined : nearestDefinition(model, name);
    return { of, name, ...acceptingLineOf(binding, { of, name }, cwd), isInSpecification, near };
  });
}

interface Run {
  readonly models: readonly ModelReport[];
  readonly task: Task;
  readonly untaken: readonly Untaken[] | undefined;
  /** Whether an option has selected the models, or has changed their constants. */
  readonly isSelection: boolean;
}

/** @param run `untaken` is absent if it is a shard, or was interrupted */
export function staleIn({ models, task, untaken, isSelection }: Run): readonly StaleAcceptance[] {
  if (overallVerdict(models).verdict !== 'identical') return [];
  const isDefaultRun =
    task.mode === 'exhaustive' && (task.maxStates ?? task.seed) === undefined && !isSelection;

  return [...groupBy(models, ({ binding }) => binding)].flatMap(([binding, own]) => {
    const { origin } = own[0];
    // Two bindings may have the same title.
    const acceptances = uniqueBy(
      own.flatMap((one) => one.acceptances ?? []),
      ({ of, name, file, line }) => JSON.stringify([of, name, file, line]),
    );
    const covered = own.flatMap((one) => one.origin?.covers ?? []);
    const hasAllModels =
      untaken !== undefined && origin?.defaults.every((name) => covered.includes(name)) === true;
    const gaps = [
      ...own.flatMap(({ result }) => gapsIn(result.caveats)),
      ...(untaken ?? []).flatMap((one) => (one.binding === binding && one.gap) || []),
    ];
    const unused = acceptances.filter(
      ({ of, name }) => !gaps.some((gap) => gap.of === of && gap.name === name),
    );

    const unknown = unused.filter((one) => isUnknown(one, own, hasAllModels));
    if (unknown.length > 0) return unknown.map(withUnknownName);

    // An open gap may keep a search from the checks that need an acceptance.
    const isDecided =
      isDefaultRun && hasAllModels && own.every(isComplete) && gaps.every((gap) => gap.isAccepted);
    return unused
      .filter((one) => isDecided && canExpire(one, own))
      .map((one) => unneeded(one, 'no default model has that gap'));
  });
}

/** A property-based test adds to the searches, and is the same in every default run. */
function isComplete(model: ModelReport): boolean {
  return isWide(model) || isExhaustivelyChecked(model);
}

function canExpire({ of }: WrittenAcceptance, models: readonly ModelReport[]): boolean {
  // A test runner may load a built file where a command loads its source.
  if (of === 'built') return false;
  return (
    of !== 'unmatched' || models.every(({ result }) => !hasLimit(result.caveats, 'sampledChoices'))
  );
}

function isUnknown(
  { of, name }: WrittenAcceptance,
  models: readonly ModelReport[],
  hasAllModels: boolean,
): boolean {
  const isDecidable = OF_SPECIFICATION.includes(of)
    ? hasAllModels || models[0]?.origin?.hasOneModule === true
    : hasAllModels && OF_EITHER.includes(of);
  const hasIt = ({ acceptances = [], result }: ModelReport): boolean =>
    acceptances.some((one) => one.name === name && one.isInSpecification) ||
    (OF_EITHER.includes(of) && result.actions.has(name));
  return isDecidable && !models.some(hasIt);
}

function withUnknownName({ of, name, file, line, near }: ModelAcceptance): StaleAcceptance {
  const message =
    near === undefined
      ? `Delete ${name} from \`${of}\`, because there is no such name`
      : `Replace ${name} in \`${of}\`, because there is no such name. The nearest is ${near}`;
  return { of, name, file, line, message };
}
