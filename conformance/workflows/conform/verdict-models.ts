/** Names the models of a verdict, with their bounds and sizes. */

import { bound, boundsFact, type Fact, fact, gapsIn, whyUnproved } from '../../runner/index.ts';
import { counted, groupBy, sumOf } from '../../support/index.ts';
import { type ConformVerdict, isWide, type ModelReport } from './model-report.ts';

/** With up to this many models, the verdict lists each name and its bounds. */
export const MAX_LISTED_MODELS = 4;

/** Whether every reachable state was compared, with no difference and no reason for doubt. */
export function isExhaustivelyChecked(model: ModelReport): boolean {
  const { verdict, complete, caveats } = model.result;
  const hasDoubt = whyUnproved(caveats) !== undefined;
  return verdict === 'identical' && complete && !hasDoubt && !isWide(model);
}

/** The model's own verdict, which an open gap makes incomplete. */
export function modelVerdict({ result: { verdict, caveats } }: ModelReport): ConformVerdict {
  const hasOpenGap = gapsIn(caveats).some(({ isAccepted }) => !isAccepted);
  return verdict === 'identical' && hasOpenGap ? 'incomplete' : verdict;
}

/**
 * The word for a model's result. A stateful system that leaves out choices of the specification
 * only refines it.
 */
export function wordOf(model: ModelReport): string {
  const { violation, choices } = model.result;
  const verdict = modelVerdict(model);
  if (verdict !== 'identical') return violation === undefined ? verdict : 'violated';
  if (!isExhaustivelyChecked(model)) return 'tested';
  return choices === undefined ? model.relation : 'refines';
}

/** Lists the names of a few models. For many models, it counts them by binding. */
export function namesOf(models: readonly ModelReport[], noun: string = 'model'): string {
  if (models.length <= MAX_LISTED_MODELS) return models.map(({ name }) => name).join(', ');
  return [...groupBy(models, ({ binding }) => binding)]
    .map(([title, own]) => `${title} (${counted(own.length, noun)})`)
    .join(', ');
}

/** For example, `5 states and 8 transitions`. */
export function extentOf(models: readonly ModelReport[], noun: string = 'state'): string {
  const states = sumOf(models, ({ result }) => result.states);
  const transitions = sumOf(models, ({ result }) => result.transitions);
  return `${counted(states, noun)} and ${counted(transitions, 'transition')}`;
}

export function modelFacts(models: readonly ModelReport[]): readonly Fact[] {
  return [
    fact(models.length > 1 ? 'Models' : 'Model', namesOf(models)),
    bound(
      'Bounds',
      ...boundsOf(models.filter(({ tracesOnly, bounds }) => !tracesOnly && bounds !== '')),
    ),
    // Without a specification there are no bounds, and the field says so.
    bound('Limits', ...models.filter(({ tracesOnly }) => tracesOnly).flatMap(boundsItems)),
  ];
}

type Bounded = Pick<ModelReport, 'name' | 'bounds'>;

/** The items of the fact `Bounds`. */
export function boundsOf(models: readonly Bounded[]): readonly string[] {
  if (models.length > MAX_LISTED_MODELS)
    return [`--verbose lists them for each model, and --model ${models[0]?.name} checks one`];
  if (models.length === 1) return models.flatMap(boundsItems);
  return models.map((model) => `${model.name}: ${boundsItems(model).join('. ')}`);
}

function boundsItems({ bounds }: Bounded): readonly string[] {
  return boundsFact(bounds).items;
}

/** Begins each item with the name of the model or binding that it is about. */
export function namedFacts(name: string, facts: readonly Fact[]): readonly Fact[] {
  return facts.map(({ label, items }) => ({
    label,
    items: items.map((item) => `${name}: ${item}`),
  }));
}
