/** Says what a passing run has compared: all states, random walks or traces. */

import { auditFact, bound, type Fact, fact, limitTexts } from '../../runner/index.ts';
import { counted, groupBy, sumOf } from '../../support/index.ts';
import {
  type ConformReport,
  isWide,
  type ModelReport,
  type Replaying,
  type Task,
} from './model-report.ts';
import { extentOf, isExhaustivelyChecked, namesOf } from './verdict-models.ts';

/** @param hasSeveral whether the run has several models, so that each line must name its own */
export function comparedFacts(
  { models, task }: ConformReport,
  hasSeveral: boolean,
): readonly Fact[] {
  const alike = groupBy(
    models.filter((model) => !isWide(model)),
    (model) => [isExhaustivelyChecked(model), model.walked === undefined, relationOf(model)].join(),
  );

  const facts = [...alike.values()].flatMap((group) => {
    const [first] = group;
    const names = hasSeveral ? `${namesOf(group)}: ` : '';
    const how = [extentText(group, task), relationOf(first)].filter(Boolean).join('; ');
    return [
      fact(isExhaustivelyChecked(first) ? 'Compared' : 'Tested', `${names}${how}`),
      unseenFact(first, task),
    ];
  });
  return [
    ...facts,
    ...(models.length === 0 ? [] : [auditFact(...models.map(({ result }) => result.audit))]),
  ];
}

function extentText(models: readonly ModelReport[], task: Task): string {
  if (task.mode === 'replay') return tracesText(models, task);
  if (task.mode === 'simulate') {
    const walks = `${counted(task.walks, 'random walk')} of up to ${counted(task.depth, 'step')}`;
    return `${walks} (seed ${task.seed}), with ${extentOf(models)}`;
  }

  const walks = sumOf(models, ({ walked }) => walked?.walks ?? 0);
  if (walks > 0) return `${counted(walks, 'random walk')}, with ${extentOf(models)}`;
  return models.every(isExhaustivelyChecked)
    ? `all ${extentOf(models, 'reachable state')}`
    : extentOf(models);
}

function tracesText(models: readonly ModelReport[], { generated, leftOut }: Replaying): string {
  const traces = sumOf(models, (model) => model.traces.length);
  const steps = sumOf(models, ({ result }) => result.transitions);
  const seed = generated?.seed === undefined ? '' : ` (seed ${generated.seed})`;
  const from =
    generated === undefined ? '' : ` from ${generated.engine} ${generated.version}${seed}`;
  const added = generated?.added
    ? `, ${generated.added} of them from a search for missed actions`
    : '';
  const left = leftOut.length === 0 ? '' : ` (${counted(leftOut.length, 'other file')} left out)`;
  return `${counted(traces, 'trace')}${from}${added}, ${counted(steps, 'step')}${left}`;
}

/** What the comparison demands, if that is less than the same steps on both sides. */
function relationOf({ relation, tracesOnly, result }: ModelReport): string | undefined {
  if (tracesOnly) return 'the code reaches every recorded state';
  if (relation === 'refines') {
    if (result.inferred !== undefined)
      return 'each event is silent or takes steps of the specification, and the code omits no step without an acceptance';
    const required =
      limitTexts(result.caveats, 'oneWay').length > 0 ? '' : ', and no required step is skipped';
    return `every step of the code is a sequence of steps of the specification${required}`;
  }
  if (result.choices === undefined || !result.complete) return undefined;
  return 'the code takes exactly the enabled actions, each with a result that the specification allows';
}

function unseenFact({ walked, tracesOnly }: ModelReport, { mode }: Task): Fact {
  return bound(
    'Not checked',
    mode === 'replay' && 'all other behaviours',
    (mode === 'simulate' || walked !== undefined) && 'the states that the walks did not reach',
    tracesOnly && 'whether the code refuses the steps that the model forbids',
  );
}
