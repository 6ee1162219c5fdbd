/**
 * Finds the own events whose meaning the binding leaves out, in whole or in part.
 *
 * A field is mapped if the meaning of some event changes without it. That one test finds a field
 * that is not named like its parameter, one that an entry drops, and one that it passes on under a
 * wrong name.
 *
 * Tests: test/conformance/runner/pure/meanings.test.ts.
 */
import { attempt, getOrCompute, listOf } from '../../support/index.ts';
import type { SpecState } from '../compare/collector.ts';
import type { SpecEdge } from '../compare/spec-graph.ts';
import type { Unchecked } from '../notes/notes.ts';
import { fieldsOf, kindOf, nameOfField, UNTAGGED, without } from './events.ts';
import type { Meaning } from './meanings.ts';
import type { Proposals } from './proposals.ts';
import type { Sample } from './proposed-step.ts';
import { type Facts, type Owner, valueText } from './system.ts';

/** These limits only shorten the evidence for a proposal. */
const MAX_SAMPLES = 500;
const MAX_EFFECTS = 40;

/** The events of one kind, in one role. */
interface Kind {
  readonly name: string;
  readonly owner: Owner;
  hasUnnamed: boolean;
  /** For each action that the events mean, whether each field is mapped. */
  readonly fields: Map<string, Map<string, boolean>>;
  /** The fields that choose between actions. They are mapped for all of them. */
  readonly deciders: Set<string>;
  readonly samples: Map<string, Sample>;
}

export class Unmapped {
  private readonly proposals: Proposals;
  private readonly ignored: readonly string[];
  private readonly kinds: Map<string, Kind> = new Map();
  /** False for as long as the binding has left nothing out, which spares a search all lookups. */
  private hasAny = false;

  /** @param ignored the fields that the binding accepts */
  constructor(proposals: Proposals, ignored: readonly string[] = []) {
    this.proposals = proposals;
    this.ignored = ignored;
  }

  private kindFor({ event, owner }: Facts): Kind | undefined {
    if (owner === undefined) return undefined;
    const name = kindOf(event);
    return getOrCompute(this.kinds, `${owner.role} ${name}`, () => ({
      name,
      owner,
      hasUnnamed: false,
      fields: new Map(),
      deciders: new Set(),
      samples: new Map(),
    }));
  }

  noteEvent(facts: Facts, meaning: Meaning, ask: (event: unknown) => Meaning): void {
    const kind = this.kindFor(facts);
    if (kind === undefined) return;
    kind.hasUnnamed ||= !meaning.isNamed;

    const [pattern] = meaning.patterns;
    const marks = getOrCompute(kind.fields, pattern?.name ?? '', () => new Map());
    for (const field of meaning.isNamed ? fieldsOf(facts.event) : []) {
      const name = nameOfField(kind.name, field);
      if (marks.get(name) === true || kind.deciders.has(name)) continue;

      const other = attempt(() => ask(without(facts.event, field.path)));
      if (other !== undefined && other.patterns[0]?.name !== pattern?.name) kind.deciders.add(name);
      // Silence is demanded whatever the fields are, and an unused action has no parameters.
      else if (pattern?.action !== undefined) marks.set(name, other !== meaning);
    }

    if (!this.isOpen(kind)) return;
    this.hasAny = true;
    this.sampleOf(kind, facts, meaning);
  }

  /** True if the check is incomplete because of events of this kind. */
  has(facts: Facts): boolean {
    const kind = this.hasAny ? this.kindFor(facts) : undefined;
    return kind !== undefined && this.isOpen(kind);
  }

  private isOpen(kind: Kind): boolean {
    return kind.hasUnnamed || unmappedIn(kind).some((name) => !this.ignored.includes(name));
  }

  /** @param steps the steps of the specification that may stand for the event's effect */
  noteEffect(
    facts: Facts,
    meaning: Meaning,
    steps: readonly (readonly [from: SpecState, step: SpecEdge])[],
  ): void {
    const kind = this.kindFor(facts);
    const sample = kind && this.sampleOf(kind, facts, meaning);
    if (sample === undefined) return;
    sample.isIgnored = false;
    if (steps.length > 0 && sample.effects.length < MAX_EFFECTS) sample.effects.push(steps);
  }

  private sampleOf({ samples }: Kind, facts: Facts, meaning: Meaning): Sample | undefined {
    const key = `${facts.node} ${valueText(facts.event)}`;
    if (!samples.has(key) && samples.size < MAX_SAMPLES) {
      const { event, owner } = facts;
      samples.set(key, {
        event,
        node: owner?.node,
        named: meaning.patterns[0]?.name,
        effects: [],
        isIgnored: true,
      });
    }
    return samples.get(key);
  }

  gaps(): readonly Unchecked[] {
    return [...this.kinds.values()].flatMap((kind) => {
      const unmapped = unmappedIn(kind);
      if (!this.isOpen(kind)) return unmapped.map(fieldGap);

      const { lines, used, left } = this.proposals.of(
        kind.name,
        [...kind.samples.values()],
        this.ignored,
      );
      const toMap = unmapped.filter((name) => used.includes(name));
      const toIgnore = kind.hasUnnamed ? left : unmapped.filter((name) => !used.includes(name));
      return [
        ...(kind.hasUnnamed || toMap.length > 0 ? [unnamedGap(kind, toMap, lines)] : []),
        ...toIgnore.map(fieldGap),
      ];
    });
  }
}

function unmappedIn({ fields, deciders }: Kind): readonly string[] {
  const names = new Set<string>();
  for (const marks of fields.values())
    for (const [name, isMapped] of marks) if (!isMapped && !deciders.has(name)) names.add(name);
  return [...names];
}

function fieldGap(name: string): Unchecked {
  const text = `the field ${name}, which matches no parameter. If it decides what the event may do, use it in \`steps\``;
  return { of: 'field', name, text };
}

function unnamedGap(
  { name, owner, hasUnnamed }: Kind,
  fields: readonly string[],
  lines: readonly string[],
): Unchecked {
  const { role, steps } = owner;
  const of = role === undefined ? '' : ` of ${role}`;
  const hasEntry = typeof steps === 'object' && Object.hasOwn(steps, name);
  const events = name === UNTAGGED ? 'each event without a `type`' : `the event ${name}`;
  return {
    of: 'unnamed',
    name: role === undefined ? name : `${role}.${name}`,
    text: hasUnnamed
      ? `${events}${of}, ${hasEntry ? 'whose entry in `steps` gives undefined' : 'which has no entry in `steps`'}`
      : `the field ${listOf(fields)}${of}, which \`steps\` maps to no parameter`,
    entry: {
      role,
      lines,
      steps: steps === undefined ? 'none' : typeof steps === 'function' ? 'function' : 'table',
    },
  };
}
