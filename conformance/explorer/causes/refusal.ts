/** Words the reasons why an action does not allow a step. */
import type { Change, Objection } from '../../checker/index.ts';
import { truncate } from '../../support/index.ts';
import type { Fault, Refusal } from '../api/cause.ts';
import type { Guard } from '../api/types.ts';

const MAX_FAULTS = 3;
const MAX_VALUES = 3;
const MAX_TEXT = 200;
const MAX_CLAUSE = 90;

type Reasons = Pick<Refusal, 'summary' | 'reference' | 'faults'>;

const placeText = (path: string, line: number): string => `${path.split('/').at(-1)}:${line}`;

function valueIn({ name, left, right, isElement }: Change): Fault['values'][number] {
  const text = (value: string | undefined): string => truncate(value ?? 'absent', MAX_TEXT);
  if (!isElement) return { name, is: text(right), wanted: text(left) };
  const presence = (value: string | undefined): string =>
    value === undefined ? 'absent' : 'present';
  return { name: `${text(left ?? right)} in ${name}`, is: presence(right), wanted: presence(left) };
}

function summaryOf({ values: [value], grounds }: Fault, reference: string): string {
  const short = (text: string): string => truncate(text, MAX_CLAUSE);
  if (value?.is === 'absent' || value?.is === 'present')
    return `ends ${value.is === 'absent' ? 'without' : 'with'} ${short(value.name)}, unlike in ${reference}`;
  if (value !== undefined)
    return `ends with ${short(value.name)} = ${short(value.is)}, instead of ${short(value.wanted)} as in ${reference}`;
  const [guard, inner] = grounds;
  const reason =
    inner?.holds === false && inner.formula.length < MAX_CLAUSE / 2
      ? ` (in ${inner.within}, ${inner.formula} is false)`
      : '';
  return `is taken although ${short(guard?.formula ?? '')} is ${guard?.holds === true}${reason}`;
}

export function reasonsOf(objection: Objection | undefined, reference: string): Reasons {
  const told = new Set<string>();
  const faults = (objection?.misses ?? [])
    .slice(0, MAX_FAULTS)
    .map(({ loc, changes, grounds }, n): Fault => {
      // Later faults usually follow from the first one.
      const laterGrounds = changes.length > 0 ? 0 : 2;
      const fresh = grounds
        .filter(({ formula }) => !told.has(formula))
        .slice(0, n === 0 ? undefined : laterGrounds);
      for (const { formula } of fresh) told.add(formula);
      return {
        at: placeText(loc.source.path, loc.line),
        values: changes.slice(0, MAX_VALUES).map(valueIn),
        grounds: fresh.map((ground) => ({
          ...ground,
          formula: truncate(ground.formula, MAX_TEXT),
        })),
      };
    });
  const [first] = faults;
  return {
    reference,
    faults,
    summary: first === undefined ? `is not a step of ${reference}` : summaryOf(first, reference),
  };
}

/** For a step that only the specification takes. @param guards those of the code */
export function codeReasons(guards: readonly Guard[]): Reasons {
  // With several messages, a guard may reject only some.
  const guard = guards.findLast(({ result }) => result === 'fails' || result === 'both');
  if (guard === undefined)
    return { reference: 'the code', faults: [], summary: 'is missing from the code' };
  const { place, text } = guard;
  const grounds = [{ within: undefined, formula: text, holds: undefined, facts: [] }];
  return {
    reference: 'the code',
    faults: [{ at: placeText(place.path, place.line), values: [], grounds }],
    summary: `is refused by the code at ${text.replace(' return undefined;', '')}`,
  };
}
