/** Runs a binding of the Raft kit as a job of `lockstep conform`. */
import {
  explorerLink,
  findingOf,
  findingText,
  isLiveness,
  isStepRule,
  isTimed,
  isUndecided,
  type Kit,
  type RaftFinding,
  type RaftNodes,
  RaftSearch,
} from '../../clusters/index.ts';
import {
  type Coroutine,
  finished,
  INTERRUPTION,
  type Limit,
  type LockstepProgress,
  limits,
  type Stop,
  stoppedResult,
} from '../../runner/index.ts';
import type { Selected } from '../../runner/index-node.ts';
import { limitOf } from '../../runner/index-node.ts';
import { counted, INTERRUPTED, oneLine, stopwatch } from '../../support/index.ts';
import { kitGaps } from './kit-gaps.ts';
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
    ...emptyReport(name, INTERRUPTION),
    binding: binding.protocol,
    spec: binding.spec,
    bounds: boundsOf(kit, new Set(), false),
    kit: { level: kit.level, seed: task.seed, findings: [] },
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
  const findings = reports.flatMap(({ finding, run }) =>
    isUndecided(finding.rule, run) ? [] : finding,
  );
  const earlyEnd =
    stopped?.message ?? (findings.length < reports.length ? slowStepText(kit) : undefined);
  const texts = reports.map(({ finding, run }) => {
    const twin = findings.find(({ schedule }) => schedule === finding.schedule) ?? finding;
    return twin === finding || !findings.includes(finding)
      ? findingText(finding, run, kit.isChild, kit.commandLine)
      : `${finding.rule} is violated by the same steps as ${twin.rule}.\n${finding.statement}`;
  });
  const [first] = findings;
  const message =
    first === undefined
      ? (earlyEnd ?? lackOf(search, nodes, task))
      : `the code violates ${findings.map(({ rule }) => rule).join(', ')}`;
  const gaps = earlyEnd === undefined ? kitGaps(search, nodes, binding, cwd, task.walks > 0) : [];
  // A failed verdict lists no gaps, but these two may explain the violation.
  const notes = gaps.filter(
    ({ of }) => first !== undefined && (of === 'unrepeatable' || of === 'unawaited'),
  );
  return {
    ...base,
    bounds: boundsOf(kit, search.harness.features, search.tally.hasOverlapped),
    kit: {
      ...base.kit,
      findings,
      electsOnly: kit.electsOnly || undefined,
      hasHiddenLogs: search.harness.features.has('hiddenLog') || undefined,
    },
    details: [
      ...texts,
      ...adviceOf(findings, kit),
      ...notes.map(({ text }) => `Not checked: ${text}.`),
    ].join('\n\n'),
    result: {
      ...stoppedResult({ message: '' }, progress()),
      verdict: message === undefined ? 'identical' : 'incomplete',
      message,
      cause: first === undefined ? stopped?.cause : undefined,
      actions: new Map([...search.tally.counts].sort()),
      caveats: [
        ...gaps,
        ...limits('unproved', 'only some schedules were tried'),
        ...weaknessesOf(search),
      ],
      ...(first && {
        violation: { kind: 'property', name: first.rule, source: first.source, path: [] },
      }),
    },
  };
}

/** The message for a process that is killed before it can write its report. */
function cutShort({ found }: RaftSearch): Stop {
  const violations = [...found].map(
    ([rule, one]) => `${rule} with the schedule "${findingOf(rule, one, undefined).schedule}"`,
  );
  return found.size === 0
    ? INTERRUPTION
    : { message: `${INTERRUPTED} after the code had violated ${violations.join(', and ')}` };
}

function slowStepText({ commandLine }: Kit): string {
  const remedy = commandLine === undefined ? '. If it is only slow, raise `timeout`' : '';
  return `a step reached the time limit, so the code probably hangs${remedy}`;
}

/** The settings for a violation that is no bug in the user's design. */
function adviceOf(findings: readonly RaftFinding[], { commandLine }: Kit): readonly string[] {
  const isLab = commandLine !== undefined;
  const accepting = isLab
    ? 'add --accept broken=RULE'
    : "add its rule to the binding's `accept: { broken: [...] }`";
  return [
    findings.some(({ rule }) => isStepRule(rule)) &&
      `If a difference is harmless in your design, ${accepting}.`,
    !isLab &&
      findings.some(({ schedule }) => / overlap\b/.test(schedule)) &&
      'If your transport awaits each handler before it starts the next, set `overlaps: false` in the binding.',
    !isLab &&
      findings.some(({ rule }) => isTimed(rule)) &&
      'If the binding uses other timeouts than your servers, set `sharedClock: false` in it.',
  ].filter((text) => text !== false);
}

/** A hook, its input, and the count that shows that it has worked. */
const EFFECTS = [
  ['acknowledges', 'Submit', 'commands acknowledged'],
  ['query', 'Query', 'reads answered'],
  ['compact', 'Compact', 'snapshots'],
  ['reconfigure', 'Reconfigure', 'changes of members'],
] as const;

/** The reason why a run without a finding shows nothing, or less than the binding asks for. */
function lackOf(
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

function weaknessesOf({
  harness: { features, kit },
  tally: { counts },
}: RaftSearch): readonly Limit[] {
  const unchecked = counts.get('schedules with unchecked reads');
  const remedy = kit.commandLine === undefined ? '' : ' (--reader adds them)';
  const undecided = counts.get('schedules with undecided timing');
  return limits(
    'weakness',
    features.has('hiddenLog') &&
      !kit.electsOnly &&
      `the logs are hidden, so the rules about logs were not checked${remedy}`,
    undecided !== undefined &&
      `in ${counted(undecided, 'schedule')}, the nodes took too many steps to judge their timing`,
    unchecked !== undefined &&
      `in ${counted(unchecked, 'schedule')}, too many commands overlapped to check all reads`,
  );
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
