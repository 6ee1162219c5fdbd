/** Shows each rule of the specification beside its code, for `lockstep review`. */
import type { Colors, RuleExhibit } from '../../runner/index-node.ts';
import { counted, markdownBlock, markdownText, truncate } from '../../support/index.ts';
import type {
  ActionChange,
  Counterpart,
  ModelReview,
  Review,
  Side,
} from '../../workflows/index.ts';

interface Rules {
  /** For each change, its action and the changed helpers of that action. */
  readonly ofChanges: readonly (readonly RuleExhibit[])[];
  /**
   * The same for the action on which code and specification disagree, unless it is one of the
   * changes.
   */
  readonly ofDifference: readonly RuleExhibit[];
  /** The remaining changed definitions. */
  readonly others: readonly RuleExhibit[];
}

/**
 * Assigns the changed definitions to the changed actions. The lines of each definition are shown
 * only once.
 */
export function rulesOf(review: Review, changes: readonly ActionChange[]): Rules {
  const shown = new Set<string>();
  const isNew = (side: Side | undefined): side is Side =>
    side !== undefined && !shown.has(JSON.stringify(side));
  const exhibit = (
    one: Counterpart,
    group: readonly Counterpart[],
    notes: readonly string[] = [],
  ): RuleExhibit => {
    const sides = ROLES.flatMap((role) => {
      const side = one[role];
      if (side === undefined) return [];
      const caption = captionOf(role, side);
      return isNew(side)
        ? { caption, lines: abridged(side.lines, LONG) }
        : { caption: `${caption}, shown above`, lines: [] };
    });
    if (!ROLES.some((role) => isNew(one[role])))
      return { title: `${one.name}: shown above`, notes: [], sides: [] };
    for (const role of ROLES) shown.add(JSON.stringify(one[role]));
    return {
      title: titleOf(one, group),
      notes: [...(one.source === undefined ? [] : [one.source]), ...one.rules, ...notes],
      sides,
    };
  };
  const ofAction = (model: string, action: string): readonly RuleExhibit[] =>
    review.counterpartsFor(model, action).map((one, _, group) => {
      if (one.name !== action) return exhibit({ ...one, usedBy: [action] }, group);
      return exhibit(
        one,
        group,
        one.code === undefined
          ? ["Its code was not found. The binding's `source` can name it."]
          : [],
      );
    });
  const ofChanges = changes.map(({ model, action }) => ofAction(model, action));
  const differing = differingModel(review);
  const action = differing?.disputedAction ?? 'Init';
  const ofDifference =
    differing === undefined || changes.some((one) => one.action === action)
      ? []
      : ofAction(differing.name, action);
  const others = review.counterparts.filter((one) =>
    ROLES.some((role) => hasChanged(one[role]) && isNew(one[role])),
  );
  return { ofChanges, ofDifference, others: others.map((one) => exhibit(one, [one])) };
}

/**
 * The model whose difference between code and specification is printed. A search gives a shortest
 * path, so its findings replace those of tests.
 */
export function differingModel({ models }: Review): ModelReview | undefined {
  const shown = models.flatMap(({ changes }) =>
    changes.filter(({ refuted }) => refuted > 0).map(({ action }) => action),
  );
  const isNew = ({ disputedAction, method, difference }: ModelReview): boolean =>
    difference !== undefined && (method === 'search' || !shown.includes(disputedAction ?? 'Init'));
  const differing = models.filter(isNew);
  // A model may start after some steps of the code. It then fails to start because of a wrong step.
  const inSteps = differing.filter(({ difference }) => difference?.step !== null);
  const all = inSteps.length > 0 ? inSteps : differing;
  return (
    all.find(({ method }) => method === 'search') ??
    all.find(({ difference }) => difference?.mayBeUnreachable !== true) ??
    all[0]
  );
}

const ROLES = ['specification', 'code'] as const;

export const hasChanged = (side: Side | undefined): boolean =>
  side !== undefined && side.change !== 'unchanged';

export const isEdited = (one: Counterpart): boolean => ROLES.some((role) => hasChanged(one[role]));

/**
 * @param group the definitions that are shown together, because the other side may have changed in
 *   a helper
 */
function titleOf(one: Counterpart, group: readonly Counterpart[]): string {
  const { name, usedBy } = one;
  const isOneSided = (all: readonly Counterpart[]): boolean =>
    ROLES.filter((role) => all.some((each) => hasChanged(each[role]))).length === 1;
  const isAlone =
    one.code !== undefined &&
    one.specification !== undefined &&
    isOneSided([one]) &&
    isOneSided(group);
  const users = `${usedBy.slice(0, 3).join(', ')}${usedBy.length > 3 ? ` and ${usedBy.length - 3} others` : ''}`;
  return `${name}${users === '' ? '' : `, used by ${users}`}${isAlone ? ': only one side changed' : ''}`;
}

function captionOf(role: string, { file, line, change }: Side): string {
  return `${role}: ${file}:${line} (${change})`;
}

/** @param suffix follows the role in each caption */
export function shortExcerpts(one: Counterpart, suffix: string): RuleExhibit['sides'] {
  return ROLES.flatMap((role) => {
    const side = one[role];
    if (side === undefined) return [];
    // A rule is shown whole if it fits, because the code's diff is read against it.
    const size = role === 'code' && hasChanged(side) ? SHORT_DIFF : SHORT;
    return { caption: captionOf(`${role}${suffix}`, side), lines: abridged(side.lines, size) };
  });
}

/** The limits of an excerpt. */
interface Size {
  readonly height: number;
  /** A longer definition is cut to the lines around its changes. */
  readonly whole: number;
  /** The number of lines around a change. */
  readonly context: number;
}

const LONG: Size = { height: 40, whole: 40, context: 3 };
const SHORT: Size = { height: 12, whole: 12, context: 3 };
const SHORT_DIFF: Size = { height: 10, whole: 8, context: 1 };
const WIDTH = 200;

function abridged(lines: readonly string[], { height, whole, context }: Size): readonly string[] {
  const isEdit = (line: string): boolean => !line.startsWith(' ');
  const isWhole = lines.length <= whole || !lines.some(isEdit);
  const isKept = (i: number): boolean =>
    isWhole || i === 0 || lines.slice(Math.max(0, i - context), i + context + 1).some(isEdit);
  const kept = lines.flatMap((line, i) =>
    isKept(i) ? truncate(line, WIDTH) : isKept(i - 1) ? '  ...' : [],
  );
  return kept.length <= height
    ? kept
    : [...kept.slice(0, height), `  ... and ${counted(kept.length - height, 'more line')}`];
}

export function ruleText({ title, notes, sides }: RuleExhibit, colors: Colors): readonly string[] {
  const lines = [...notes, ...excerptsText(sides, colors)];
  return [colors.bold(title), ...lines.map((line) => `  ${line}`)];
}

export function excerptsText(sides: RuleExhibit['sides'], colors: Colors): readonly string[] {
  const colored = (line: string): string =>
    line.startsWith('-') ? colors.red(line) : line.startsWith('+') ? colors.green(line) : line;
  return sides.flatMap(({ caption, lines }) => [
    colors.dim(caption),
    ...lines.map((line) => `  ${colored(line)}`),
  ]);
}

export function ruleMarkdown({ title, notes, sides }: RuleExhibit): string {
  const excerpts = sides.flatMap(({ caption, lines }) => [
    markdownText(caption),
    ...(lines.length === 0 ? [] : [markdownBlock(lines.join('\n'), 'diff')]),
  ]);
  return [`#### ${markdownText(title)}`, ...notes.map(markdownText), ...excerpts].join('\n\n');
}
