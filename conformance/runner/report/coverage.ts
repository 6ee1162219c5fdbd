/**
 * Merges and prints coverage: how often each action was taken, and how often each guard was true
 * and false.
 */
import {
  type ActionCoverage,
  type CoverageSummary,
  deadAlternatives,
  type GuardCoverage,
  mergeCoverage,
  summarizeCoverage,
} from '../../checker/index.ts';
import { counted, groupBy, grouped, truncate } from '../../support/index.ts';
import type { Colors } from './colors.ts';

/** Longer guards are truncated. */
const TEXT_WIDTH = 60;

interface Row {
  readonly cells: readonly [place: string, text: string, yes: string, no: string];
  /** A warning at the end of the row, or an empty string. */
  readonly mark: string;
  readonly head: boolean;
}

/**
 * The table of all actions and guards, followed by the summary line.
 * @param name the protocol, if the summary should name it
 */
export function coverageTable(
  actions: readonly ActionCoverage[],
  name: string | undefined,
  colors: Colors,
): string {
  const rows = actions.flatMap(rowsOf);
  const title = ['action, guard', '', 'true', 'false'];
  const widths = title.map((t, i) =>
    Math.max(t.length, ...rows.map((r) => (r.head ? 0 : (r.cells[i]?.length ?? 0)))),
  );
  const line = (cells: readonly string[]): string =>
    cells.map((c, i) => (i < 2 ? c.padEnd(widths[i] ?? 0) : c.padStart(widths[i] ?? 0))).join('  ');
  const lines = rows.map((r) => {
    const text = r.head ? `${r.cells[0]}  ${r.cells[1]}` : line(r.cells);
    return r.mark === '' ? text : colors.yellow(`${text.trimEnd()}  ${r.mark}`);
  });
  return [
    colors.bold(line(title).trimEnd()),
    ...lines,
    ...boundsNote(actions),
    coverageLine(actions, name, colors),
  ].join('\n');
}

/** The sentence that a table needs if its counts are not exact. */
export function boundsNote(actions: readonly ActionCoverage[]): readonly string[] {
  return actions.some((a) => a.lowerBounds)
    ? ['Counts above 0 are only lower bounds. For exact counts, add --coverage.']
    : [];
}

function rowsOf(action: ActionCoverage): readonly Row[] {
  const { name, fired, guards } = action;
  const head: Row = {
    cells: [name, `fired ${grouped(fired)}`, '', ''],
    mark: fired === 0 ? 'NEVER FIRED' : '',
    head: true,
  };
  const own = guards.map((g): Row => {
    const text = g.kind === 'branch' ? `branch: ${g.text}` : g.text;
    return {
      cells: [placeText(g), truncate(text, TEXT_WIDTH), grouped(g.true), grouped(g.false)],
      mark: markOf(g),
      head: false,
    };
  });
  const dead = deadAlternatives(action).map(
    (one): Row => ({
      cells: [placeText(one), truncate(one.text, TEXT_WIDTH), '', ''],
      mark: 'NEVER FIRED',
      head: false,
    }),
  );
  return [head, ...own, ...dead];
}

function placeText({ at, via = [] }: Pick<GuardCoverage, 'at' | 'via'>): string {
  return `  ${[at, ...via.map(afterFile).reverse()].join(' from ')}`;
}

function markOf(g: GuardCoverage): string {
  if (g.true === 0) return g.false === 0 ? 'never reached' : 'never true';
  if (g.false === 0) return 'never false';
  return g.decides === 'never'
    ? 'never the only false guard'
    : g.decides === 'error'
      ? 'only prevents an evaluation error'
      : '';
}

/** The `line:col` part of a location. */
function afterFile(place: string): string {
  return place.replace(/^.*?(\d+:\d+)$/, '$1');
}

/** For example, `coverage raft: 23 actions fired of 23, 87 guards, 87 both true and false`. */
export function coverageLine(
  actions: readonly ActionCoverage[],
  name: string | undefined,
  colors: Colors,
): string {
  const summary = summarizeCoverage(actions);
  const { fired, guards, both, idle, full } = summary;
  const of = name === undefined ? 'coverage' : `coverage ${name}`;
  const line = `${of}: ${counted(fired, 'action')} fired of ${summary.actions}, ${counted(guards, 'guard')}, ${both} both true and false`;
  if (full && idle > 0) return `${colors.green(line)}, ${idle} never the only false guard`;
  return full
    ? colors.green(line)
    : colors.yellow(
        `${colors.bold('COVERAGE NOT FULL')} ${line}${missing(summary, actions.flatMap(deadAlternatives))}`,
      );
}

function missing(
  { actions, fired, guards, both }: CoverageSummary,
  dead: ReturnType<typeof deadAlternatives>,
): string {
  if (actions === 0) return '; there is no action';
  const [first] = dead;
  const example =
    first && `${dead.length > 1 ? 'first ' : ''}${truncate(first.text, TEXT_WIDTH)} at ${first.at}`;
  const parts = [
    ...(fired < actions ? [`${counted(actions - fired, 'action')} never fired`] : []),
    ...(both < guards ? [`${counted(guards - both, 'guard')} one-sided`] : []),
    ...(example === undefined
      ? []
      : [`${counted(dead.length, 'alternative')} never fired (${example})`]),
  ];
  return `; ${parts.join(', ')}`;
}

/**
 * The combined coverage of a protocol's models. Parts with their own specification are counted
 * separately.
 */
export interface ProtocolCoverage {
  /** For example, `raft` or `storage/log-file`. */
  readonly protocol: string;
  /** Whether every action fired, and every guard was both true and false. */
  readonly full: boolean;
  readonly actions: readonly ActionCoverage[];
  /** Explains missing coverage that larger models would not supply. */
  readonly note?: string;
}

const REFINES_NOTE =
  'With the relation refines, only the steps that the code takes or must take are evaluated, so a guard may never be false, however large the model is. Require guard coverage of the specification alone, with lockstep check --require-coverage.';

/** The table of a protocol's coverage, followed by its note. */
export function protocolTable(
  { actions, protocol, note }: ProtocolCoverage,
  colors: Colors,
): string {
  return `${coverageTable(actions, protocol, colors)}${note === undefined ? '' : `\n${note}`}`;
}

/** The fields of a model's report that coverage needs. */
interface CoveredModel {
  /** For example, `raft` or `raft/step`. */
  readonly binding: string;
  readonly spec: string;
  readonly relation?: string;
  readonly result: { readonly coverage?: readonly ActionCoverage[] };
}

/**
 * Merges the coverage of each protocol's models. Different specifications are kept apart, even if
 * their actions have the same names. The exception is an action that calls an action of another
 * specification: it also gets the counts of the called action's guards.
 */
export function protocolCoverage(models: readonly CoveredModel[]): readonly ProtocolCoverage[] {
  const protocolOf = (binding: string): string => binding.replace(/\/.*/, '');
  const nameOf = ({ binding, spec }: CoveredModel): string => {
    const protocol = protocolOf(binding);
    const own = models.filter((m) => protocolOf(m.binding) === protocol && m.spec !== '');
    if (new Set(own.map((m) => m.spec)).size < 2) return protocol;
    return own.find((m) => m.spec === spec)?.binding ?? binding;
  };
  const found = [...groupBy(models, nameOf)].map(([protocol, own]) => {
    const refines = own.every((m) => m.relation === 'refines');
    return { protocol, refines, actions: mergeCoverage(own.map((m) => m.result.coverage ?? [])) };
  });
  return found.map(({ protocol, refines, actions: own }) => {
    const others = found.filter(
      (c) => c.protocol !== protocol && protocolOf(c.protocol) === protocolOf(protocol),
    );
    const seenElsewhere = others.flatMap((c) => c.actions);
    const actions = others.length === 0 ? own : withCalled(own, seenElsewhere);
    const isUnreached = refines && actions.some(({ guards }) => guards.some((g) => g.false === 0));
    return {
      protocol,
      full: summarizeCoverage(actions).full,
      actions,
      ...(isUnreached ? { note: REFINES_NOTE } : {}),
    };
  });
}

/**
 * For each guard and alternative inside a called action, adds the counts from the specification
 * that defines the action.
 */
function withCalled(
  actions: readonly ActionCoverage[],
  others: readonly ActionCoverage[],
): readonly ActionCoverage[] {
  const keyOf = ({ at, kind }: GuardCoverage, via: readonly string[] = []): string =>
    [...via, at, kind].join(' ');
  const seen = new Map(
    others.flatMap((action) =>
      action.guards.map((guard) => [keyOf(guard, guard.via), guard] as const),
    ),
  );
  const fired = new Map(
    others.flatMap(({ alternatives = [] }) =>
      alternatives.map((one) => [[...(one.via ?? []), one.at].join(), one.fired]),
    ),
  );
  // The name alone is not enough, because another specification may define a different action with
  // that name.
  const calledBy = (
    { at, text }: Pick<GuardCoverage, 'at' | 'text'>,
    { guards }: ActionCoverage,
  ): ActionCoverage | undefined => {
    const inside = guards.flatMap((g) => (g.via?.[0] === at ? [keyOf(g, g.via.slice(1))] : []));
    return others.find(
      (other) =>
        other.name === text.split('(')[0] &&
        other.guards.some((g) => inside.includes(keyOf(g, g.via))),
    );
  };
  return actions.map((action) => ({
    ...action,
    ...(action.alternatives && {
      alternatives: action.alternatives.map((one) => ({
        ...one,
        fired:
          one.fired +
          ((one.via && fired.get([...one.via.slice(1), one.at].join())) ??
            calledBy(one, action)?.fired ??
            0),
      })),
    }),
    guards: action.guards.map((guard) => {
      const there =
        guard.via === undefined ? undefined : seen.get(keyOf(guard, guard.via.slice(1)));
      return there === undefined
        ? guard
        : { ...guard, true: guard.true + there.true, false: guard.false + there.false };
    }),
  }));
}
