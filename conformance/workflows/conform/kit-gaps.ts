/** What a search of the Raft kit has noticed and not checked. */
import {
  type Kit,
  type RaftNodes,
  type RaftSearch,
  scheduleText,
  stepText,
} from '../../clusters/index.ts';
import {
  type Acceptance,
  type AnyBinding,
  type Gap,
  gap,
  gapsIn,
  withAcceptance,
} from '../../runner/index.ts';
import { acceptanceOf } from '../../runner/index-node.ts';
import { shellWords } from '../../support/index.ts';

/** @param isGenerated whether the search has generated schedules, besides the saved ones */
export function kitGaps(
  search: RaftSearch,
  { unawaited }: RaftNodes,
  binding: AnyBinding,
  cwd: string,
  isGenerated: boolean,
): readonly Gap[] {
  const { kit, isDeterministic } = search.harness;
  const { protocol, accept: accepted } = binding;
  const place: Acceptance =
    kit.commandLine === undefined
      ? acceptanceOf(binding, cwd)
      : { syntax: 'option', where: 'the command', accepted };
  const unrepeatable =
    'whether saved schedules repeat, because the same steps gave different results. The code may use a real clock, threads, global variables or unseeded random numbers';

  return [
    ...skippedSteps(search, place),
    ...brokenRules(search, place),
    ...missingApplied(search, place),
    ...(isGenerated ? [...missingParts(search, place), ...undecidedTiming(search, place)] : []),
    ...(isDeterministic ? [] : [gap('unrepeatable', protocol, unrepeatable, place)]),
    ...gapsIn(withAcceptance(unawaited, () => place)),
  ];
}

type OwnLine = Extract<Acceptance, { readonly line: string }>;

/** The acceptance of a gap by another field of the binding than `accept`. */
function field({ syntax, where }: Acceptance, name: string, value: string): OwnLine {
  const line = syntax === 'json' ? `"${name}": ${value},` : `${name}: ${value},`;
  return { syntax: 'own line', where, line, isPresent: false };
}

/**
 * A fix may prevent a step, but so may any change to the messages, and the schedule then tests
 * nothing. Only the user can tell which it is. A marked step is still taken if the bug returns.
 */
function skippedSteps(
  { skipped, harness: { kit } }: RaftSearch,
  place: Acceptance,
): readonly Gap[] {
  const marked = kit.schedules.map((schedule) =>
    scheduleText({
      ...schedule,
      steps: schedule.steps.map((step) =>
        skipped.has(step) ? { ...step, isOptional: true } : step,
      ),
    }),
  );
  const open = withSchedules(kit, marked, place);
  const present = { ...open, isPresent: true };

  return kit.schedules.flatMap(({ steps }, n) => {
    const schedule = kit.schedules.length === 1 ? 'the saved schedule' : `saved schedule ${n + 1}`;
    return steps.flatMap((step, at) => {
      if (!skipped.has(step)) return [];
      const name = `step ${at + 1} of ${schedule}`;
      const text = `${name} (${stepText(step)}), which cannot be taken`;
      return step.isOptional
        ? gap('impossible', name, text, present)
        : gap(
            'impossible',
            name,
            `${text}. Unless a fix prevents it, search for a new schedule`,
            open,
          );
    });
  });
}

/** The line that replaces the saved schedules. Their text has no quotes. */
function withSchedules(kit: Kit, texts: readonly string[], place: Acceptance): OwnLine {
  if (kit.commandLine !== undefined) {
    const line = shellWords(['--schedule', ...texts]);
    return { syntax: 'own option', where: place.where, line, isPresent: false };
  }
  if (kit.isScheduleOfTest) {
    const line = `schedule: '${texts[0]}',`;
    return { syntax: 'own line', where: 'the options of expectLockstep', line, isPresent: false };
  }
  const quote = place.syntax === 'json' ? '"' : "'";
  return field(place, 'schedules', `[${texts.map((text) => quote + text + quote).join(', ')}]`);
}

/**
 * The rules that the code breaks without failing the check. A broken rule for steps is usually a
 * bug whose harm the search has not reached.
 */
function brokenRules(
  { findings, harness: { kit, features } }: RaftSearch,
  place: Acceptance,
): readonly Gap[] {
  const reader = features.has('hiddenLog') ? ' with a reader' : '';
  const level = kit.commandLine === undefined ? "`level: 'steps'`" : `--level steps${reader}`;
  return [...findings.unreported].map((rule) => {
    const text = `whether it is harmless that the code breaks ${rule}`;
    return gap(
      'broken',
      rule,
      kit.accept.includes(rule) ? text : `${text}. ${level} shows how`,
      place,
    );
  });
}

/** A saved schedule needs `applied` too, because it may be a test of the state machine. */
function missingApplied(
  { harness: { kit, features } }: RaftSearch,
  place: Acceptance,
): readonly Gap[] {
  if (!features.has('hiddenApplied') || kit.electsOnly) return [];
  const text = 'the commands that the nodes apply, because `read` returns no `applied`';
  const isPresent = kit.excusesApplied === true;
  return [gap('missing', 'applied', text, { ...field(place, 'applied', 'false'), isPresent })];
}

function missingParts(
  { harness: { kit, features } }: RaftSearch,
  place: Acceptance,
): readonly Gap[] {
  const missing = (name: string, text: string): Gap =>
    gap('missing', name, text, field(place, name, 'false'));
  return [
    ...(kit.lacksRestart
      ? [missing('restarts', 'restarts, because the binding has no `restart`')]
      : []),
    ...(kit.sharedClock !== false && !features.has('time')
      ? [
          missing(
            'sharedClock',
            'the rules about time, because the nodes have no timers of their own',
          ),
        ]
      : []),
  ];
}

function undecidedTiming(
  { tally: { counts }, findings }: RaftSearch,
  place: Acceptance,
): readonly Gap[] {
  const isUndecided =
    counts.has('schedules with undecided timing') &&
    !counts.has('held LeaderStays') &&
    findings.isOpen('LeaderStays');
  const text = 'LeaderStays, because the nodes send or poll so often that no schedule got that far';
  return isUndecided ? [gap('undecided', 'LeaderStays', text, place)] : [];
}
