/**
 * Proposes the entry in `steps` for a kind of event. A proposal is only advice, and no verdict
 * depends on it.
 *
 * The evidence is what the code has done, and the code may be wrong. So an entry never lists all
 * that an event did. It has one action, names count for more than effects, and a comment says where
 * the code disagrees. A bug then shows as a difference once the entry is in the binding.
 *
 * Tests: test/conformance/runner/pure/proposals.test.ts and renaming.test.ts.
 */
import type { Heap } from '../../checker/index.ts';
import {
  groupBy,
  listOf,
  member,
  once,
  propertyName,
  sumOf,
  uniqueBy,
} from '../../support/index.ts';
import type { Action, Actions } from '../compare/actions.ts';
import { type Field, fieldsOf, nameOfField, UNTAGGED, valueAt } from './events.ts';
import {
  literalText,
  NODE,
  ProposedStep,
  type Sample,
  type Seen,
  type Source,
  wordsOf,
} from './proposed-step.ts';

export interface Proposal {
  readonly lines: readonly string[];
  /** The names of the fields that the entry uses, and of those that it leaves out. */
  readonly used: readonly string[];
  readonly left: readonly string[];
}

/** The events that satisfy some conditions, and the step that they mean. */
interface Branch {
  readonly conditions: readonly string[];
  readonly steps: string;
  readonly used: readonly Source[];
  readonly left: readonly Source[];
  readonly doubts: readonly string[];
}

/** A field with more values than this is an argument, and tells no kinds of events apart. */
const MAX_BRANCHES = 20;

const MAX_TWINS = 3;

export class Proposals {
  private readonly heap: Heap;
  private readonly actions: Actions;

  constructor(heap: Heap, actions: Actions) {
    this.heap = heap;
    this.actions = actions;
  }

  /** @param ignored the fields that the binding accepts */
  of(kind: string, samples: readonly Sample[], ignored: readonly string[]): Proposal {
    const nameOf = (field: Field): string => nameOfField(kind, field);
    const seen = samples.map((sample) => ({
      ...sample,
      fields: fieldsOf(sample.event).filter((field) => !ignored.includes(nameOf(field))),
      actions: this.actionsIn(sample),
    }));
    const branches = this.branchesOf(seen, kind === UNTAGGED ? '' : kind, []);
    const names = (sources: readonly Source[]): readonly string[] => [
      ...new Set(sources.flatMap(({ field }) => (field === undefined ? [] : nameOf(field)))),
    ];
    return {
      lines: entryLines(kind, branches),
      used: names(branches.flatMap(({ used }) => used)),
      left: names(branches.flatMap(({ left }) => left)),
    };
  }

  private actionsIn({ named, effects }: Sample): Seen['actions'] {
    if (named !== undefined) return [[named]];
    return effects.map((steps) => [
      ...new Set(steps.flatMap(([from, step]) => this.actions.namesOf(from, step))),
    ]);
  }

  /**
   * Splits the events by a field that chooses the action, as in `{ site, yes }`.
   * @param name what the events are called
   * @param deciders the fields that have split them already
   */
  private branchesOf(
    seen: readonly Seen[],
    name: string,
    deciders: readonly Source[],
  ): readonly Branch[] {
    const sources = sourcesIn(seen).filter(({ code }) => deciders.every((d) => d.code !== code));
    const isNamed = seen.every(({ named }) => named !== undefined);
    const alike = isNamed ? [] : this.namedLike(name);
    const decider = alike.length > 0 ? undefined : deciderIn(seen, sources, name === '');
    if (decider === undefined) return [this.branchOf(seen, name, alike, sources, deciders)];

    return [...groupBy(seen, decider.valueIn)].flatMap(([value, own]) => {
      const condition = `${decider.code} === ${literalText(value)}`;
      const inner = this.branchesOf(own, typeof value === 'string' ? value : '', [
        ...deciders,
        decider,
      ]);
      return inner.map((branch) => ({ ...branch, conditions: [condition, ...branch.conditions] }));
    });
  }

  /** The actions with the words of this name, or else those with more or fewer of them. */
  private namedLike(name: string): readonly string[] {
    const words = wordsOf(name);
    const within = (few: readonly string[], many: readonly string[]): boolean =>
      few.length > 0 && few.every((word) => many.includes(word));
    const inName = this.actions.names.filter((action) => within(wordsOf(action), words));
    const same = inName.filter((action) => within(words, wordsOf(action)));
    const longer = this.actions.names.filter((action) => within(words, wordsOf(action)));
    return same.length > 0 ? same : [...inName, ...longer];
  }

  /** The actions with the same parameters, for which the code may have swapped this one. */
  private twinsOf({ name, parameters }: Action): readonly string[] {
    const isTwin = (other: string): boolean => {
      const action = this.actions.get(other);
      return action?.isLabel === true && action.parameters.join() === parameters.join();
    };
    return this.actions.names
      .filter((other) => other !== name && isTwin(other))
      .slice(0, MAX_TWINS);
  }

  private branchOf(
    seen: readonly Seen[],
    name: string,
    alike: readonly string[],
    fields: readonly Source[],
    deciders: readonly Source[],
  ): Branch {
    const effects = seen.flatMap(({ actions }) => actions);
    const names = alike.length > 0 ? alike : [...new Set(effects.flat())];
    const candidates = names
      .flatMap((one) => this.actions.get(one) ?? [])
      .map((action) => ({
        action,
        count: effects.filter((one) => one.includes(action.name)).length,
        step: once(() =>
          new ProposedStep(this.heap, this.actions, action, seen).with(name, fields),
        ),
      }));
    const [best] = candidates.sort(
      (a, b) => b.count - a.count || a.step().problems - b.step().problems,
    );
    if (best === undefined) {
      // Code that has lost the event's branch must not get an entry that demands just that.
      const [steps, doubt] = seen.every(({ isIgnored }) => isIgnored)
        ? ['undefined', 'the code always ignores it; write [] if it should, or name its step']
        : ['[]', 'it has never changed a variable; name its step if it should'];
      return { conditions: [], steps, used: deciders, left: [], doubts: [doubt] };
    }

    const { text, used, left, doubts } = best.step();
    const others = new Set(effects.filter((one) => !one.includes(best.action.name)).flat());
    const also =
      best.count > 0
        ? `the code also takes ${listOf([...others])}; if it should, choose the step by the state`
        : `the code takes only ${listOf([...others])}; if it should, name that step instead`;
    const isByEffect = alike.length === 0 && seen.some(({ named }) => named === undefined);
    const twins = this.twinsOf(best.action);
    return {
      conditions: [],
      steps: `[${text}]`,
      used: [...deciders, ...used],
      left,
      doubts: [
        ...(others.size > 0 ? [also] : []),
        ...(isByEffect && twins.length > 0
          ? [`or ${twins.join(' or ')}? Only the code says which`]
          : []),
        ...doubts,
      ],
    };
  }
}

/** The fields, and the objects that contain them, since an argument may be a whole message. */
function sourcesIn(seen: readonly Seen[]): readonly Source[] {
  const codeOf = (path: readonly string[]): string => path.reduce(member, 'e');
  const paths = seen.flatMap(({ fields }) =>
    fields.flatMap(({ path }) => [path, ...path.slice(1).map((_, i) => path.slice(0, i + 1))]),
  );
  return uniqueBy(paths, codeOf).map((path) => ({
    field: { path },
    code: codeOf(path),
    valueIn: ({ event }) => valueAt(event, path),
  }));
}

/**
 * The field whose values best tell the actions apart.
 * @param isUntagged whether the events have no name yet. Events that have one are split only if
 *   that explains all their effects, because the exceptions may be a bug.
 */
function deciderIn(
  seen: readonly Seen[],
  sources: readonly Source[],
  isUntagged: boolean,
): Source | undefined {
  const explained = (own: readonly Seen[]): number => {
    const counts = groupBy(
      own.flatMap(({ actions }) => actions.flat()),
      (name) => name,
    );
    return Math.max(0, ...Array.from(counts.values(), ({ length }) => length));
  };
  const all = sumOf(seen, ({ actions }) => actions.length);
  const splits = sources.flatMap((source) => {
    const groups = groupBy(seen, source.valueIn);
    const isTag = [...groups.keys()].every((value) => typeof value !== 'object' || value === null);
    const count = sumOf([...groups.values()], explained);
    const isBetter = count > explained(seen) && (isUntagged || count === all);
    return isTag && groups.size <= MAX_BRANCHES && isBetter ? { source, count, groups } : [];
  });
  return splits.sort((a, b) => b.count - a.count || a.groups.size - b.groups.size)[0]?.source;
}

function entryLines(kind: string, branches: readonly Branch[]): readonly string[] {
  const used = branches.flatMap((branch) => branch.used);
  const event = used.some((source) => source !== NODE) ? 'e' : undefined;
  const parameters = used.includes(NODE) ? `${event ?? '_'}, ${NODE.code}` : (event ?? '');
  const head = `${propertyName(kind)}: (${parameters}) =>`;
  const comment = ({ doubts }: Branch): string => doubts.map((text) => ` // ${text}`).join('');

  const [only] = branches;
  if (only !== undefined && branches.length === 1)
    return [`${head} ${only.steps},${comment(only)}`];
  return [
    head,
    ...branches.map((one) => `  ${one.conditions.join(' && ')} ? ${one.steps} :${comment(one)}`),
    '  undefined,',
  ];
}
