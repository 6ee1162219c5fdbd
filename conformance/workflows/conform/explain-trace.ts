/**
 * Explains a replayed trace: the step that is refused, the guards that refuse it, and the constants
 * that may be the cause.
 */

import type { Tagged } from '../../../src/core/index.ts';
import { formatLoc, GuardCounter, type Model } from '../../checker/index.ts';
import {
  type Changes,
  changesOf,
  codePlace,
  constantsIn,
  failureText,
  type Guard,
  guardText,
  type OpenBinding,
  type ReplayFailure,
  reportModel,
  type StateValues,
  settingsOf,
  sidesOf,
  stepsBefore,
  type TraceResult,
  titleOf,
  typedAs,
  withAcceptance,
} from '../../runner/index.ts';
import {
  acceptanceOf,
  builtGaps,
  guardAt,
  isStateful,
  type PlainReplayed,
  type Replayed,
  type ReplayModel,
  returnTaken,
  seeText,
  shownPath,
  sourceReader,
} from '../../runner/index-node.ts';
import { attempt } from '../../support/index.ts';
import { frameText, userFrames } from '../../support/index-node.ts';
import type { ModelReport, TraceFailureDocument, TraceReport } from './model-report.ts';
import { type Context, emptyReport, explain, explorerOf, reportOf, styleFor } from './run.ts';
import { originOf } from './untaken.ts';

/**
 * The report of one trace on one model.
 * @param inFull whether to explain a failure, which takes time
 */
export function traceReport(
  run: Omit<Context, 'selected' | 'model'>,
  replayed: Replayed | PlainReplayed,
  inFull: boolean,
): ModelReport {
  if (!('on' in replayed)) return plainReport(replayed, run);
  const { on } = replayed;
  const { selected, spec, model } = on.about;
  const context = { ...run, selected, model };
  const { traces, ...compared } = replayed.result;
  const origin = originOf(run.project, selected, run.cwd);
  const built = builtGaps(selected.binding, run.project, run.cwd);
  const result = {
    ...compared,
    caveats: [...withAcceptance(compared.caveats, () => origin.acceptance), ...built],
  };
  const { checked, notChecked } = on.properties().summary;
  const properties = { checked, notChecked: [...on.about.unused, ...notChecked] };
  const report = {
    ...reportOf(selected, spec, model, { ...result, properties }),
    origin,
    ...(on.about.changes.length > 0 && { unapplied: on.about.changes }),
    traces: traces.map((one) => ({
      ...oneTrace(context, replayed, one, inFull),
      ...(replayed.lacks !== undefined && { lacks: replayed.lacks }),
      ...(replayed.fitsBroken !== undefined && { fitsBroken: replayed.fitsBroken }),
    })),
  };
  const { divergence } = result;
  if (!inFull) return report;
  if (divergence === undefined) return { ...report, ...explain(context, result) };
  const { kind, code, step, codeState } = divergence;
  const refusal =
    kind === 'spec-only' && code.length === 0 && step?.action !== undefined
      ? inCode(context, on, codeState, { label: step.label, action: step.action.name })
      : undefined;
  const { trace: _, ...explanation } = explain(
    context,
    result,
    refusal?.guard && guardText(refusal.guard),
  );
  return { ...report, ...explanation };
}

const MAX_DIFFERENCES = 20;

function plainReport(
  replayed: PlainReplayed,
  { project, cwd }: Pick<Context, 'project' | 'cwd'>,
): ModelReport {
  const { binding, taken, live, seconds, nearest, followed, error, ...rest } = replayed;
  const { path = [], notes = [], caveats, ...outcome } = rest;
  const { name, verdict, stateNumber = 0 } = outcome;
  const { step, differences = [] } = nearest ?? {};
  const message = outcome.message && `${name}: ${outcome.message}`;
  const stack = userFrames(error, cwd).map(frameText);
  const lines = [
    message,
    ...stack.map((frame) => `  at ${frame}`),
    ...stepsBefore(path),
    ...(nearest === undefined ? [] : [`Differences after ${step ?? 'create'}:`]),
    ...differences
      .slice(0, MAX_DIFFERENCES)
      .map(
        (d) =>
          `  ${d.path}: the trace has ${d.trace ?? 'nothing'}, the code has ${d.nearest ?? 'nothing'}`,
      ),
    ...(differences.length > MAX_DIFFERENCES
      ? [`  and ${differences.length - MAX_DIFFERENCES} more`]
      : []),
    ...notes.map((note) => `Note: ${note}`),
  ];
  const changes = { trace: null, nearest: null };
  const failure = nearest && {
    state: stateNumber - 1,
    action: null,
    nearest: step ?? null,
    differences,
    changes,
    ...(step && { step }),
  };
  const actions = new Map(followed?.actions.map((type) => [type, 0]));
  for (const type of taken) actions.set(type, (actions.get(type) ?? 0) + 1);
  const [selected] = followed?.models ?? [];
  const steps = taken.length;
  return {
    ...emptyReport(`${binding.protocol} (traces only)`),
    tracesOnly: true,
    ...(selected && { binding: titleOf(binding), origin: originOf(project, selected, cwd) }),
    ...(followed !== undefined && { unapplied: followed.changes }),
    bounds: followed
      ? "Only the recorded steps were run, because of `replay: 'recorded'`."
      : 'No specification was evaluated.',
    result: {
      verdict,
      message,
      complete: false,
      states: steps + 1,
      transitions: steps,
      depth: steps + 1,
      actions,
      seconds,
      live,
      untakenSteps: [],
      caveats: [
        ...withAcceptance(caveats, () => acceptanceOf(binding, cwd)),
        ...builtGaps(binding, project, cwd),
      ],
      ...(followed && { properties: followed.properties }),
    },
    traces: [
      {
        ...outcome,
        ...(stack.length > 0 && { stack }),
        ...(followed?.lacks !== undefined && { lacks: followed.lacks }),
        ...(followed && { followedIn: followed.models.map((one) => one.name) }),
        steps,
        failure,
        details: message === undefined ? '' : `${lines.join('\n')}\n`,
      },
    ],
  };
}

function oneTrace(
  context: Context,
  replayed: Replayed,
  result: TraceResult,
  inFull: boolean,
): TraceReport {
  const { failure, divergence: _, ...plain } = result;
  const { model, colors } = context;
  const document = failure && {
    ...failureDocument(model, failure),
    ...(failure.step && { step: failure.step.label }),
  };
  if (result.verdict === 'identical' || !inFull)
    return { ...plain, failure: document, details: '' };
  const { lines = [], ...found } =
    failure === undefined || failure.isChoice === true
      ? {}
      : reasonsFor(context, replayed, failure);
  const difference =
    failure?.step && ({ kind: 'trace', step: failure.step.label, detail: undefined } as const);
  const explorer =
    failure === undefined || failure.path.length === 0
      ? undefined
      : explorerOf(context, failure.path, difference);
  const details = [
    failureText(reportModel(model), result, styleFor(colors), lines).trimEnd(),
    ...seeText(explorer),
    '',
  ].join('\n');
  return {
    ...plain,
    failure: document && { ...document, ...found, ...(explorer === undefined ? {} : { explorer }) },
    details,
  };
}

type Reasons = Pick<TraceFailureDocument, 'specGuard' | 'codeGuard' | 'constants'> & {
  readonly lines?: readonly string[];
};

function reasonsFor(context: Context, replayed: Replayed, failure: ReplayFailure): Reasons {
  const { model } = context;
  const { step, path, state, codeState } = failure;
  const from = path.at(-1)?.values;
  if (step === undefined || from === undefined) {
    const constants = constantsOfStep(model, failure, undefined);
    return { constants, lines: originText(replayed, constants) };
  }
  const { name } = step.action;
  const parameters = step.action.parameters.map(({ value }) => value);
  const guards = step.enabled
    ? []
    : new GuardCounter(model).falseGuards({ before: from, name, parameters });
  const code = inCode(
    context,
    replayed.on,
    codeState,
    { label: step.label, action: name },
    step.enabled,
  );
  const place = code.guard === undefined ? code.place : guardText(code.guard);
  const definition = model.module.lookup(name);
  const constants = constantsOfStep(model, failure, guards[0]?.at);
  const lines = [
    step.enabled
      ? `Specification and code both take ${step.label} in state ${state}, but reach a different state than the trace does:`
      : `Specification and code both reject ${step.label} in state ${state}:`,
    ...guards.map((guard) => `  spec: ${guardText(guard)} is false`),
    ...(guards.length > 0 || definition === undefined
      ? []
      : [`  spec: ${formatLoc(definition.loc)}`]),
    ...(place === undefined ? [] : [`  code: ${place}`]),
    ...originText(replayed, constants),
  ];
  const [specGuard] = guards.map(({ at: _, ...guard }) => guard);
  return {
    lines,
    constants,
    ...(specGuard && { specGuard }),
    ...(code.guard && { codeGuard: code.guard }),
  };
}

/**
 * The constants that could make the step fail. They come from its false guard or its action. If the
 * step is unknown, they come from the initial predicate or the whole model.
 */
function constantsOfStep(
  model: Model,
  { state, step, actionName }: ReplayFailure,
  guard: string | undefined,
): readonly string[] {
  const definition = step && model.module.lookup(step.action.name);
  if (definition?.k === 'op' && definition.body !== undefined)
    return constantsIn(model, definition.body, guard);
  if (state === 0 && model.init !== undefined) return constantsIn(model, model.init.x);
  return actionName === undefined || model.module.lookup(actionName) !== undefined
    ? settingsOf(model)
    : [];
}

const OUTDATED =
  'The trace may be outdated. If you have changed the specification or its constants on purpose, generate the traces again.';

/** Hints about the configuration that may have produced the trace. */
function originText(
  { on, tried, fitsBug, fitsBroken }: Replayed,
  constants: readonly string[],
): readonly string[] {
  const { config, changes, selected } = on.about;
  if (changes.length > 0)
    return [
      `${config} changes the specification (${changes.join(', ')}). The replay uses its constants without this change.`,
      ...(fitsBroken === false ? [OUTDATED] : []),
    ];
  if (fitsBug !== undefined)
    return [OUTDATED, `If the trace comes from ${fitsBug} instead, add --config ${fitsBug}`];
  const search =
    tried === undefined || tried < 2
      ? []
      : [`The trace fits none of the ${tried} models; it gets furthest in ${selected.name}.`];
  if (constants.length === 0) return [...search, OUTDATED];
  const advice =
    'If the trace has other constants, name its configuration with --config FILE.cfg, or its model with --model.';
  return [
    ...search,
    `The step depends on these constants: ${constants.join(', ')}. ${advice}`,
    OUTDATED,
  ];
}

/**
 * The code may have an action for each message in flight, but at most this many are run in the
 * debugger.
 */
const MAX_ATTEMPTS = 8;

/**
 * Locates a step in the code, and the guard that refuses it. If several actions match, the one that
 * passes the most guards is reported.
 */
function inCode(
  { project, cwd }: Context,
  on: ReplayModel,
  state: unknown,
  { label, action: name }: { readonly label: string; readonly action: string },
  enabled = false,
): { readonly place: string | undefined; readonly guard?: Guard | undefined } {
  return on.about.selected.binding.open(
    <S, A extends Tagged, V extends string>(binding: OpenBinding<S, A, V>) => {
      const read = sourceReader(project);
      const shown = (place: string): string =>
        place === '' ? 'the binding names no `source`' : shownPath(project, place, cwd);
      // The debugger cannot follow a stateful system through its awaits or into another process.
      if (isStateful(on.about.selected.binding))
        return { place: shown(codePlace(binding.source(name), read, name)) };
      // A fresh instance of the code is needed, because an instance that has run may have cached
      // its results.
      const sides = sidesOf(on.program(), binding);
      const from = typedAs<S>(state);
      const actions = [...sides.code.actions(from)].filter(
        (action) => sides.labelFor(action, from).text === label,
      );
      const type = actions[0]?.type ?? sides.actionTypes.find((one) => one === name);
      // The report's list of changes names the event that takes an enabled step.
      if (actions.length === 0 && !sides.traits.listsActions)
        return { place: enabled ? undefined : 'no event takes this step in this state' };
      if (type === undefined)
        return { place: 'the binding maps no action of the code to this step in this state' };
      const source = binding.source(type);
      const place = shown(codePlace(source, read));
      if (actions.length === 0)
        return { place: `${place}, which the binding does not call for this step in this state` };
      const attempts = enabled
        ? []
        : actions.filter((action) => action.type === type).slice(0, MAX_ATTEMPTS);
      const nth = Math.max(
        0,
        // The report of the step shows an exception, such as that of a stub.
        ...attempts.map(
          (action) =>
            attempt(() => returnTaken(source.name, () => sides.code.next(from, action))) ?? 0,
        ),
      );
      return {
        place,
        guard: guardAt(
          shownPath(project, source.file, cwd),
          read(source.file) ?? '',
          source.name,
          nth,
        ),
      };
    },
  );
}

function failureDocument(
  model: Model,
  { state, action, nearest, expected, path }: ReplayFailure,
): TraceFailureDocument {
  const from = path.at(-1)?.values;
  const changes = (to: StateValues): Changes | null =>
    from === undefined || to === undefined ? null : changesOf(model, from, to);
  return {
    state,
    action: action ?? null,
    nearest: nearest?.label ?? null,
    differences: changesOf(model, expected, nearest?.values).map((d) => ({
      path: d.path,
      trace: d.before,
      nearest: d.after,
    })),
    changes: { trace: changes(expected), nearest: changes(nearest?.values) },
  };
}
