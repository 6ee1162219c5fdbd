/**
 * Makes the links with which reports open a state in the explorer. A link is a URL if there is a
 * hosted explorer, and otherwise a `lockstep explore` command.
 */

import { deflateRawSync } from 'node:zlib';
import type { Tagged } from '../../../src/core/index.ts';
import {
  compileProgram,
  type Heap,
  loadModel,
  type Program,
  plainLayout,
} from '../../checker/index.ts';
import { isPure, type OpenBinding, type Overrides } from '../../runner/index.ts';
import type { SpecFiles, SpecOptions } from '../../runner/index-node.ts';
import { shellLine } from '../../support/index-node.ts';
import { type ItfTrace, writeItfTrace } from '../../traces/index.ts';
import { cycleLength, formatCycle } from '../api/cycle.ts';
import { differenceFields, type StepDifference } from '../api/difference.ts';
import { formatLink, joinNames, specText } from '../api/link.ts';
import { keyOf } from '../api/path.ts';
import type { Cycle, SpecSubject, TextFile } from '../api/types.ts';
import { Variant } from '../code/variant.ts';
import { fingerprintOf, type Machine, SpecMachine, type State } from '../session/machine.ts';
import { CodeMachine } from '../session/machine-code.ts';
import { recordedWay, type Way, waysThrough } from '../session/search.ts';

/** A link to a state, in both forms. It is plain data, so that it can pass between threads. */
export interface StateLink {
  /** The arguments of `lockstep explore`. */
  readonly argv: readonly string[];
  /** The fragment of the URL. Undefined if it would be too long. */
  readonly hash: string | undefined;
}

/**
 * The link as a URL or as a command.
 * @param explorer the URL of the hosted explorer, if there is one
 */
export function linkText({ argv, hash }: StateLink, explorer: string | undefined): string {
  const isHosted = explorer !== undefined && explorer !== '' && hash !== undefined;
  return isHosted ? `${explorer}${hash}` : shellLine(['explore', ...argv, '--open']);
}

/** The file, served beside the page, that contains the user's specification or logs. */
export const SUBJECT_FILE = 'subject.json';

/** The longest URL or command line that browsers, terminals and chat tools reliably accept. */
const LONGEST = 8000;

/**
 * A link to a model that is built into the page, such as `raft/small`, or `raft/small/R1` with a
 * mutant.
 */
export function linkInProtocol(
  protocol: string,
  model: string,
  mutant: string | undefined,
  at: At | undefined,
): StateLink {
  const argv = [
    protocol,
    '--model',
    model,
    ...(mutant === undefined ? [] : ['--mutant', mutant]),
    ...atWords(at),
  ];
  const subject = joinNames(protocol, model, mutant);
  return { argv, hash: at === undefined ? `#${subject}` : hashOf(subject, at) };
}

/**
 * A link to a state of a user's specification.
 * @param words the arguments that name the specification
 */
export function linkInFiles(files: SpecFiles, words: readonly string[], at: At): StateLink {
  const packed = deflateRawSync(specText(subjectOf(files)), { level: 9 }).toString('base64url');
  const hash = hashOf(
    `spec/${packed}${formatCycle(at.cycle && { ...at.cycle, path: at.path })}`,
    at,
  );
  return { argv: [...words, ...atWords(at)], hash: hash.length > LONGEST ? undefined : hash };
}

/**
 * A link to the last state of a counterexample. Undefined if the explorer cannot follow the trace,
 * or if the trace is too long for a command line.
 */
export function linkToTrace(
  files: SpecFiles,
  asked: SpecOptions & Overrides,
  { itf, heap }: { readonly itf: ItfTrace; readonly heap: Heap },
  property?: string,
): StateLink | undefined {
  // Each step takes at least two characters.
  if (itf.states.length * 2 > LONGEST) return undefined;
  try {
    const model = loadModel(files.spec, files.config, files.read);
    const machine = new SpecMachine(compileProgram(model, plainLayout(model.module)));
    const steps = cycleLength(itf);
    const cycle = property === undefined || steps === undefined ? undefined : { property, steps };
    const text = writeItfTrace(cycle === undefined ? { ...itf, loop: undefined } : itf, heap);
    const way = recordedWay(machine, model, { path: 'trace.itf.json', text });
    if (way.refused !== undefined) throw new Error(way.refused.message);
    return linkInFiles(files, wordsFor(files, asked), { ...atOf(way), cycle });
  } catch {
    // With a VIEW, the cycle may return to a state that only has the same view. The link then ends
    // before the cycle closes.
    if (itf.loop !== undefined)
      return linkToTrace(files, asked, { itf: { ...itf, loop: undefined }, heap });
    // The explorer cannot follow every trace, for example one with an ALIAS or with random choices.
    return undefined;
  }
}

/** The state after some steps of a specification that has a single behaviour. */
export function onlyWay({ spec, config, read }: SpecFiles, steps: number): At {
  const model = loadModel(spec, config, read);
  const machine = new SpecMachine(compileProgram(model, plainLayout(model.module)));
  let [state] = machine.initial();
  for (let n = 0; n < steps; n++) state = state && machine.transitions(state)[0]?.to;
  if (state === undefined) throw new Error(`internal: ${spec.path} has fewer than ${steps} steps`);
  return atOf({ state, path: { initial: 0, steps: Array(steps).fill(0) } });
}

/**
 * The machine that the explorer would use. It can show only the code that it contains.
 */
export function machineFor<S, A extends Tagged>(
  program: Program,
  binding: OpenBinding<S, A>,
  showsCode: boolean,
): Machine<State> {
  return showsCode && isPure(binding)
    ? new CodeMachine(program, {
        binding,
        telling: binding,
        variant: new Variant(new Map(), '', undefined),
      })
    : new SpecMachine(program);
}

/**
 * Follows a path in a machine, and returns its end. Undefined if the machine cannot follow it.
 * @param way the values of each state, as ids in the machine's heap
 */
export function endOf(
  machine: Machine<State>,
  way: readonly (readonly number[])[],
): At | undefined {
  try {
    const ways = waysThrough(
      machine,
      way.length,
      ({ values }, n) => way[n]?.every((value, i) => value === values[i]) === true,
    );
    if (typeof ways === 'number') return undefined;
    // Several states of the code may map to one state of the specification, so prefer the one in
    // which the two sides differ.
    const found =
      ways.find(({ state }) => machine.transitions(state).some(({ side }) => side !== 'both')) ??
      ways[0];
    return found && atOf(found);
  } catch {
    // If the initial states differ, there is no state to show.
    return undefined;
  }
}

/**
 * The path to a state. The fingerprint lets the explorer notice that the specification has changed
 * since.
 */
export interface At {
  readonly path: Way<State>['path'];
  readonly fingerprint: string;
  /** The step that differs in this state. */
  readonly difference?: StepDifference | undefined;
  /** Set if the path is a counterexample to a liveness property. */
  readonly cycle?: Omit<Cycle, 'path'> | undefined;
}

export function atOf({ path, state }: Way<State>): At {
  return { path, fingerprint: fingerprintOf(state) };
}

/**
 * The option `--at 0.3.1:9f0c...`, which gives the numbers of the initial state and of each step,
 * then the fingerprint, and then any cycle.
 */
function atWords(at: At | undefined): readonly string[] {
  if (at === undefined) return [];
  const difference = differenceFields(at.difference).flatMap(([name, value]) => [
    `--${name}`,
    value,
  ]);
  const cycle = at.cycle === undefined ? [] : [at.cycle.property, at.cycle.steps];
  return ['--at', [keyOf(at.path), at.fingerprint, ...cycle].join(':'), ...difference];
}

function hashOf(subject: string, { path, fingerprint, difference }: At): string {
  const trail = { path, at: path.steps.length, marks: [] };
  return formatLink({ subject, trail, state: fingerprint, story: undefined, difference });
}

/** The arguments that name a specification, its configuration and the overrides. */
export function wordsFor(
  { spec }: Pick<SpecFiles, 'spec'>,
  asked: SpecOptions & Overrides,
): readonly string[] {
  const { config, library = [], inv, invariant = [], property = [], constant = [] } = asked;
  const option = (name: string, values: readonly (string | undefined)[]): readonly string[] =>
    values.flatMap((value) => (value === undefined ? [] : [`--${name}`, value]));
  return [
    spec.path,
    ...option('config', [config]),
    ...option('library', library),
    ...(['init', 'next', 'formula'] as const).flatMap((name) => option(name, [asked[name]])),
    ...option('inv', [inv?.join(',')]),
    ...option('invariant', invariant),
    ...option('property', property),
    ...option('constant', constant),
  ];
}

/**
 * The names after EXTENDS and INSTANCE. False matches are harmless, because names without a file
 * are skipped.
 */
function modulesNamedIn(text: string): readonly string[] {
  const lists = [...text.matchAll(/\bEXTENDS\s+([\w\s,]+)/g)].flatMap(([, names = '']) =>
    names.split(/[\s,]+/),
  );
  return [
    ...lists,
    ...[...text.matchAll(/\bINSTANCE\s+(\w+)/g)].map(([, name = '']) => name),
  ].filter((name) => name !== '');
}

/** Packs a specification, its configuration and all modules that it reads for the page. */
export function subjectOf({ spec, config, read }: SpecFiles): SpecSubject {
  const files = new Map<string, TextFile>();
  const open: TextFile[] = [spec];
  for (let file = open.pop(); file !== undefined; file = open.pop()) {
    if (files.has(file.path)) continue;
    files.set(file.path, file);
    for (const name of modulesNamedIn(file.text)) {
      const found = read(name, file);
      if (found !== undefined) open.push(found);
    }
  }
  // The configuration may be inside the .tla file, and then it needs a path of its own.
  const own = {
    path: files.has(config.path) ? config.path.replace(/(\.tla)?$/, '.cfg') : config.path,
    text: config.text,
  };
  const all = [...files.values(), own].map(({ path, text }) => ({
    path: path.replaceAll('\\', '/'),
    text,
  }));
  return {
    kind: 'spec',
    module: spec.path.replaceAll('\\', '/'),
    config: own.path.replaceAll('\\', '/'),
    files: all,
  };
}
