/**
 * The two sides of a pure binding. The binding says what the variables are, and what each own event
 * means. All other steps are inferred from the states before and after a step of the code.
 *
 * Invariant: a successor's values are those of a state that the specification reaches by the steps
 * of its claim, and they equal what `read` returns. Any other successor has `NO_SUCH_STEP`.
 *
 * Tests: test/conformance/runner/pure/inference.test.ts.
 */
import type { Model as CodeModel } from '../../../src/core/index.ts';
import {
  type ActionLabel,
  initialStatesOf,
  LayoutMismatch,
  TlaError,
} from '../../checker/index.ts';
import { getOrCompute, once } from '../../support/index.ts';
import type { PartCombiner, PartValue } from '../compare/abstraction.ts';
import { Actions } from '../compare/actions.ts';
import { type AnyBinding, isNotWritten, titleOf } from '../compare/binding.ts';
import type { BindingProblem } from '../compare/binding-problem.ts';
import { type TlaValue, tlaValue, typedAs } from '../compare/cast.ts';
import { Choices } from '../compare/choices.ts';
import { CodeHash, type CodeKey, mix } from '../compare/code-hash.ts';
import { isSameState } from '../compare/collector.ts';
import { type Coroutine, done } from '../compare/coroutine.ts';
import { Departures, type Examples } from '../compare/departures.ts';
import type { Described, InferredSummary, PathStep } from '../compare/findings.ts';
import { type Label, NO_SUCH_STEP, STUTTER } from '../compare/labels.ts';
import type { Mismatch } from '../compare/mismatch.ts';
import type { PairCheck } from '../compare/pair.ts';
import { CodeSuccessor, Pair } from '../compare/paired-states.ts';
import { Purity } from '../compare/purity.ts';
import type { Dispute, Relation, Traits } from '../compare/sides.ts';
import type { SpecEdge, SpecNode } from '../compare/spec-graph.ts';
import { SpecSteps } from '../compare/spec-steps.ts';
import { ifInputReturned, isOfOneStep, stepReport } from '../compare/step-report.ts';
import { ToldChoices } from '../compare/told-choices.ts';
import { type Caveat, limits, unread } from '../notes/caveats.ts';
import type { Departure } from '../notes/gaps.ts';
import type { Unchecked } from '../notes/notes.ts';
import { isSameKey } from './canonical.ts';
import { InferringCheck } from './check.ts';
import { describeMismatch } from './describe.ts';
import { kindOf } from './events.ts';
import { Experience } from './experience.ts';
import { Explainer, type Explanation, isAt, OMITTED, type Target } from './explainer.ts';
import type { Inferring, Taken } from './inferring.ts';
import { type Meaning, Meanings, readsState } from './meanings.ts';
import { Offers } from './offers.ts';
import { isScalar, Patterns } from './patterns.ts';
import { Proposals } from './proposals.ts';
import type { Setting } from './setting.ts';
import { type Cause, FACTS, type Input, isAlwaysIgnored, isObject, type System } from './system.ts';
import { Unmapped } from './unmapped.ts';
import { Variables } from './variables.ts';

/** The whole state of the specification is one part. */
const WHOLE: PartCombiner = {
  values: ([part]) => part?.values ?? [],
  fpA: ([part]) => part?.a ?? 0,
  fpB: ([part]) => part?.b ?? 0,
};

const UNEXPLAINED: Label = { label: NO_SUCH_STEP, text: '', steps: [] };

const IF_THROWN =
  'if the code refuses an event by throwing, let the binding catch that and return undefined';

/** A state that no step has led to is read with what this many steps of the specification show. */
const SAMPLE = 1000;
const CACHE_SIZE = 1 << 16;

/** The variables of a state of the code, with the rest of its fingerprint. */
interface Reading extends CodeKey {
  readonly target: Target;
  readonly version: number;
}

/** An input with its meaning in the present state. */
interface Call {
  readonly input: Input;
  readonly meaning: Meaning;
}

interface InferredBinding extends Pick<AnyBinding, 'protocol' | 'accept'> {
  readonly relation: Relation;
  readonly omit: readonly string[];
}

export class InferringSides extends SpecSteps implements Inferring {
  readonly relation: Relation;
  readonly traits: Traits;
  readonly code: CodeModel<unknown, Input>;
  readonly hash: CodeHash = new CodeHash();
  readonly purity: Purity<unknown, Input>;
  readonly unwritten: Set<string> = new Set();
  readonly departures: Departures;
  readonly choices: Choices;
  readonly told: ToldChoices<unknown, Input>;
  readonly explainer: Explainer;
  readonly meanings: Meanings;
  readonly patterns: Patterns;
  readonly unmapped: Unmapped;
  readonly offers: Offers | undefined;
  readonly system: System;
  readonly experience: Experience;
  isStepLeft = false;
  private readonly setting: Setting;
  private readonly plain: Variables;
  /** Most steps lead to a state that has been read already. */
  private readonly readings: Map<number, Reading> = new Map();
  private readonly longer: Map<string, Explanation | undefined> = new Map();
  private readonly claims: Map<unknown, Label> = new Map();
  /** The last successors, for a caller that comes back with only the code's state. */
  private latest: readonly Pair<unknown>[] = [];
  /** True once the specification has let a message overtake another. */
  private isReordering = false;

  /** @param code `system`, or a wrapper around it */
  constructor(
    binding: InferredBinding,
    setting: Setting,
    system: System,
    code: CodeModel<unknown, Input>,
  ) {
    super(setting.program, setting.labels);
    this.relation = binding.relation;
    this.traits = {
      hasOpaqueStates: false,
      hasPlainActions: false,
      listsActions: false,
      omitsIdleSteps: true,
      mayHideCounters: true,
      mayChoose: true,
      mayChooseStart: binding.relation === 'refines',
      countsActions: false,
    };
    this.code = code;
    this.purity = new Purity(binding.protocol, code, this.hash, 'step');
    this.departures = new Departures(this, titleOf(binding), binding.accept);
    this.choices = new Choices(setting.program);
    this.told = new ToldChoices(this, binding.accept?.unmatched);
    this.setting = setting;
    this.system = system;
    this.plain = new Variables(setting, system, binding.omit);
    const { heap } = setting.program.model;
    const actions = new Actions(this, this.witnesses);
    this.patterns = new Patterns(this, actions);
    this.unmapped = new Unmapped(new Proposals(heap, actions), binding.accept?.field);
    this.meanings = new Meanings(setting, actions, this.patterns, (...seen) =>
      this.unmapped.noteEvent(...seen),
    );
    this.offers = system.listsByState ? new Offers(this) : undefined;
    this.explainer = new Explainer(this.graph, heap, this.patterns);
    this.experience = new Experience(this, setting.handled);
  }

  get actionTypes(): readonly string[] {
    return [...this.experience.types];
  }

  prepare(): Coroutine<void> {
    return done();
  }

  isPrepared(): boolean {
    return true;
  }

  pairCheck(): PairCheck<unknown, Input> {
    return new InferringCheck(this);
  }

  aliasesOf(label: number): readonly ActionLabel[] {
    return this.callersOf(label);
  }

  warnings(): readonly BindingProblem[] {
    return [];
  }

  tryVariables(): string {
    return '';
  }

  /** Unless an event means exactly one step, it has no label until it has been taken. */
  labelFor(input: Input, from: unknown): Label {
    const { patterns } = this.meanings.of(input[FACTS], from);
    const [pattern] = patterns;
    const isOne = patterns.length === 1 && pattern?.labels.length === 1 && !pattern.action?.isInner;
    return isOne ? this.claimOf(pattern.labels) : UNEXPLAINED;
  }

  /** An event that says no more than its step is written like it. */
  actionText(input: Input): string {
    const facts = input[FACTS];
    const { node, event, text } = facts;
    if (node !== undefined || !isObject(event) || readsState(facts)) return text();

    const { label, text: step } = this.labelFor(input, undefined);
    const { name, parameters = [] } = this.action(label) ?? {};
    const isAlike = name === kindOf(event) && parameters.length === Object.keys(event).length - 1;
    return isAlike ? step : text();
  }

  /** The calls whose choices the explainer has not matched. */
  callOf(successor: CodeSuccessor<unknown, Input>): Input | undefined {
    const { meaning, claim } = typedAs<Taken>(successor);
    const { call, patterns, isOwn } = meaning;
    const isMatched =
      patterns[0]?.action?.isLabel !== true ||
      (isOwn && claim.steps.length > 1 && patterns.every(({ choices }) => choices.every(isScalar)));
    return isMatched ? undefined : typedAs(call);
  }

  private unchecked(): readonly Unchecked[] {
    this.noteDepartures();
    return [...this.unmapped.gaps(), ...(this.offers?.gaps() ?? [])];
  }

  /** Only the end of a search shows that these steps are departures. */
  private noteDepartures(): void {
    const { followers, asked, ambiguities, idle } = this.experience;
    const note = (of: Departure, steps: Examples, text?: (name: string) => string): void => {
      for (const step of steps.values()) this.departures.note(of, step, text);
    };

    // A search may meet an action's own event only after the last step that it follows.
    for (const [name, steps] of followers) if (asked.has(name)) note('unasked', steps);
    for (const { type, other, steps } of ambiguities)
      note(
        'unasked',
        steps,
        (name) =>
          `that ${type} is meant to take ${name} too, as ${other} does. To check that, give ${type} an entry in \`steps\``,
      );
    for (const [kind, [facts, steps]] of idle)
      if (isAlwaysIgnored(facts))
        note(
          'declined',
          steps,
          (name) => `that the code takes ${name}, because it has always ignored the event ${kind}`,
        );
  }

  caveats(): readonly Caveat[] {
    const guess =
      'a message that `steps` does not name may stand for any step that fits its result';
    return [
      ...this.unchecked(),
      ...this.told.caveats(),
      ...this.departures.unchecked(),
      ...limits('assumption', this.experience.isGuessed && guess),
      ...unread(this.plain.omit),
    ];
  }

  inferred(): InferredSummary {
    const { taken, isOneToOne } = this.experience;
    const hasDeparted = this.departures.unchecked().length > 0;
    return { taken, isOneToOne: isOneToOne && !hasDeparted };
  }

  describe({ action, label, claim }: CodeSuccessor<unknown, Input>): Pick<PathStep, 'label'> {
    // With one step for each event, the step says enough.
    if (this.relation === 'identical' && label >= 0) return { label: claim.text };
    const text = this.actionText(action);
    return { label: label === STUTTER || text === claim.text ? text : `${text} = ${claim.text}` };
  }

  explain(dispute: Dispute<unknown, Input>, m: Mismatch<unknown, Input>): Described {
    const { pair, before } = dispute;
    this.purity.verify(pair);
    if (!isOfOneStep(m)) throw new Error(`internal: a pure binding has no mismatch ${m.kind}`);
    const report = describeMismatch(this, pair, m, before) ?? stepReport(this, dispute, m);
    const advice = m.kind === 'code-failed' ? [IF_THROWN] : ifInputReturned(pair, m);
    const notes = [...(report.notes ?? []), ...advice];
    return { ...report, ...(notes.length > 0 && { notes }) };
  }

  abstract(state: unknown): readonly TlaValue[] {
    return this.pair(state).values;
  }

  private readonly starts: () => readonly SpecNode[] = once(() =>
    initialStatesOf(this.program).map((values) => {
      this.plain.learn(values);
      return this.hashed(values);
    }),
  );

  private readonly learnSample: () => void = once(() => {
    let count = 0;
    for (const [, { to }] of this.graph.around(this.starts(), SAMPLE)) {
      this.plain.learn(to.values);
      if (++count === SAMPLE) break;
    }
  });

  /** @throws TlaError if a variable is omitted, and no known state supplies it */
  pair(state: unknown): Pair<unknown> {
    const key = this.hash.of(state);
    const known = this.latest.find((one) => isSameKey(one, key));
    if (known !== undefined) return new Pair(WHOLE, state, known.parts, key);

    const starts = this.starts();
    const target = this.plain.of(state);
    if (this.plain.omit.length > 0) {
      const start = this.onlyOne(starts.filter((one) => isAt(one, target)));
      return new Pair(WHOLE, state, [partOf(start ?? standIn(target, starts[0]))], key);
    }

    const isStart = this.startKeys().has(target.join());
    if (!isStart) this.learnSample();
    const node = this.hashed(isStart ? target : this.plain.of(state));
    return new Pair(WHOLE, state, [partOf(node)], key);
  }

  private readonly startKeys: () => ReadonlySet<string> = once(
    () => new Set(this.starts().map(({ values }) => values.join())),
  );

  private hashed(values: readonly number[]): SpecNode {
    const { program } = this;
    program.assign(values);
    program.hash();
    return this.graph.nodeOf({ values, fpA: program.hashA(), fpB: program.hashB() });
  }

  /** @throws BindingError if the states differ, which they can only in omitted variables */
  private onlyOne(states: readonly SpecNode[]): SpecNode | undefined {
    const [first] = states;
    const other = first && states.find((one) => !isSameState(one, first));
    if (first === undefined || other === undefined) return first;

    const name = this.variables.find((_, v) => first.values[v] !== other.values[v]);
    throw this.setting.problem(
      'omit',
      `omit lists ${name}, but the other variables and the steps do not determine it. Return it from \`read\`, or name the steps in \`steps\``,
    );
  }

  codeSuccessors(
    from: Pair<unknown>,
    out: CodeSuccessor<unknown, Input>[],
    mismatches: Mismatch<unknown, Input>[],
    refused?: Input[],
    only?: readonly Input[],
  ): void {
    const { code, purity, system, graph } = this;
    const node = graph.nodeOf(from);
    const covered = new Set<number>();
    const take = (input: Input): void => {
      const meaning = this.meanings.of(input[FACTS], from.state);
      this.experience.noteOffered(input[FACTS], meaning);
      const taken = this.tried(from, node, { input, meaning }, out.length, mismatches);
      const covers = taken?.explanation?.covers ?? [];
      if (input[FACTS].cause === 'overtaking') {
        // The specification may show two messages alike that the code tells apart.
        if (covers.every((position) => covered.has(position))) return;
        this.isReordering = true;
      }
      if (taken === undefined) return void refused?.push(input);
      out.push(taken);
      for (const position of covers) covered.add(position);
    };

    purity.before(from);
    for (const input of only ?? code.actions(from.state)) take(input);
    const isLeft = ({ to }: SpecEdge, i: number): boolean =>
      !covered.has(i) && !isSameState(to, node);
    this.isStepLeft = graph.stepsFrom(node).some(isLeft);
    if (only === undefined)
      for (const input of system.networkInputs(from.state, this.isStepLeft)) take(input);
    purity.after(from);
    this.latest = out;
  }

  private tried(
    from: Pair<unknown>,
    node: SpecNode,
    call: Call,
    index: number,
    mismatches: Mismatch<unknown, Input>[],
  ): Taken | undefined {
    const { input } = call;
    try {
      const state = this.purity.next(from, input);
      if (state === undefined) return undefined;
      if (state === from.state) return this.wrongIdleStep(from, node, call, index);
      const key = this.hash.moved(from.state, from, state);
      return isSameKey(key, from) ? undefined : this.successor(node, call, state, key, index);
    } catch (error) {
      // These point to the binding or the specification, and not to the code.
      if (error instanceof LayoutMismatch || error instanceof TlaError) throw error;
      // Correct code may reject an order that the specification does not have.
      if (input[FACTS].cause === 'overtaking') return undefined;
      if (isNotWritten(error)) this.unwritten.add(input.type);
      else mismatches.push({ kind: 'code-failed', action: input, error });
      return undefined;
    }
  }

  /**
   * A small model often shows a missing guard only by a step that changes nothing. Such a step is
   * wrong if the event names it, and the specification does not have it.
   */
  private wrongIdleStep(
    from: Pair<unknown>,
    node: SpecNode,
    call: Call,
    index: number,
  ): Taken | undefined {
    const [pattern] = call.meaning.patterns;
    const isIdle = ({ label, to }: SpecEdge): boolean =>
      isSameState(to, node) && pattern?.labels.includes(label) === true;
    if (pattern === undefined || this.graph.stepsFrom(node).some(isIdle)) return undefined;
    return new InferredSuccessor(
      call,
      UNEXPLAINED,
      from.state,
      partOf(node),
      from,
      index,
      undefined,
    );
  }

  private successor(
    from: SpecNode,
    call: Call,
    state: unknown,
    key: CodeKey,
    index: number,
  ): Taken | undefined {
    const { cause } = call.input[FACTS];
    const explanation = this.explained(from, call, state, key);
    const isOptional = cause !== 'event' && cause !== 'message';
    const isVoid =
      explanation === undefined || (cause === 'fault' && explanation.steps.length === 0);
    if (isOptional && isVoid) return undefined;

    const to =
      explanation === undefined
        ? standIn(this.targetOf(state, key), from)
        : (explanation.steps.at(-1)?.to ?? from);
    const claim =
      explanation === undefined
        ? UNEXPLAINED
        : this.claimOf(explanation.steps.map(({ label }) => label));
    return new InferredSuccessor(call, claim, state, partOf(to), key, index, explanation);
  }

  private explained(
    from: SpecNode,
    call: Call,
    state: unknown,
    key: CodeKey,
  ): Explanation | undefined {
    const { plain, graph } = this;
    let found = this.single(from, this.targetOf(state, key), call.meaning);
    if (found === undefined) {
      for (const { to } of graph.stepsFrom(from)) plain.learn(to.values);
      found = this.single(from, this.targetOf(state, key), call.meaning);
    }
    if (found !== undefined && found.covers.length > 1 && plain.omit.length > 0)
      this.onlyOne(found.covers.flatMap((i) => graph.stepsFrom(from)[i]?.to ?? []));
    if (found !== undefined || !this.mayTakeSeveral(call.input[FACTS].cause)) return found;

    // The search may show how to read a value, and must then be repeated.
    for (let tried: Target | undefined; found === undefined; ) {
      const target = this.targetOf(state, key);
      if (target.join() === tried?.join()) break;
      tried = target;
      found = this.single(from, target, call.meaning) ?? this.several(from, target, call);
    }
    return found;
  }

  /** A delivery does not count for the action of an own event that has the same effect. */
  private single(from: SpecNode, target: Target, meaning: Meaning): Explanation | undefined {
    const found = this.explainer.single(from, target, meaning);
    if (found === undefined || found.covers.length < 2 || meaning.isNamed || meaning.isOwn)
      return found;

    const all = this.graph.stepsFrom(from);
    const covers = found.covers.filter((i) => !this.experience.hasOwnEvent(all[i]?.label ?? -1));
    const first = all[covers[0] ?? -1];
    return first === undefined ? found : { steps: [first], further: [first], covers };
  }

  /** A search for several steps is slow when it fails, as it would for most optional inputs. */
  private mayTakeSeveral(cause: Cause): boolean {
    return (
      cause === 'event' || cause === 'message' || (cause === 'overtaking' && this.isReordering)
    );
  }

  private several(from: SpecNode, target: Target, call: Call): Explanation | undefined {
    const { longer, explainer } = this;
    // A long way round would explain almost any order.
    const isDirect = call.input[FACTS].cause === 'overtaking';
    const name = JSON.stringify([from.fpA, from.fpB, target, call.meaning.key, isDirect]);
    if (longer.has(name)) return longer.get(name);

    const learn = ({ values }: SpecNode): void => this.plain.learn(values);
    const found = explainer.several(from, target, call.meaning, isDirect ? undefined : learn);
    if (longer.size >= CACHE_SIZE) longer.clear();
    longer.set(name, found);
    return found;
  }

  private targetOf(state: unknown, key: CodeKey): Target {
    const { readings, plain } = this;
    const slot = key.keyA ^ key.orderA;
    const known = readings.get(slot);
    if (known?.version === plain.version && isSameKey(known, key)) return known.target;

    const target = plain.of(state);
    if (readings.size >= CACHE_SIZE) readings.clear();
    const { keyA, keyB, orderA, orderB } = key;
    readings.set(slot, { keyA, keyB, orderA, orderB, target, version: plain.version });
    return target;
  }

  private claimOf(labels: readonly number[]): Label {
    return getOrCompute(this.claims, labels.length === 1 ? labels[0] : labels.join(), () =>
      this.labelOfSteps(
        labels.map((label) => {
          const { name = '', parameters = [] } = this.action(label) ?? {};
          return { name, parameters: parameters.map(({ value }) => tlaValue(value)) };
        }),
      ),
    );
  }
}

class InferredSuccessor extends CodeSuccessor<unknown, Input> implements Taken {
  readonly meaning: Meaning;
  readonly explanation: Explanation | undefined;

  constructor(
    { input, meaning }: Call,
    claim: Label,
    state: unknown,
    part: PartValue,
    key: CodeKey,
    index: number,
    explanation: Explanation | undefined,
  ) {
    super(WHOLE, input, claim, state, [part], key, index);
    this.meaning = meaning;
    this.explanation = explanation;
    this.matched = claim.label !== NO_SUCH_STEP && claim.label !== STUTTER;
  }
}

function partOf({ values, fpA, fpB }: Pick<SpecNode, 'values' | 'fpA' | 'fpB'>): PartValue {
  return { values: typedAs(values), a: fpA, b: fpB };
}

/**
 * A state that the specification does not have. Its values need not fit the program's layout, so
 * it gets a fingerprint of its own. Omitted variables keep the values of `near`.
 */
function standIn(
  target: Target,
  near: SpecNode | undefined,
): Pick<SpecNode, 'values' | 'fpA' | 'fpB'> {
  const values = target.map((value, v) => (value === OMITTED ? (near?.values[v] ?? 0) : value));
  return { values, fpA: values.reduce(mix, 1), fpB: values.reduce(mix, 2) };
}
