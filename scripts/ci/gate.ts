/**
 * Selects the checks of the gate, which is `.ci/run` without options.
 *
 * Nearly every check depends on the model checker, so a selection by dependencies would select
 * everything. The gate selects by cost instead:
 *
 * 1. It always runs the checks that find most for their cost: the lists below, the wide models, the
 *    cheapest other models, and a sample of the rest.
 * 2. It spends the rest of its budget on the checks that are nearest to the changes since the last
 *    full run, cheapest first.
 *
 * The costs are recorded in costs.json and never read from a clock, so a commit runs the same
 * checks on every host.
 */
import { counted, groupBy, sumOf } from '../../conformance/support/index.ts';
import { folderOfProtocol } from '../../conformance/support/package.ts';
import type { Changes } from './checkout.ts';
import { COSTS_FILE, type Costs, costOf, total } from './costs.ts';
import { GATE_TESTS } from './gate-tests.ts';
import { distanceToChange } from './nearness.ts';
import { isOtherLanguage, isSlowTest } from './paths.ts';
import {
  checkStep,
  codeScanning,
  LANGUAGES,
  LOCKSTEP,
  reportingStep,
  type Selection,
  type Step,
} from './plan.ts';

/**
 * The gate's share of the full run's processor time. It must stay below a quarter, and the checks
 * take up to a tenth longer there than in the full run.
 */
const BUDGET = 0.22;

/** The share of the full run's `conform` that goes to the cheapest models. */
const CHEAP_MODELS = 0.05;

/**
 * `check` and `mutate` run one of this many shards. The commit's hash chooses it, so that each
 * shard gets its turn.
 */
const SHARDS = 12;

/** Second opinions on the checker, the promises to users, and the costly ordinary tests. */
export const ALWAYS: readonly string[] = [
  'test/conformance/checker/oracle/expressions.slow.test.ts',
  'test/conformance/checker/oracle/operators.slow.test.ts',
  'test/conformance/checker/oracle/specs.slow.test.ts',
  'test/conformance/checker/projects/tlc.slow.test.ts',
  'test/compat/stored.slow.test.ts',
  'test/compat/stored-library.slow.test.ts',
  'test/src/node/library/replicate.slow.test.ts',
  ...GATE_TESTS,
];

/** The tests that depend most on the version of Node: loading, timers and async bindings. */
const NODE_DEPENDENT: readonly string[] = [
  'test/conformance/runner/loader/',
  'test/conformance/runner/adapters/',
  'test/conformance/workflows/vitest/root.test.ts',
];

/** The steps that are the same in both runs. `.ci/run` lists them. */
const SHARED_STEPS: readonly string[] = [
  ...['install', 'redis', 'postgres', 'browser', 'tlc', 'node', 'select', 'build', 'page'],
  ...['lint', 'types', 'layers', 'dead-code', 'codegen', 'proofs-unchanged'],
  ...['first-command', 'tests'],
];

export interface Repository {
  readonly head: string;
  readonly files: readonly string[];
  /** Since the last full run, or `undefined` if the clone lacks its commit. */
  readonly changes: Changes | undefined;
  /** The default models of `conform`. */
  readonly models: readonly {
    readonly name: string;
    readonly binding: string;
    readonly isWide: boolean;
  }[];
  /** The number of commands on each page of the manual that has any. */
  readonly pages: Readonly<Record<string, number>>;
}

/** A check that the gate may leave out. */
interface Check {
  readonly kind: 'test' | 'model' | 'specification' | 'page';
  readonly name: string;
  readonly seconds: number;
  /** The files or folders whose changes concern the check most. */
  readonly places: readonly string[];
  readonly isAlwaysRun: boolean;
}

export interface Gate extends Selection {
  /** The recorded cost of the selection, and its limit. */
  readonly seconds: number;
  readonly budget: number;
}

/** Of the models that are not wide, the cheapest of each binding, and then the cheapest of all. */
function cheapModels(all: Repository['models'], costs: Costs): ReadonlySet<string> {
  const cost = (name: string): number => costOf(costs.models, name);
  const cheapestFirst = all
    .filter(({ isWide }) => !isWide)
    .toSorted((a, b) => cost(a.name) - cost(b.name));
  const chosen = new Set(
    [...groupBy(cheapestFirst, ({ binding }) => binding).values()].flatMap(
      ([first]) => first?.name ?? [],
    ),
  );
  let left = CHEAP_MODELS * total(costs.models) - sumOf([...chosen], cost);
  for (const { name } of cheapestFirst) {
    if (chosen.has(name) || cost(name) > left) continue;
    chosen.add(name);
    left -= cost(name);
  }
  return chosen;
}

function checksOf({ files, models, pages }: Repository, costs: Costs): readonly Check[] {
  const cheap = cheapModels(models, costs);
  const secondsPerCommand = costOf(costs.steps, 'documents') / total(pages);
  const specifications = files.flatMap(
    (path) => /^(spec\/[^/]+)\/manifest\.json$/.exec(path)?.[1] ?? [],
  );
  return [
    ...files.filter(isSlowTest).map((name): Check => {
      return {
        kind: 'test',
        name,
        seconds: costOf(costs.tests, name),
        places: [name],
        isAlwaysRun: ALWAYS.includes(name),
      };
    }),
    ...models.map(({ name, isWide }): Check => {
      const places = ['src', 'conformance/bindings', 'spec'].map(
        (top) => `${top}/${folderOfProtocol(name)}`,
      );
      return {
        kind: 'model',
        name,
        seconds: costOf(costs.models, name),
        places,
        isAlwaysRun: isWide || cheap.has(name),
      };
    }),
    ...specifications.map((name): Check => {
      return {
        kind: 'specification',
        name,
        seconds: costOf(costs.specifications, name),
        places: [name],
        isAlwaysRun: false,
      };
    }),
    ...Object.entries(pages).map(([name, commands]): Check => {
      return {
        kind: 'page',
        name,
        seconds: commands * secondsPerCommand,
        places: [name],
        isAlwaysRun: false,
      };
    }),
  ];
}

/**
 * Smaller forms of the full run's steps, each with its measured share of that step's cost. A shard
 * costs more than a twelfth, because Node must warm up.
 */
function samples(shard: string): readonly (readonly [step: Step, share: number])[] {
  return [
    [reportingStep('models', ['check', 'spec/', '--shard', shard]), 0.13],
    [
      reportingStep('mutate', ['mutate', '--workers', '1', '--verdicts-only', '--shard', shard]),
      0.18,
    ],
    [
      checkStep('simulate', [
        ...LOCKSTEP,
        ...'simulate --runs 10 --nodes mixed --workers 1'.split(' '),
      ]),
      0.14,
    ],
    [checkStep('package', ['npm', 'run', '-s', 'package-check', '--', '--built', '--quick']), 0.3],
    [checkStep('as-user', ['.ci/as-user', '--gate-tests', ...NODE_DEPENDENT]), 0.2],
  ];
}

const namesOf = (checks: readonly Check[], kind: Check['kind']): readonly string[] =>
  checks.filter((check) => check.kind === kind).map(({ name }) => name);

function stepsOf(checks: readonly Check[]): readonly Step[] {
  const pages = namesOf(checks, 'page');
  return [
    reportingStep('conform', [
      'conform',
      'all',
      '--model',
      namesOf(checks, 'model').join(),
      ...codeScanning(),
    ]),
    ...namesOf(checks, 'specification').map((folder) =>
      reportingStep(folder.replace('spec/', 'models-'), ['check', folder]),
    ),
    ...(pages.length === 0
      ? []
      : [checkStep('documents', ['npm', 'run', '-s', 'doc-commands', '--', ...pages])]),
  ];
}

function countsOf(checks: readonly Check[]): string {
  const nouns = {
    test: 'slow test file',
    model: 'model',
    specification: 'folder',
    page: 'page',
  } as const;
  const suffixes = {
    test: '',
    model: ' of conform',
    specification: ' of spec/',
    page: ' with commands',
  } as const;
  return [...groupBy(checks, ({ kind }) => kind)]
    .map(([kind, own]) => `${counted(own.length, nouns[kind])}${suffixes[kind]}`)
    .join(', ');
}

function lastFullRun({ changes }: Repository, { commit }: Costs): string {
  const age =
    changes === undefined
      ? 'which this clone lacks, so every file counts as changed'
      : `${counted(changes.commits, 'commit')} ago`;
  return `Last full run: ${commit.slice(0, 8)}, ${age}. To run everything: .ci/run --full`;
}

export function selectGate(repository: Repository, costs: Costs): Gate {
  const changed = repository.changes?.paths.filter((path) => path !== COSTS_FILE);
  const shard = `${(Number.parseInt(repository.head.slice(0, 8), 16) % SHARDS) + 1}/${SHARDS}`;
  const sampled = samples(shard);
  const linters = (changed?.some(isOtherLanguage) ?? true) ? [LANGUAGES] : [];

  const all = checksOf(repository, costs);
  const chosen = all.filter(({ isAlwaysRun }) => isAlwaysRun);
  const budget = BUDGET * total(costs.steps);
  let seconds =
    sumOf([...SHARED_STEPS, ...linters.map(({ name }) => name)], (name) =>
      costOf(costs.steps, name),
    ) +
    sumOf(sampled, ([{ name }, share]) => share * costOf(costs.steps, name)) +
    sumOf(chosen, (check) => check.seconds);

  const ranked = all
    .filter(({ isAlwaysRun }) => !isAlwaysRun)
    .map((check) => ({ ...check, distance: distanceToChange(changed, check.places) }))
    // Infinity - Infinity is NaN, which also falls through to the cost.
    .toSorted((a, b) => a.distance - b.distance || a.seconds - b.seconds);
  const omitted: typeof ranked = [];
  for (const check of ranked) {
    if (Number.isFinite(check.distance) && seconds + check.seconds <= budget) {
      chosen.push(check);
      seconds += check.seconds;
    } else omitted.push(check);
  }

  const concerned = omitted.filter(({ distance }) => distance <= 0);
  const leftOut = [
    ...(omitted.length === 0 ? [] : [`NOT RUN ${countsOf(omitted)}`]),
    ...(concerned.length === 0
      ? []
      : [`NOT RUN although their own folders changed: ${countsOf(concerned)}`]),
    `NOT RUN guards, branches, coverage, vacuity, pairs, most seeds of simulate, most of the package check, and all shards of check and mutate but ${shard}`,
    'NOT RUN most of `npm test` on the current Node, as an ordinary user',
    ...(linters.length === 0
      ? ['NOT RUN the linters of Go, Rust and Python, because no such file changed']
      : []),
    lastFullRun(repository, costs),
  ];
  const steps = [...linters, ...stepsOf(chosen), ...sampled.map(([step]) => step)];
  return { steps, slowTests: namesOf(chosen, 'test'), leftOut, seconds, budget };
}
