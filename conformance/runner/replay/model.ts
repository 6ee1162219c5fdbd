/**
 * One model that traces are replayed on. Its programs are compiled when they are first needed, and
 * serve all traces.
 */

import type { Tagged } from '../../../src/core/index.ts';
import {
  type ActionCoverage,
  type ActionLabel,
  type Audit,
  type AuditMode,
  auditOf,
  type Counted,
  KeptProgram,
  type Model,
  orUndefined,
  type Program,
  successorsOf,
  withoutProperties,
} from '../../checker/index.ts';
import { once } from '../../support/index.ts';
import {
  KnownTexts,
  type OpenTrace,
  openTraces,
  type PlainTrace,
  type RecordedTrace,
  type TraceModel,
  writeItfTrace,
} from '../../traces/index.ts';
import type { AnyBinding } from '../compare/binding.ts';
import { typedAs } from '../compare/cast.ts';
import { finished } from '../compare/coroutine.ts';
import { sidesOf } from '../kinds.ts';
import type { Selected } from '../project/project.ts';
import { isStateful } from '../stateful/binding/binding.ts';
import { labelsFor } from '../stateful/model/model.ts';
import { type Behaviours, ofCode, ofSpecification } from './behaviours.ts';
import { type Fit, follow } from './follow.ts';
import { type NamedTrace, Replayer, type ReplayResult } from './index.ts';
import { TraceProperties } from './properties.ts';
import { StatefulReplayer } from './stateful.ts';

export interface Configured {
  readonly selected: Selected;
  /**
   * The paths of the binding's specification and of the configuration, as the user would type them.
   */
  readonly spec: string;
  readonly config: string;
  /**
   * The module that a model checker needs for this configuration: the specification, or a module
   * that extends it.
   */
  readonly root: string;
  /** The binding's specification with the constants and properties of the configuration. */
  readonly model: Model;
  /** The parts of the configuration that only a search can check, such as a postcondition. */
  readonly unused: readonly string[];
  /**
   * The changes that the configuration makes to the specification, such as
   * `Restart <- RestartForgetsVote`. `model` does not have them.
   */
  readonly changes: readonly string[];
  /**
   * The specification with these changes, in the same heap. Undefined if there are none, or if its
   * module was not found.
   */
  readonly changed: Model | undefined;
}

/**
 * Compiles a program that keeps each variable as one value, so that any value in a trace fits its
 * layout.
 */
function plainProgram(model: Model, coverage: Counted = false): Program {
  return KeptProgram.ofValues(withoutProperties(model), { coverage }).run((program) => program);
}

function follower(model: Model, stepping: () => Program): (trace: RecordedTrace) => Fit {
  const start = once(() => KeptProgram.ofBounds(model).run((program) => program));
  return (trace) => follow(start(), stepping, trace);
}

/** Such code need not take each step of the specification, or take it alone. */
export function leadsTraces(binding: AnyBinding): boolean {
  return binding.relation === 'refines' && !isStateful(binding);
}

export class ReplayModel {
  readonly about: Configured;
  readonly program: () => Program;
  /**
   * Follows a trace in the binding's specification. `followChanged` does the same in the changed
   * specification.
   */
  readonly follow: (trace: RecordedTrace) => Fit;
  readonly followChanged: ((trace: RecordedTrace) => Fit) | undefined;
  readonly properties: () => TraceProperties;
  private readonly compared: () => Program;
  private readonly replayer: () => Pick<Replayer<unknown, Tagged>, 'run'>;
  private live: StatefulReplayer | undefined;
  private readonly audit: () => Audit | undefined;
  /** The action instances that have been tried, which pay for the audit. */
  private steps = 0;
  private readonly root: string;
  private readonly reading: TraceModel;

  /** @param root the binding's folder */
  constructor(about: Configured, coverage: Counted, root: string, mode?: AuditMode) {
    this.audit = once(() => auditOf(this.compared(), mode, false));
    this.root = root;
    const { model, changed, selected } = about;
    this.about = about;
    this.program = once(() => plainProgram(model));
    this.properties = once(() => new TraceProperties(model, this.program));
    this.follow = follower(model, this.program);
    const changedProgram = once(() => plainProgram(changed ?? model));
    this.followChanged = changed && follower(changed, changedProgram);
    this.compared = coverage === false ? this.program : once(() => plainProgram(model, coverage));
    this.replayer = once(() =>
      selected.binding.open(
        (binding): Pick<Replayer<unknown, Tagged>, 'run'> =>
          new Replayer(sidesOf(this.compared(), binding)),
      ),
    );
    const { heap, modelValues, module } = model;
    this.reading = {
      heap,
      modelValues,
      variables: new Set(module.variables.map((v) => v.name)),
      texts: new KnownTexts(),
    };
  }

  /** @throws TlaError `usage` if a value of the trace is not a value of this model */
  decode(trace: OpenTrace): RecordedTrace {
    return trace.decode(this.reading);
  }

  /** The name and parameters of each action instance, as the binding knows them. */
  labels(): readonly ActionLabel[] {
    const { binding } = this.about.selected;
    if (isStateful(binding)) return labelsFor(this.program(), binding.live);
    return this.codeBehaviours()?.labels ?? this.program().instances;
  }

  /** Set if the code must lead the way. The replay itself reports a mistake in the binding. */
  readonly codeBehaviours: () => Behaviours | undefined = once(() => {
    const { binding } = this.about.selected;
    if (!leadsTraces(binding)) return undefined;
    return orUndefined(() => binding.open((typed) => ofCode(this.program(), typedAs(typed))));
  });

  behaviours(): Behaviours {
    return this.codeBehaviours() ?? ofSpecification(this.program(), this.labels());
  }

  /**
   * Converts a trace that fits the model to plain values. The specification supplies the names and
   * parameters that the trace lacks.
   */
  plain(trace: RecordedTrace, { steps, states }: Fit): PlainTrace | undefined {
    const program = this.program();
    const { model, instances } = program;
    const labels = this.labels();
    const examples = new Map(labels.map(({ name, parameters }) => [name, parameters]));
    const named = states.map((values, index) => {
      const own = trace.states[index]?.action;
      // Handlers may have other names than the checker gives to a step.
      const found =
        labels === instances || index === 0 ? [] : successorsOf(program, states[index - 1] ?? []);
      const fitting = found.filter((next) => next.values.every((value, i) => value === values[i]));
      const taken =
        fitting.find(({ instance }) => instances[instance]?.name === own?.name) ??
        (steps[index] && fitting[0]);
      const step = labels[taken?.instance ?? -1] ?? steps[index];
      const like = own && examples.get(own.name);
      if (
        own === undefined ||
        like === undefined ||
        (own.name === step?.name && own.parameters.length === 0)
      )
        return {
          index,
          values,
          action: step && {
            name: step.name,
            parameters: step.parameters.map(({ value }) => value),
          },
        };
      const similar = own.name === step?.name ? step.parameters : like;
      const parameters = own.parameters.map(
        (told, i) =>
          trace.notation?.valueLike(told, similar[i]?.value ?? model.heap.emptySeq) ?? told,
      );
      return { index, values, action: { name: own.name, parameters } };
    });
    const vars = model.module.variables.map(({ name }) => name);
    return openTraces(
      writeItfTrace({ vars, states: named, loop: undefined, description: undefined }, model.heap),
      'trace',
    )[0]?.plain?.();
  }

  async replay(trace: NamedTrace): Promise<ReplayResult> {
    const { model, selected } = this.about;
    model.run.restore();
    if (isStateful(selected.binding))
      this.live ??= new StatefulReplayer(
        { program: this.compared(), model, root: this.root },
        selected.binding,
      );
    const result = await (this.live?.run(trace) ?? finished(this.replayer().run([trace])));
    const audit = this.audit();
    if (audit === undefined) return result;
    const before = audit.summary.states;
    if (result.verdict === 'identical') this.sample(trace.trace, audit);
    else
      for (const { values } of (result.divergence ?? result.traces[0]?.failure)?.path.slice(-1) ??
        [])
        audit.state(values);
    return { ...result, audit: { ...audit.summary, states: audit.summary.states - before } };
  }

  /** Audits some states of a trace that has values for all variables. */
  private sample(trace: RecordedTrace, audit: Audit): void {
    const { vars, states, notation } = trace;
    const { instances, model } = this.compared();
    const positions = model.module.variables.map(({ name }) => vars.indexOf(name));
    // A lossy format has ids of its own, so the specification supplies the values.
    const all = notation
      ? this.follow(trace).states
      : states.map(({ values }) => positions.flatMap((position) => values[position] ?? []));
    all.forEach((values, i) => {
      if (values.length < positions.length) return;
      const instance = instances.findIndex(({ name }) => name === states[i + 1]?.action?.name);
      if (instance >= 0) audit.sample.step(instance);
      this.steps += instances.length;
      if (audit.wants(i + 1, this.steps)) audit.state(values);
    });
  }

  /** Ends the child process of a stateful binding. */
  close(): void {
    this.live?.close();
  }

  /** The coverage of all replays so far, if it is counted. */
  coverage(): readonly ActionCoverage[] | undefined {
    return this.compared().coverage();
  }
}
