/**
 * The step that a report's link points at. The link carries it, because the page has neither a
 * user's code nor the other version of a review.
 */

type Kind =
  | 'code-only'
  | 'spec-only'
  | 'disagree'
  | 'appeared'
  | 'vanished'
  | 'elsewhere'
  | 'trace';

const HEADLINES: Readonly<Record<Kind, (step: string) => string>> = {
  'code-only': (step) => `The code takes the step ${step}, which the specification does not allow`,
  'spec-only': (step) => `The specification allows the step ${step}, but the code does not take it`,
  disagree: (step) => `The code and the specification disagree on the step ${step}`,
  appeared: (step) => `The step ${step} is possible now, but was not before`,
  vanished: (step) => `The step ${step} is no longer possible`,
  elsewhere: (step) => `The step ${step} leads to a different state than before`,
  trace: (step) => `The trace's next step, ${step}, does not match the specification`,
};

export interface StepDifference {
  readonly kind: Kind;
  /** The step's label, such as `Add(3)`. */
  readonly step: string;
  /** The label of the specification's step, if `step` has other words for it, as in a race. */
  readonly call?: string | undefined;
  /** The values that differ, in one line. */
  readonly detail: string | undefined;
}

export function headlineOf({ kind, step }: StepDifference): string {
  return HEADLINES[kind](step);
}

/** The name of the step's action, such as `Add`. */
export function actionOf({ step, call = step }: StepDifference): string {
  return call.replace(/[(:\s].*/s, '');
}

/** Whether the sides are code and specification, and not a trace or two versions in a review. */
export function isOfCode({ kind }: StepDifference): boolean {
  return kind === 'code-only' || kind === 'spec-only' || kind === 'disagree';
}

/** Keeps links short. The report contains the rest. */
const MAX_DETAIL = 240;
const MAX_DETAIL_IN_COMMAND = 80;

/** Joins the lines of a report into a detail. */
export function detailOf(lines: readonly string[], most: number = MAX_DETAIL): string | undefined {
  const characters = [...lines.join('; ').replace(/\s+/g, ' ')];
  if (characters.length === 0) return undefined;
  return characters.length <= most
    ? characters.join('')
    : `${characters.slice(0, most - 3).join('')}...`;
}

/**
 * Shortens a difference for a command, which people copy from below the report. If only one side
 * takes the step, the page finds the cause in the specification, and needs no detail.
 */
export function forCommand(difference: StepDifference): StepDifference {
  const { kind, detail } = difference;
  const isNeeded = (kind === 'disagree' || kind === 'elsewhere') && detail !== undefined;
  return {
    ...difference,
    detail: isNeeded ? detailOf([detail], MAX_DETAIL_IN_COMMAND) : undefined,
  };
}

/** The names and values of the URL's parameters, which are also options of `lockstep explore`. */
export function differenceFields(
  difference: StepDifference | undefined,
): readonly (readonly [name: string, value: string])[] {
  if (difference === undefined) return [];
  const { kind, step, call, detail } = difference;
  return [
    ['differs', `${kind}:${step}`],
    ...(call === undefined ? [] : [['call', call] as const]),
    ...(detail === undefined ? [] : [['detail', detail] as const]),
  ];
}

/** The parameters as part of a URL's query. It is empty if there is no difference. */
export function differenceQuery(difference: StepDifference | undefined): string {
  return new URLSearchParams(Object.fromEntries(differenceFields(difference))).toString();
}

const isKind = (text: string): text is Kind => Object.hasOwn(HEADLINES, text);

/** Parses `KIND:STEP`. Returns undefined if the text has another form. */
export function parseDifference(
  text: string | undefined,
  detail: string | undefined,
  call?: string,
): StepDifference | undefined {
  const [, kind = '', step = ''] = /^([\w-]+):(.+)$/s.exec(text ?? '') ?? [];
  return isKind(kind) ? { kind, step, detail, ...(call === undefined ? {} : { call }) } : undefined;
}
