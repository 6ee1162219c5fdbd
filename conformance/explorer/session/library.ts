/**
 * Opens the explorer's subjects. It runs in a browser, in a worker and in Node, because all files
 * come from the host.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { traceSpecifications } from '../../bindings/index.ts';
import {
  buildModel,
  type Config,
  compileProgram,
  Heap,
  loadModule,
  orUndefined,
  type Program,
  parseConfig,
  plainLayout,
  type ResolvedModule,
} from '../../checker/index.ts';
import type { Subject as Mutated } from '../../mutation/index.ts';
import {
  definitionPlace,
  functionPlace,
  type Host,
  placeOf,
  readerOf,
  sourceOf,
  type Texts,
} from '../api/host.ts';
import type { StoryLibrary } from '../api/story.ts';
import type {
  About,
  AboutAction,
  LogsSubject,
  Place,
  Session,
  SpecSubject,
  Subject,
} from '../api/types.ts';
import { type Reference, withoutBug, withoutMistakes, withRuleOn } from '../causes/reference.ts';
import { Variant } from '../code/variant.ts';
import { pictureOf } from '../scenes/index.ts';
import { guidedStories, running } from '../stories/guided.ts';
import { storyModel } from '../stories/models.ts';
import { filesOf, librariesOf, listed, mutantOf, protocolOf, purposeOf } from './catalogue.ts';
import { check, errorText } from './check.ts';
import { behaviourOf, LogSession, protocolOfLogs } from './log-session.ts';
import { type Machine, SpecMachine, type State } from './machine.ts';
import { CodeMachine } from './machine-code.ts';
import { OpenSession } from './session.ts';
import { modelOf, specTexts } from './spec.ts';
import { aboutStories, runStory } from './story.ts';

export { check, errorText };

/** Loads the built-in protocols and stories. */
export async function createLibrary(host: Host): Promise<StoryLibrary> {
  const texts = await host.specifications();
  return {
    protocols: listed(texts),
    stories: aboutStories,
    story: async (id, hasRule) => {
      const code = await host.code();
      return runStory(id, hasRule, code, (subject) => openModel(texts, code, subject));
    },
    guidedStories,
    running,
    check: async (subject, progress) => check(subject, progress),
    open: async (subject, progress = () => {}) => {
      if (subject.kind === 'spec') return openSpecification(subject);
      const code = await host.code();
      return subject.kind === 'logs'
        ? openLogs(texts, code, subject, progress)
        : openModel(texts, code, subject);
    },
  };
}

/**
 * A pseudo-mutant that removes all bugs, including one that the model plants in the specification.
 */
const CORRECT = 'correct';

/** Opens a model of a protocol, with its code or that of a mutant. */
async function openModel(
  texts: Texts,
  code: Texts,
  subject: Extract<Subject, { readonly kind: 'model' }>,
): Promise<Session> {
  const protocol = protocolOf(subject.protocol);
  const { base, adapt } = storyModel(subject.protocol, subject.model);
  const files = filesOf(texts, protocol, base);
  const isCorrect = subject.mutant === CORRECT;
  const mutant =
    subject.mutant === undefined || isCorrect ? undefined : mutantOf(protocol, subject.mutant);
  const spec = sourceOf(texts, files.spec);
  const config = sourceOf(texts, files.config);
  const adapted = adapt(config.text);
  const source = { ...config, text: isCorrect ? withRuleOn(adapted) : adapted };
  const read = readerOf(texts, librariesOf(texts, files.spec));
  const module = loadModule(spec, read);
  const written = parseConfig(source);
  // A model that is bound to the code has no planted bug, so its replacements are only bounds.
  const isBound = protocol.binding.models.some((model) => model.name === base);
  const right = isBound ? written : withoutMistakes(module, written);
  const purpose = purposeOf(source.text);
  const picture = pictureOf(protocol.name);
  const text = async (path: string): Promise<string> => texts.get(path) ?? variant.source(path);
  const variant = new Variant(code, protocol.name, mutant);
  const alone = (): Session => {
    const shown = isCorrect ? right : written;
    const machine = new SpecMachine(programOf(module, shown));
    const hasOwnBug = right.replacements.length < shown.replacements.length;
    return new OpenSession({
      about: { ...aboutOf(subject, machine, protocol.title, purpose), hasOwnBug },
      machine,
      files: { config: shown, read },
      picture,
      text,
      reference: withoutBug(module, shown),
    });
  };
  // A bug planted in the specification has no matching code, so the specification is shown alone
  // unless a mutant is chosen.
  if (mutant === undefined && !isCorrect && right.replacements.length < written.replacements.length)
    return alone();
  const program = programOf(module, right);
  const opened = await protocol.faultList.subject(async () =>
    variant.load(protocol.faultList.entry),
  );
  return opened.open(
    <S, A extends Tagged>({ original, mutant: telling }: Mutated<S, A>): Session => {
      const machine = new CodeMachine(program, {
        binding: mutant === undefined ? original : telling,
        telling,
        variant,
      });
      if (!machine.isBound()) return alone();
      const reference = mutant === undefined ? withoutBug(module, right) : undefined;
      const about = {
        ...aboutOf(subject, machine, protocol.title, purpose),
        hasOwnBug: reference !== undefined,
        changes: variant.changes(),
      };
      return new OpenSession({
        about,
        machine,
        files: { config: right, read },
        picture,
        text,
        reference,
      });
    },
  );
}

/** Opens a specification that the user brought. */
function openSpecification(subject: SpecSubject): Session {
  const files = specTexts(subject);
  const { texts, read } = files;
  const { model, config } = modelOf(files);
  const machine = new SpecMachine(compileProgram(model, plainLayout(model.module)));
  const about = aboutOf(subject, machine, model.module.name, purposeOf(files.config.text));
  const text = async (path: string): Promise<string> => sourceOf(texts, path).text;
  const reference =
    withoutBug(model.module.written ?? model.module, config) ?? lastCommitOf(subject);
  return new OpenSession({
    about,
    machine,
    files: { config, read },
    picture: undefined,
    text,
    reference,
  });
}

/** Opens the logs of the servers of a cluster. */
function openLogs(
  texts: Texts,
  code: Texts,
  subject: LogsSubject,
  progress: (lines: number) => void,
): Session {
  const { protocol: name, processes } = protocolOfLogs(subject.files);
  const path = traceSpecifications[name];
  // A real cluster's members can change, and only this variant's picture shows that.
  const picture = pictureOf(`${name}/members`);
  if (path === undefined || picture === undefined)
    throw new Error(
      `These are logs of ${name}; the page reads those of ${Object.keys(traceSpecifications).join(', ')}`,
    );
  const { title, binding } = protocolOf(name);
  const spec = sourceOf(texts, path);
  const config = sourceOf(texts, path.replace(/tla$/, 'cfg'));
  const behaviour = behaviourOf(
    subject,
    { spec, config, read: readerOf(texts, librariesOf(texts, path)) },
    progress,
  );
  const variant = new Variant(code, name, undefined);
  const placeOf = (action: string): Place | undefined => {
    const source = binding.open((own) => own.source(action));
    return variant.has(source.file)
      ? functionPlace(source.file, variant.source(source.file), source.name)
      : undefined;
  };
  const text = async (file: string): Promise<string> => texts.get(file) ?? variant.source(file);
  // The contents are left out, because the page already has them.
  const named = { ...subject, files: subject.files.map((file) => ({ ...file, text: '' })) };
  return new LogSession({
    subject: named,
    protocol: name,
    title: `${title}: logs of ${processes.join(', ')}`,
    behaviour,
    picture,
    code: placeOf,
    text,
  });
}

/** The model with the committed versions of its edited modules. */
function lastCommitOf(subject: SpecSubject): Reference | undefined {
  const { files, committed } = subject;
  return (
    committed &&
    orUndefined(() => ({
      name: 'the version in git',
      model: modelOf(specTexts({ ...subject, files: [...files, ...committed] })).model,
    }))
  );
}

/**
 * Compiles with the plain layout, which fits every state, so the program is never recompiled and
 * fingerprints stay stable.
 */
function programOf(module: ResolvedModule, config: Config): Program {
  return compileProgram(buildModel(module, config, new Heap()), plainLayout(module));
}

/** Collects the facts about a subject. */
function aboutOf<T extends State>(
  subject: Subject,
  machine: Machine<T>,
  title: string,
  purpose: string | undefined,
): About {
  const { model, instances, invariants } = machine.program;
  const names = [...new Set(instances.map((i) => i.name))];
  return {
    subject,
    title,
    purpose,
    variables: model.module.variables.map((v) => v.name),
    actions: names.map((name): AboutAction => {
      const own = instances.filter((i) => i.name === name);
      const definition = model.module.lookup(name);
      const loc = definition?.loc ?? own[0]?.loc;
      if (loc === undefined) throw new Error(`internal: the action ${name} stands nowhere`);
      return {
        name,
        parameters: own.map((i) => i.parameters.map((p) => model.heap.toText(p.value))),
        spec: definition?.k === 'op' ? definitionPlace(definition) : placeOf(loc),
        code: machine.place(name),
      };
    }),
    properties: invariants.map((p) => p.name),
    changes: [],
    recording: undefined,
  };
}
