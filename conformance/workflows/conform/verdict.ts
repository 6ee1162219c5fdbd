/** The verdict of `conform`, `replay` and `lab`, and of the assertions that do the same checks. */

import {
  bound,
  type Claim,
  commandFact,
  fact,
  finding,
  gapsIn,
  judge,
  type Note,
  staleNotes,
  unfinished,
  type Verdict,
} from '../../runner/index.ts';
import { cachedFact } from '../../runner/index-node.ts';
import { counted, groupBy, grouped, sumOf } from '../../support/index.ts';
import { SHARDS, shellLine } from '../../support/index-node.ts';
import {
  type ConformReport,
  isWide,
  type ModelReport,
  ruleOf,
  type TraceReport,
  violationOf,
  worstOf,
} from './model-report.ts';
import { comparedFacts } from './verdict-compared.ts';
import { kitFacts, kitSummary, partFacts } from './verdict-kit.ts';
import { leftOutFacts } from './verdict-limits.ts';
import {
  extentOf,
  isExhaustivelyChecked,
  MAX_LISTED_MODELS,
  modelFacts,
  namesOf,
  wordOf,
} from './verdict-models.ts';
import { replayNotes } from './verdict-replay.ts';
import { beyondFacts, wideFacts } from './verdict-wide.ts';

/** First what was done, and then what was not. */
const ORDER: readonly string[] = [
  'Model',
  'Models',
  'Bounds',
  'Compared',
  'Tested',
  'Sizes',
  'Variables',
  'Deviations',
  'Checked',
  'Audited',
  'Never taken',
  'Assumed',
  'Limits',
  'Not compared',
  'Not tried',
  'Not checked',
  'Not run',
  'Unused',
  'To check',
];

export function conformVerdict(report: ConformReport): Verdict {
  const { models, command, notRun = [] } = report;

  return judge(
    [
      ...(failure(report) ?? earlyEnd(report) ?? agreement(report)),
      ...models.flatMap(({ result }) => gapsIn(result.caveats)),
      ...replayNotes(report),
      ...models.flatMap(partFacts),
      bound('Not run', notRun.length > 0 && notRunText(notRun)),
      cachedFact(models, 'model'),
      commandFact('Repeat', command),
    ],
    claimOf(report),
  );
}

/** For example, `3 models: a, b, c`. Many models are counted by protocol. */
function notRunText(names: readonly string[]): string {
  const byProtocol = [...groupBy(names, (name) => name.replace(/\/.*/s, ''))].map(
    ([protocol, own]) => `${grouped(own.length)} of ${protocol}`,
  );
  const listed = names.length > MAX_LISTED_MODELS ? byProtocol : names;
  return `${counted(names.length, 'model')}: ${listed.join(', ')}`;
}

export function hasFailed({ divergence, result }: ModelReport): boolean {
  return (
    divergence !== undefined || result.verdict === 'divergent' || result.violation !== undefined
  );
}

function failure(report: ConformReport): readonly Note[] | undefined {
  const worst = worstOf(report.models);
  if (worst === undefined || !hasFailed(worst)) return undefined;

  const isViolation = violationOf(report) !== undefined;
  const isOfSpecification = isViolation && worst.kit === undefined;
  const others = report.models.filter((model) => model !== worst && hasFailed(model));
  const trace = worst.traces.find(({ verdict }) => verdict === 'divergent');

  const cause = sentence(causeOf(worst, trace));
  const exit = ruleOf(violationOf(report));
  const path = exit === 'liveness' ? '' : ', on a path that the code takes too';
  return [
    isViolation ? finding('VIOLATED', exit, cause) : finding('DIVERGENT', 'divergence', cause),
    ...modelFacts([worst]),
    fact('Where', isOfSpecification && `in the specification${path}`),
    bound('Limits', worst.divergence?.mayBeUnreachable && 'the state may be unreachable'),
    fact('Trace', worst.divergence === undefined && trace?.name),
    fact('Also failed', namesOf(others)),
  ];
}

function causeOf(
  { divergence, result, tracesOnly }: ModelReport,
  trace: TraceReport | undefined,
): string {
  // "Here" refers to the end of the path, which is far above the last line.
  if (divergence !== undefined)
    return divergence.message.replace(/ here, (the \w+ does not)$/, ', but $1');
  if (trace?.failure === undefined)
    return trace?.message ?? result.message ?? 'a trace was rejected';

  const state = `state ${trace.failure.state + 1}`;
  return tracesOnly
    ? `the code does not reach ${state} of the trace`
    : `the trace does not fit the model at its ${state}. Code and specification agree that far`;
}

function earlyEnd({
  verdict,
  message,
  models,
  uncovered = [],
  notRun = [],
}: ConformReport): readonly Note[] | undefined {
  if (verdict === 'identical' && uncovered.length === 0) return undefined;

  const compared = models.filter(({ kit }) => kit === undefined);
  const cause = message ?? `some guards of ${uncovered.join(', ')} lack the required coverage`;
  const skipped = notRun.length === 0 ? '' : `${counted(notRun.length, 'model')} never ran; `;
  return [
    unfinished(sentence(`Inconclusive: ${skipped}${cause}`)),
    ...modelFacts(models),
    fact('Compared', compared.length > 0 && `${extentOf(compared)}, without a difference`),
  ];
}

/** The notes of a run that has come to its end without a finding. */
function agreement(report: ConformReport): readonly Note[] {
  const { models, isShard } = report;
  const compared = { ...report, models: models.filter(({ kit }) => kit === undefined) };
  const notes: readonly Note[] = [
    ...modelFacts(models),
    ...comparedFacts(compared, models.length > 1),
    ...wideFacts(models),
    ...beyondFacts(models),
    ...models.flatMap((model) => kitFacts(model, models.length > 1)),
    ...leftOutFacts(compared),
    ...staleNotes(report.stale ?? []),
    ...(report.untaken ?? []).flatMap(({ gap }) => gap ?? []),
    bound('Not compared', ...(report.notSelected ?? [])),
    bound(
      'Not run',
      !!report.tooLarge?.length &&
        `${notRunText(report.tooLarge)}, marked as too large; --model runs one`,
    ),
    bound('Not checked', isShard && 'the other shards, and that every action is taken'),
    commandFact('To check', isShard ? shellLine(['merge', SHARDS]) : undefined),
  ];
  const rank = (note: Note): number => ('kind' in note ? 0 : ORDER.indexOf(note.label));
  return notes.toSorted((a, b) => rank(a) - rank(b));
}

function claimOf(report: ConformReport): Claim {
  const { models } = report;
  // A property-based test adds to an exhaustive search, and takes nothing away from it.
  const small = models.filter((model) => !isWide(model));
  const isExhaustive = small.length > 0 && small.every(isExhaustivelyChecked);
  const refines = small.some((model) => wordOf(model) === 'refines');
  const exhaustiveLabel = refines ? 'REFINES' : 'IDENTICAL';
  return {
    outcome: isExhaustive ? 'exhaustive' : 'tested',
    label: isExhaustive ? exhaustiveLabel : 'TESTED',
    summary: isExhaustive ? exhaustiveSummary(models, refines) : testSummary(report),
  };
}

function exhaustiveSummary(models: readonly ModelReport[], refines: boolean): string {
  const wide = models.filter(isWide).length;
  if (wide > 0)
    return `Checked every state within the bounds of ${counted(models.length - wide, 'model')}, and ran ${counted(wide, 'property-based test')}.`;
  return refines
    ? 'Checked every state within these bounds: the specification allows every step of the code.'
    : 'Checked every state within these bounds: specification and code take the same steps.';
}

function testSummary(report: ConformReport): string {
  const { models } = report;
  const exhaustive = models.filter(isExhaustivelyChecked).length;
  if (exhaustive > 0)
    return `No difference: ${counted(exhaustive, 'model')} checked exhaustively within bounds, and ${grouped(models.length - exhaustive)} only tested.`;
  if (models.some(({ kit }) => kit === undefined))
    return `No difference in ${sampleOf(report)}. This is not exhaustive.`;

  return kitSummary(models);
}

function sampleOf({ task, models }: ConformReport): string {
  if (task.mode === 'replay')
    return counted(
      sumOf(models, ({ traces }) => traces.length),
      'trace',
    );
  if (task.mode === 'simulate')
    return `${counted(task.walks, 'random walk')}${models.length > 1 ? ' of each model' : ''}`;
  return counted(
    sumOf(models, ({ result }) => result.states),
    'state',
  );
}

/** Only our own first words get a capital, because a message may also begin with a file's name. */
function sentence(text: string): string {
  const start = /^(the|an?|after|in|invariant|property|assumption) /;
  const capitalized = text.replace(start, (word) => word.charAt(0).toUpperCase() + word.slice(1));
  return /[.!?]$/.test(text) ? capitalized : `${capitalized}.`;
}
