/** Says why no step fits a line of an ordinary log, by the closest step or by the false guards. */
import { orUndefined } from '../../checker/index.ts';
import { counted, oneLine, shellWords } from '../../support/index.ts';
import { functionEntries } from '../../traces/index.ts';
import type { CallStep } from './actions.ts';
import type { Entry } from './entry.ts';
import type { Evaluator } from './evaluator.ts';
import { differenceOf } from './first-difference.ts';
import { equals } from './json.ts';
import { scoped } from './mapping.ts';
import type { Pass } from './pass.ts';
import type { Unexplained } from './result.ts';
import type { Mismatch } from './shown.ts';
import type { State } from './specification.ts';
import { Stuck } from './stops.ts';

/** A line that fits none of the states before it. */
export interface Blocked {
  readonly entry: Entry;
  readonly states: readonly State[];
}

/**
 * A wrong line also blocks the servers that wait for its message, and their clocks may be behind.
 * So the report starts with a line that does not seem to wait for another one, and then shows the
 * others.
 * @param blocked the lines that may come next, oldest first
 */
export function rejection(
  { evaluator, missingSteps, timeline }: Pass,
  blocked: readonly Blocked[],
): Stuck {
  const ranked = blocked.map((one) => {
    const states = one.states.map((state) => missingSteps.closest(one.entry, state));
    const { at: reason, lacksChoice } = reasonOf(evaluator, { ...one, states });
    const time = timeline.timeTextOf(one.entry);
    const at = time === undefined ? reason : { ...reason, time };
    const peers = one.entry.owners.slice(1);
    const namesAnother = blocked.some(
      (other) => other !== one && peers.includes(other.entry.owners[0] ?? null),
    );
    return { at, rank: 2 * Number(lacksChoice) + Number(namesAnother) };
  });
  const [first, ...others] = ranked.sort((a, b) => a.rank - b.rank).map(({ at }) => at);
  if (first === undefined) throw new Error('internal: the search is stuck without a line');
  return new Stuck(others.length === 0 ? first : { ...first, others }, 'no step');
}

function reasonOf(
  evaluator: Evaluator,
  { entry, states }: Blocked,
): { readonly at: Unexplained; readonly lacksChoice: boolean } {
  const { actions } = evaluator;
  const where =
    states.length === 1 ? 'here' : `in any of ${counted(states.length, 'possible state')}`;
  const compared = (
    stepsFrom: (state: State) => readonly CallStep[],
  ): readonly (readonly Mismatch[])[] =>
    states
      .flatMap((state) => stepsFrom(state).map((step) => evaluator.mismatches(entry, step)))
      .sort((a, b) => a.length - b.length);
  const differencesOf = (found: readonly Mismatch[] = []): Unexplained['differences'] =>
    found.map(({ name, log, value }) => differenceOf(actions.model.heap, name, log, value, equals));
  const hasArguments = (found: readonly Mismatch[]): boolean =>
    found.every(({ name }) => !Object.hasOwn(entry.parameters, name));
  const closest = compared((state) => evaluator.steps(entry, state)).find(hasArguments);
  if (closest !== undefined) {
    const message = `no step fits this line ${where}, and the closest one disagrees on ${closest.map(({ name }) => name).join(', ')}`;
    const advice =
      partAdvice(evaluator, closest) ??
      clashAdvice(
        evaluator,
        entry,
        entry.action === undefined ? closest.map(({ name }) => name) : [],
      );
    return {
      at: unexplained(entry, message, { differences: differencesOf(closest), ...advice }),
      lacksChoice: false,
    };
  }
  const { guards, impossible } = actions.refusal(entry, states);
  const isOfArguments =
    guards.length === 0 || impossible.some((name) => Object.hasOwn(entry.parameters, name));
  const [other] = isOfArguments
    ? compared((state) => orUndefined(() => actions.steps(entry, state, {})) ?? [])
    : [];
  const message = `the specification does not allow this action ${isOfArguments ? 'with these arguments ' : ''}${where}`;
  const advice = clashAdvice(
    evaluator,
    entry,
    Object.keys(entry.chosen).filter((name) => impossible.includes(name)),
  );
  return {
    at: unexplained(entry, message, { differences: differencesOf(other), guards, ...advice }),
    lacksChoice: impossible.length > 0,
  };
}

/** A line without arguments does not say whose part of a variable it shows. */
function partAdvice(
  { actions, mapping, variables }: Evaluator,
  found: readonly Mismatch[],
): Pick<Unexplained, 'advice'> | undefined {
  const { heap } = actions.model;
  const isPart = ({ name, log, value = 0 }: Mismatch): boolean =>
    variables.includes(name) &&
    heap.isFn(value) &&
    functionEntries(heap, value).some(([, part]) => equals(heap, log, part));
  const name = found.find(isPart)?.name;
  if (name === undefined) return undefined;
  const option = shellWords(['--field', `${name}[FIELD]=${mapping.pathOf(name)}`]);
  return {
    advice: `if the line shows one server's part of ${name}, add ${option}, where FIELD names that server`,
  };
}

/** A field may have a name of the specification by chance, as an HTTP `status` does. */
function clashAdvice(
  { mapping, fitted }: Evaluator,
  { action }: Entry,
  suspects: readonly string[],
): Pick<Unexplained, 'advice'> {
  const name = suspects.find((one) => !fitted.has(one) && mapping.pathOf(one) === one);
  if (name === undefined) return {};
  const meaning = action === undefined ? 'the variable' : `the value that ${action} chooses`;
  return {
    advice: `if the field ${name} does not mean ${meaning}, add ${shellWords(['--ignore', scoped(action, name)])}`,
  };
}

export function unexplained(
  entry: Entry,
  message: string,
  more: Partial<Unexplained>,
): Unexplained {
  const { action = 'a step', parameters, chosen, file, line } = entry;
  const args = Object.entries({ ...parameters, ...chosen }).map(
    ([name, x]) => `${name} = ${JSON.stringify(x)}`,
  );
  const text = oneLine(args.length === 0 ? action : `${action}(${args.join(', ')})`);
  return {
    file,
    line,
    group: 0,
    process: '',
    action: text,
    message,
    differences: [],
    guards: [],
    ...more,
  };
}
