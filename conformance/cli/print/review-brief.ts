/**
 * The short form of a review. For each edited action, it shows the rule beside the code, says
 * whether they agree, and gives one small example.
 */
import { type Colors, colorsFor, type RuleExhibit } from '../../runner/index-node.ts';
import { counted, truncate, uniqueBy } from '../../support/index.ts';
import {
  type ActionChange,
  type Counterpart,
  changesOf,
  isRefuted,
  type Review,
} from '../../workflows/index.ts';
import {
  type Failure,
  failuresOf,
  guardLines,
  headline,
  linkOf,
  outcomeLines,
} from './review-parts.ts';
import { hasChanged, isEdited, shortExcerpts } from './review-rules.ts';
import { extentOfAgreement, firstFew } from './review-verdict.ts';

export interface Section {
  readonly title: string;
  readonly excerpts: RuleExhibit['sides'];
  readonly example: readonly string[];
  /** The URL or command that opens the example in the explorer. */
  readonly link: string | undefined;
}

export interface Brief {
  readonly sections: readonly Section[];
  /** Names what has no section. */
  readonly others: readonly string[];
}

/** A changed step, or a step on which code and specification disagree. */
interface Subject extends Omit<Section, 'excerpts'> {
  readonly action: string;
  readonly model: string;
  readonly isRefuted: boolean;
}

const MAX_SECTIONS = 12;
const WIDTH = 94;
const STATE_LINES = 3;
const DIFFERENCE_LINES = 3;
/** The lines for the effect of a step in each version. */
const OUTCOME_LINES = 2;

/**
 * One edit often changes many actions, such as those that call the edited one. So each edited
 * definition is shown once, with the first action that needs it.
 */
export function briefOf(review: Review, colors: Colors = colorsFor(false)): Brief {
  const shown = new Set<string>();
  const isNew = (one: Counterpart): boolean => editsOf(one).some((edit) => !shown.has(edit));
  const show = (some: readonly Counterpart[], action: string): Section['excerpts'] => {
    for (const edit of some.flatMap(editsOf)) shown.add(edit);
    return some.flatMap((one) => shortExcerpts(one, one.name === action ? '' : ` of ${one.name}`));
  };

  const sections: Section[] = [];
  const told: Subject[] = [];
  const subjects = subjectsOf(review, colors);
  for (const subject of subjects) {
    const { model, action } = subject;
    const group = review.counterpartsFor(model, action);
    const edited = group.filter(isNew);
    const isFirst = !told.some(({ isRefuted }) => isRefuted === subject.isRefuted);
    if (edited.length === 0 && !(isFirst && (subject.isRefuted || told.length === 0))) continue;

    // Without an edit nearby, the action's own rule and code are the place to start.
    const excerpts = show(group.some(isEdited) ? edited : group.slice(0, 1), action);
    sections.push({ ...subject, excerpts });
    told.push(subject);
  }

  const unexplained = uniqueBy(review.counterparts.filter(isNew), (one) => editsOf(one).join());
  const rest = unexplained.map((one) => ({
    name: one.name,
    section: {
      title: colors.bold(editTitle(review, one)),
      excerpts: show([one], one.name),
      ...NO_EXAMPLE,
    },
  }));
  const room = Math.max(0, MAX_SECTIONS - sections.length);
  const kept = told.slice(0, MAX_SECTIONS);
  const untold = subjects.filter(({ action }) => !kept.some((one) => one.action === action));
  return {
    sections: [
      ...sections.slice(0, MAX_SECTIONS),
      ...violationSections(review, colors),
      ...rest.slice(0, room).map(({ section }) => section),
    ],
    others: [
      ...listed('The specification also disagrees on', untold, true),
      ...listed('Also changed:', untold, false),
      ...(rest.length > room ? [`Also edited: ${namesOf(rest.slice(room))}`] : []),
    ],
  };
}

const NO_EXAMPLE: Pick<Section, 'example' | 'link'> = { example: [], link: undefined };

/** The bindings of one protocol show the same edit under several names. */
function editsOf({ code, specification }: Counterpart): readonly string[] {
  return [code, specification].filter(hasChanged).map((side) => JSON.stringify(side));
}

function namesOf(all: readonly { readonly name: string }[]): string {
  return firstFew([...new Set(all.map(({ name }) => name))]);
}

function listed(title: string, all: readonly Subject[], isRefuted: boolean): readonly string[] {
  const some = all.filter((one) => one.isRefuted === isRefuted);
  return some.length === 0
    ? []
    : [`${title} ${namesOf(some.map(({ action }) => ({ name: action })))}`];
}

/** Disagreements come first, and then the actions that were edited themselves. */
function subjectsOf(review: Review, colors: Colors): readonly Subject[] {
  const disagreements = failuresOf(review).filter(({ difference }) => difference !== undefined);
  const changes = changesOf(review);
  const isAgreed = !isRefuted(review);
  const all = [
    ...changes.map((change) => changeSubject(review, change, isAgreed, colors)),
    ...disagreements.map((failure) => failureSubject(review, failure, colors)),
  ];

  const rank = ({ model, action, isRefuted }: Subject): number => {
    const [own] = review.counterpartsFor(model, action);
    const isOwnEdit = own?.name === action && isEdited(own);
    return (isRefuted ? 0 : 2) + (isOwnEdit ? 0 : 1);
  };
  return all
    .map((subject) => ({ subject, rank: rank(subject) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ subject }) => subject);
}

function changeSubject(
  review: Review,
  change: ActionChange,
  isAgreed: boolean,
  colors: Colors,
): Subject {
  const { action, model, refuted, example } = change;
  const path = example.state === undefined ? example.path.map(({ label }) => label) : undefined;
  const wasCompared = review.models.some((one) => one.name === model && one.unread === undefined);
  // The specification says nothing about a result, so its agreement would mislead.
  const hasRule = change.kind !== 'result';
  const agreement =
    isAgreed && wasCompared && hasRule ? `; rule and code agree ${extentOfAgreement(review)}` : '';
  return {
    action,
    model,
    isRefuted: refuted > 0,
    title: `${headline(change, colors)}${agreement}`,
    example: [
      whereLine(model, path),
      ...packed(example.actingState).map((line) => `  ${line}`),
      `  ${colors.cyan(example.step)}`,
      ...outcomeLines(example, colors, OUTCOME_LINES).map((line) => `    ${line}`),
      ...guardLines(review, model, example.step).map((line) => `    ${line}`),
    ],
    link: linkOf(review, change),
  };
}

function failureSubject(review: Review, failure: Failure, colors: Colors): Subject {
  const { title, subject = 'Init', model, path, difference, actingState = [] } = failure;
  const { differences = [], helper, rule, step, mayBeUnreachable } = difference ?? {};
  const both = (what: string, spec: string, code: string): string =>
    `${what}: ${spec} in the specification, ${code} in the code`;
  const results = [
    ...(helper === undefined ? [] : [both(helper.call, helper.spec, helper.code)]),
    // A rule of the binding can fail although both sides take the same step.
    ...(rule === undefined ? differences : []).map(({ path: part, spec, code }) => {
      if (spec !== null && code !== null) return both(part, spec, code);
      return `${part}: only the ${spec === null ? 'code' : 'specification'} has ${spec ?? code}`;
    }),
  ];
  return {
    action: subject,
    model,
    isRefuted: true,
    title: colors.red(title),
    example: [
      whereLine(model, mayBeUnreachable ? undefined : path, difference?.earlierSteps),
      ...packed(actingState).map((line) => `  ${line}`),
      ...(step ? [`  ${step}`] : []),
      ...atMost(results, DIFFERENCE_LINES).map((line) => `    ${truncate(line, 4 * WIDTH)}`),
      ...guardLines(review, model, step).map((line) => `    ${line}`),
    ],
    link: linkOf(review, failure),
  };
}

function violationSections(review: Review, colors: Colors): readonly Section[] {
  return failuresOf(review)
    .filter(({ difference }) => difference === undefined)
    .map((failure) => ({
      title: colors.red(failure.title),
      excerpts: [],
      example: [whereLine(failure.model, failure.path).replace(/:$/, '')],
      link: linkOf(review, failure),
    }));
}

/** Only the end of a long path is named. */
function whereLine(
  model: string,
  path: readonly (string | null)[] | undefined,
  earlierSteps: readonly string[] = [],
): string {
  const start = `Example from ${model},`;
  const after = earlierSteps.length === 0 ? '' : ` after ${earlierSteps.join(', ')},`;
  if (path === undefined) return `${start}${after} in a state that may be unreachable:`;
  if (path.length === 0) return `${start} in the initial state:`;

  const labels = path.map((label) => label ?? 'an internal step');
  const whole = `${start} after ${labels.join(', ')}:`;
  return whole.length <= WIDTH || labels.length === 1
    ? whole
    : `${start} after ${counted(labels.length, 'step')}, of which ${labels.at(-1)} is the last:`;
}

/** Puts several facts on one line. The short ones come first, so that most of them fit. */
function packed(facts: readonly string[]): readonly string[] {
  const lines: string[] = [];
  for (const fact of facts.toSorted((a, b) => a.length - b.length)) {
    const joined = `${lines.at(-1)}; ${fact}`;
    if (lines.length > 0 && joined.length <= WIDTH) lines[lines.length - 1] = joined;
    else lines.push(truncate(fact, 2 * WIDTH));
  }
  return atMost(lines, STATE_LINES);
}

function atMost(lines: readonly string[], most: number): readonly string[] {
  return lines.length <= most ? lines : [...lines.slice(0, most), '...'];
}

/** The title of an edit for which no changed step was found. */
function editTitle(review: Review, edit: Counterpart): string {
  const { name, usedBy, code, specification } = edit;
  const sides = [hasChanged(specification) && 'the rule', hasChanged(code) && 'the code'];
  const users = usedBy.length === 0 ? '' : `, used by ${firstFew(usedBy)}`;
  return `${name}${users}: ${sides.filter(Boolean).join(' and ')} changed; ${agreement(review, edit)}`;
}

function agreement({ models, neverTaken }: Review, edit: Counterpart): string {
  const { name, usedBy, code, specification } = edit;
  const isNeverTaken = (wanted: string): boolean =>
    neverTaken.some(({ action }) => action === wanted);
  if (models.every(({ unread }) => unread !== undefined)) return 'nothing was compared';
  if ((usedBy.length > 0 ? usedBy : [name]).every(isNeverTaken))
    return 'no model takes it, so it was not compared';
  if (models.some(({ violated }) => violated?.property === name)) return 'it is violated';
  if (!models.every(({ complete, refuted }) => complete && refuted === 0))
    return 'rule and code were not fully compared';

  // An invariant has no code, and a function without a rule may never run.
  const isPair = code !== undefined && (specification !== undefined || usedBy.length > 0);
  return isPair ? 'no difference between rule and code was found' : 'no wrong step was found';
}
