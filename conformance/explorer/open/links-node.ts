/**
 * Links to a state in the explorer: the address where its page is hosted and LOCKSTEP_EXPLORER says where, and otherwise the command that opens the
 * state on this machine. All reports have them from here.
 */
import { deflateRawSync } from 'node:zlib';
import type { Tagged } from '../../../src/core/index.ts';
import { Heap, loadModule } from '../../checker/index.ts';
import { buildModel, compileProgram, type Program, parseConfig, plainLayout } from '../../checker/internal.ts';
import { type ItfTrace, writeItfTrace } from '../../itf/index.ts';
import type { Binding } from '../../lockstep/binding.ts';
import type { Parts } from '../../project/overrides.ts';
import type { SpecFiles, SpecOptions } from '../../project/spec-files.ts';
import { shellLine } from '../../text/escape.ts';
import { formatLink, specText } from '../api/link.ts';
import type { Subject, TextFile } from '../api/types.ts';
import { Variant } from '../code/variant.ts';
import { type Machine, SpecMachine, type State } from '../session/machine.ts';
import { CodeMachine } from '../session/machine-code.ts';
import { recordedWay, type Way, waysThrough } from '../session/search.ts';

/** What opens a state. Plain data: it may come from another thread. */
export interface StateLink {
  /** What follows `lockstep explore`. */
  readonly argv: readonly string[];
  /** What follows the address of a hosted page; undefined where an address cannot hold it. */
  readonly hash: string | undefined;
}

/** What one opens, or types. @param explorer where a page is hosted */
export function linkText({ argv, hash }: StateLink, explorer: string | undefined = process.env.LOCKSTEP_EXPLORER): string {
  const isHosted = explorer !== undefined && explorer !== '' && hash !== undefined;
  if (isHosted) return `${explorer}${hash}`;
  const line = shellLine(['explore', ...argv, '--open']);
  return isRunInClone() ? line.replace('lockstep', 'npm run lockstep --') : line;
}

/** In a clone, `lockstep` is not in PATH, and the user starts it with one of these scripts. */
function isRunInClone(): boolean {
  const { npm_package_name: name, npm_lifecycle_event: script } = process.env;
  return name === 'lockstep-consensus' && (script === 'lockstep' || script === 'conform');
}

/** The file beside the page that holds what the user asked to see. */
export const SUBJECT_FILE = 'subject.json';

/** Characters of an address, or of a command line, that browsers, terminals, chats and comments take. */
const LONGEST = 8000;

/** A state of a model that the page has itself: `raft/small`, or `raft/small/R1` with a bug in the code. */
export function linkInProtocol(protocol: string, model: string, mutant: string | undefined, at: At | undefined): StateLink {
  const argv = [protocol, '--model', model, ...(mutant === undefined ? [] : ['--mutant', mutant]), ...atWords(at)];
  const subject = [protocol, model, ...(mutant === undefined ? [] : [mutant])].map(encodeURIComponent).join('/');
  return { argv, hash: at === undefined ? `#${subject}` : hashOf(subject, at) };
}

/** A state of a specification. @param words what names it on a command line */
export function linkInFiles(files: SpecFiles, words: readonly string[], at: At): StateLink {
  const packed = deflateRawSync(specText(subjectOf(files)), { level: 9 }).toString('base64url');
  const hash = hashOf(`spec/${packed}`, at);
  return { argv: [...words, ...atWords(at)], hash: hash.length > LONGEST ? undefined : hash };
}

/** The last state of a behaviour that a model checker has found; undefined where the explorer cannot follow it, or where it is too long for a command line. */
export function linkToTrace(
  files: SpecFiles,
  asked: SpecOptions & Parts,
  { itf, heap }: { readonly itf: ItfTrace; readonly heap: Heap },
): StateLink | undefined {
  // A step takes two characters at least.
  if (itf.states.length * 2 > LONGEST) return undefined;
  try {
    const module = loadModule(files.spec, files.read);
    const program = compileProgram(buildModel(module, parseConfig(files.config), new Heap()), plainLayout(module));
    const machine = new SpecMachine(program);
    const text = writeItfTrace({ ...itf, loop: undefined }, heap);
    const way = recordedWay(machine, program.model, { path: 'trace.itf.json', text });
    return linkInFiles(files, wordsFor(files, asked), atOf(way));
  } catch {
    // Some behaviours are none of the specification as the page reads it: of an alias, say, or of what was drawn by chance.
    return undefined;
  }
}

/** What takes the steps in the explorer: specification and code, where it has both itself. */
export function machineFor<S, A extends Tagged>(program: Program, binding: Binding<S, A>, isOwn: boolean): Machine<State> {
  return isOwn
    ? new CodeMachine(program, { binding, telling: binding, variant: new Variant(new Map(), '', undefined) })
    : new SpecMachine(program);
}

/** The end of a way, by the values of its states; undefined where the machine cannot follow it. @param way ids of the machine's heap */
export function endOf(machine: Machine<State>, way: readonly (readonly number[])[]): At | undefined {
  try {
    const ways = waysThrough(machine, way.length, ({ values }, n) => way[n]?.every((value, i) => value === values[i]) === true);
    if (typeof ways === 'number') return undefined;
    // Where states of the code are one in the specification, it is the one from which the two sides part.
    const found = ways.find(({ state }) => machine.moves(state).some(({ side }) => side !== 'both')) ?? ways[0];
    return found && atOf(found);
  } catch {
    // Where the two sides begin differently, there is no state to show.
    return undefined;
  }
}

/** A state by the way to it, and its fingerprint, by which a change of the specification is noticed. */
export interface At {
  readonly path: Way<State>['path'];
  readonly fingerprint: string;
}

export function atOf({ path, state: { fpA, fpB } }: Way<State>): At {
  return { path, fingerprint: [fpA, fpB].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('') };
}

/** `0.3.1:9f0c...`: the initial state, and the steps by their numbers. */
function atWords(at: At | undefined): readonly string[] {
  return at === undefined ? [] : ['--at', `${[at.path.initial, ...at.path.steps].join('.')}:${at.fingerprint}`];
}

function hashOf(subject: string, { path, fingerprint }: At): string {
  const trail = { path, at: path.steps.length, marks: [] };
  return formatLink({ subject, trail, state: fingerprint, story: undefined });
}

/** How the command line names a specification, with all that it says of its configuration. */
export function wordsFor({ spec }: Pick<SpecFiles, 'spec'>, asked: SpecOptions & Parts): readonly string[] {
  const { config, library = [], inv, invariant = [], property = [], constant = [] } = asked;
  const option = (name: string, values: readonly (string | undefined)[]): readonly string[] =>
    values.flatMap((value) => (value === undefined ? [] : [`--${name}`, value]));
  return [
    spec.path,
    ...option('config', [config]),
    ...option('library', library),
    ...(['init', 'next', 'spec'] as const).flatMap((name) => option(name, [asked[name]])),
    ...option('inv', [inv?.join(',')]),
    ...option('invariant', invariant),
    ...option('property', property),
    ...option('constant', constant),
  ];
}

/** The names after EXTENDS and INSTANCE. Too many are no harm: what is no file is not read. */
function modulesNamedIn(text: string): readonly string[] {
  const lists = [...text.matchAll(/\bEXTENDS\s+([\w\s,]+)/g)].flatMap(([, names = '']) => names.split(/[\s,]+/));
  return [...lists, ...[...text.matchAll(/\bINSTANCE\s+(\w+)/g)].map(([, name = '']) => name)].filter((name) => name !== '');
}

/** The specification with its configuration and all modules that it reads, as the page takes them. */
export function subjectOf({ spec, config, read }: SpecFiles): Extract<Subject, { readonly kind: 'spec' }> {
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
  // A configuration may stand in the file of the specification, or on the command line alone.
  const own = { path: files.has(config.path) ? config.path.replace(/(\.tla)?$/, '.cfg') : config.path, text: config.text };
  const all = [...files.values(), own].map(({ path, text }) => ({ path: path.replaceAll('\\', '/'), text }));
  return { kind: 'spec', module: spec.path.replaceAll('\\', '/'), config: own.path.replaceAll('\\', '/'), files: all };
}
