/** Runs a binding of the Raft kit as a job of `lockstep conform`. */
import {
  conditionalWarnings,
  explorerLink,
  findingOf,
  findingText,
  isLiveness,
  isStepRule,
  type Kit,
  type RaftNodes,
  RaftSearch,
  refusalWarnings,
} from '../../clusters/index.ts';
import {
  type Coroutine,
  finished,
  type LockstepProgress,
  stoppedResult,
} from '../../runner/index.ts';
import type { Selected } from '../../runner/index-node.ts';
import { limitOf } from '../../runner/index-node.ts';
import { counted, INTERRUPTED, oneLine, stopwatch } from '../../support/index.ts';
import type { ModelReport, Walking } from './model-report.ts';
import { emptyReport, type Watcher } from './run.ts';

const STEPS_PER_PROGRESS = 64;

/** @throws TlaError */
export async function runKit(
  kit: Kit,
  { name, binding }: Selected,
  task: Walking,
  { root, cwd }: { readonly root: string; readonly cwd: string },
  watcher: Watcher,
): Promise<ModelReport> {
  const seconds = stopwatch();
  const base = {
    ...emptyReport(name, INTERRUPTED),
    binding: binding.protocol,
    spec: binding.spec,
    bounds: boundsOf(kit, new Set(), false),
    kit: { level: kit.level, seed: task.seed, findings: [], limits: [], warnings: [] },
  };
  const progress = (): LockstepProgress => ({
    states: search.tally.changes,
    transitions: search.tally.steps,
    depth: search.tally.depth,
    queue: 0,
    seconds: seconds(),
  });
  const nodes = kit.start(root);
  let steps = 0;
  let announced = 0;
  const search: RaftSearch = new RaftSearch(kit, nodes, task, () => {
    for (; task.walks > 0 && announced < search.found.size; announced++)
      watcher.warn(`schedule ${search.tally.runs} violates ${[...search.found.keys()][announced]}`);
    if (steps++ % STEPS_PER_PROGRESS === 0)
      watcher.progress(progress(), () => ({
        ...base,
        result: stoppedResult(cutShort(search), progress()),
      }));
  });
  function* run(): Coroutine<void> {
    if (kit.isChild)
      watcher.progress(
        { ...progress(), activity: 'starts its adapter (a first build can take minutes)' },
        () => base,
      );
    yield* search.run();
  }
  const stopped = await finished(run())
    .then(() => undefined, limitOf)
    .finally(() => finished(nodes.close()));
  const gap = stopped ?? gapOf(search, nodes, task) ?? timingGapOf(search, kit);
  // A cluster that shows no command cannot show progress, and the likely cause is the binding.
  const showsProgress =
    search.tally.showsCommands ||
    search.harness.features.has('hiddenLog') ||
    !search.tally.counts.has('submit');
  const shown = [...search.found].filter(([rule]) => !isLiveness(rule) || showsProgress);
  const reports = shown.map(([rule, found]) => ({
    ...found,
    finding: findingOf(rule, found, explorerLink(found.run, rule, cwd)),
  }));
  const findings = reports.map(({ finding }) => finding);
  const texts = reports.map(({ finding, run }) => {
    const twin = findings.find(({ schedule }) => schedule === finding.schedule) ?? finding;
    return twin === finding
      ? findingText(finding, run, kit.isChild, kit.commandLine)
      : `${finding.rule} is violated by the same steps as ${twin.rule}.\n${finding.statement}`;
  });
  const [first] = findings;
  const message =
    first === undefined ? gap : `the code violates ${findings.map(({ rule }) => rule).join(', ')}`;
  const limits = limitsOf(search, nodes);
  const advice = findings.some(({ rule }) => isStepRule(rule))
    ? [
        `If a difference is harmless in your design, add its name to ${kit.commandLine ? '--accept' : "the binding's `accept`"}.`,
      ]
    : [];
  const notes = first === undefined ? [] : limits.map((limit) => `note: ${limit}`);
  const ofOverlaps = conditionalWarnings('overlaps', search.findings, kit.isChild, cwd);
  const assumption = ofOverlaps.length === 0 ? undefined : 'handlers never overlap';
  return {
    ...base,
    bounds: boundsOf(
      kit,
      search.harness.features,
      search.tally.hasOverlapped && assumption === undefined,
    ),
    kit: {
      ...base.kit,
      findings,
      electsOnly: kit.electsOnly || undefined,
      hasHiddenLogs: search.harness.features.has('hiddenLog') || undefined,
      limits,
      warnings: [
        ...ofOverlaps,
        ...conditionalWarnings('sharedClock', search.findings, kit.isChild, cwd),
        ...refusalWarnings(nodes),
      ],
      assumption,
    },
    details: [...texts, ...advice, ...notes].join('\n\n'),
    result: {
      ...stoppedResult('', progress()),
      verdict: message === undefined ? 'identical' : 'incomplete',
      message,
      actions: new Map([...search.tally.counts].sort()),
      unproved: 'only some schedules were tried',
      ...(first && {
        violation: { kind: 'property', name: first.rule, source: first.source, path: [] },
      }),
    },
  };
}

/** The message for a process that is killed before it can write its report. */
function cutShort({ found }: RaftSearch): string {
  const violations = [...found].map(
    ([rule, one]) => `${rule} with the schedule "${findingOf(rule, one, undefined).schedule}"`,
  );
  return found.size === 0
    ? INTERRUPTED
    : `${INTERRUPTED} after the code had violated ${violations.join(', and ')}`;
}

/** A hook, its input, and the count that shows that it has worked. */
const EFFECTS = [
  ['acknowledges', 'Submit', 'commands acknowledged'],
  ['query', 'Query', 'reads answered'],
  ['compact', 'Compact', 'snapshots'],
  ['reconfigure', 'Reconfigure', 'changes of members'],
] as const;

/** The reason why a run without a finding shows nothing, or less than the binding asks for. */
function gapOf(
  { tally: { counts, steps, showsCommands }, found, harness: { features, kit } }: RaftSearch,
  { refusals }: RaftNodes,
  { walks }: Walking,
): string | undefined {
  const cause = (type: (typeof EFFECTS)[number][1]): string =>
    refusals?.has(type) ? ` (the last one was rejected: ${oneLine(refusals.get(type) ?? '')})` : '';
  if (steps === 0) return 'no step was taken';
  if (walks === 0 && found.size === 0) return undefined;
  if (kit.electsOnly) return counts.has('elections won') ? undefined : 'no leader was ever elected';
  if (counts.has('commands committed')) {
    const [hook, type, effect] =
      EFFECTS.find(([name, , count]) => features.has(name) && !counts.has(count)) ?? [];
    return (
      type && `the binding has \`${hook}\`, but its requests led to no ${effect}${cause(type)}`
    );
  }
  if (showsCommands || features.has('hiddenLog') || !counts.has('submit'))
    return 'no command was ever committed';
  return `no log showed a submitted command${cause('Submit')}. In \`read\`, an entry's \`command\` must be the string that was submitted`;
}

/** A binding that asks for the rules about time must not pass if they were never decided. */
function timingGapOf(
  { tally: { counts } }: RaftSearch,
  { sharedClock, accept }: Kit,
): string | undefined {
  const isUndecided =
    counts.has('schedules with undecided timing') &&
    !counts.has('held LeaderStays') &&
    !accept.includes('LeaderStays');
  return sharedClock && isUndecided
    ? 'the nodes send or poll so often that LeaderStays could not be judged'
    : undefined;
}

function limitsOf(
  { skipped, harness: { isDeterministic, features, kit }, tally: { counts } }: RaftSearch,
  { pending }: RaftNodes,
): readonly string[] {
  const unchecked = counts.get('schedules with unchecked reads');
  const remedy = kit.commandLine === undefined ? '' : ' (--reader adds them)';
  const undecided = counts.get('schedules with undecided timing');
  return [
    ...(features.has('hiddenLog') && !kit.electsOnly
      ? [`the logs are hidden, so the rules about logs were not checked${remedy}`]
      : []),
    ...(undecided === undefined
      ? []
      : [
          `in ${counted(undecided, 'schedule')}, the nodes took too many steps to judge their timing`,
        ]),
    ...(unchecked === undefined
      ? []
      : [`in ${counted(unchecked, 'schedule')}, too many commands overlapped to check all reads`]),
    ...(skipped === 0
      ? []
      : [
          `${counted(skipped, 'step')} of the given schedules could not be taken, because the code or the options have changed`,
        ]),
    ...(isDeterministic
      ? []
      : ['the same schedule gave different results, so runs cannot be repeated exactly']),
    ...(pending === undefined ? [] : [pending]),
  ];
}

function boundsOf(
  {
    sizes,
    sharedClock,
    electsOnly,
    faults: { isOrdered, duplicates, restarts, overlaps: mayOverlap },
  }: Kit,
  features: RaftSearch['harness']['features'],
  overlaps: boolean,
): string {
  const faults = [
    'lost',
    'delayed',
    ...(isOrdered ? [] : ['reordered']),
    ...(duplicates ? ['duplicated'] : []),
  ];
  const nodes = [...new Set(sizes)].sort().join(', ');
  const parts = [
    restarts
      ? `restarts between steps${features.has('pause') ? ' and in pauses' : ''}`
      : 'no restarts',
    ...(electsOnly ? ['no commands'] : []),
    ...(overlaps ? ['overlapping handlers'] : []),
    ...(mayOverlap ? [] : ['one handler at a time (`overlaps: false`)']),
    ...(features.has('stall') ? ['delayed goroutines'] : []),
    ...(features.has('time') && sharedClock !== false ? [] : ['no rules about time']),
  ];
  return `Bounds: ${nodes} nodes; ${faults.join(', ')} messages; ${parts.join('; ')}.`;
}
