/**
 * PlusCal: an algorithm in a comment of a module becomes formulas below it, byte for byte as
 * pcal.trans 1.12 writes them.
 */
import { type Loc, type Source, TlaError } from '../common/errors.ts';
import { explode } from './actions.ts';
import { checksum, treeText } from './checksum.ts';
import { type AddedLabel, courseOf, Labeller } from './labels.ts';
import { expandMacros } from './macros.ts';
import { Mistake, type Place, placeText } from './mistake.ts';
import { renamed } from './names.ts';
import type { Line } from './output.ts';
import { type Parsed, Parser } from './parser.ts';
import { Reader } from './reader.ts';
import { SpecificationWriter } from './specification.ts';
import {
  checksumsIn,
  type Located,
  lineWith,
  locate,
  optionsIn,
  untabbed,
  withChecksums,
} from './text.ts';
import type { Algorithm, Shape, Statement, Step } from './tree.ts';

export interface Translation {
  /** The file with the translation. */
  readonly text: string;
  /** Labels that the algorithm needs and did not have. */
  readonly labels: readonly AddedLabel[];
  /** Variables, labels, procedures and processes that have another name in the translation. */
  readonly renamed: readonly string[];
  /** The options, including those in the file. */
  readonly options: PlusCalOptions;
  /** A variable has no initial value; the configuration says what `defaultInitValue` is. */
  readonly hasDefault: boolean;
}

/**
 * Translates the PlusCal algorithm in a file.
 * @param words options as on the command line of the Java translator
 * @throws TlaError
 */
export function translatePlusCal(source: Source, words: readonly string[] = []): Translation {
  let isReading = false;
  try {
    const options = withOptions(DEFAULTS, words);
    isReading = true;
    return translate(source.text, options);
  } catch (error) {
    if (!(error instanceof Mistake)) throw error;
    if (!isReading) throw new TlaError('usage', error.message);
    const { message, place } = error;
    // Code that the translator inserted has no location.
    const loc = place === undefined || place.line === 0 ? undefined : locOf(source, place);
    const where =
      place?.call === undefined
        ? message
        : `${message}, in the macro called at ${placeText(place.call)}`;
    throw new TlaError('parse', where, loc);
  }
}

export function locOf({ path, text }: Source, { line, col }: Place): Loc {
  // Columns are those of the lines without tabs.
  const source = {
    path,
    text: untabbed(text.split(/\r\n|\r|\n/))
      .map((each) => each.trimEnd())
      .join('\n'),
  };
  return { source, line, col, endLine: line, endCol: col + 1 };
}

function translate(text: string, given: PlusCalOptions): Translation {
  const lines = linesOf(text);
  const { file, read, options, report, actions, pcal } = analysed(lines, given);
  const translation = new SpecificationWriter(actions, read.shape)
    .lines(report)
    .map((line) => line.text);
  const result = [...file.lines];
  result[file.translation] = withChecksums(
    result[file.translation] ?? '',
    pcal,
    checksum(translation.join('')),
  );
  result.splice(file.translation + 1, 0, ...translation);
  return {
    text: result.map((line) => `${line}\n`).join(''),
    labels: read.labels,
    renamed: report,
    options,
    hasDefault: read.shape.hasDefault,
  };
}

/** Splits a file into lines. The last line does not need a line break. */
export function linesOf(text: string): readonly string[] {
  const lines = text.split(/\r\n|\r|\n/);
  return lines.at(-1) === '' ? lines.slice(0, -1) : lines;
}

export interface Analysed {
  readonly file: Located;
  readonly read: Read;
  /** The options, including those in the file. */
  readonly options: PlusCalOptions;
  readonly report: readonly string[];
  readonly actions: Algorithm<Step>;
  /** The checksum of the algorithm. */
  readonly pcal: string;
}

/** Does all the work of a translation except writing its text. @throws Mistake */
export function analysed(lines: readonly string[], given: PlusCalOptions): Analysed {
  const inFile = optionsIn(untabbed(lines));
  const options = inFile === undefined ? given : withOptions(given, inFile.words, inFile.place);
  const file = locate(lines);
  const read = readAlgorithm(file, options);
  const { algorithm, report } = renamed(read.algorithm, read.shape.hasDefault);
  const { actions, left } = explode(algorithm, read.shape.hasCounter);
  // For a fair algorithm, the Java translator computes the checksum of the word "fair" alone.
  const pcal = checksum(file.isFair ? 'fair' : treeText(left, options.version < 1500));
  return { file, read, options, report, actions, pcal };
}

interface Read {
  readonly parsed: Parsed;
  readonly algorithm: Algorithm<Step>;
  readonly labels: readonly AddedLabel[];
  readonly shape: Shape;
}

function readAlgorithm({ plain, line, column, isFair }: Located, options: PlusCalOptions): Read {
  const reader = new Reader(plain, line, column);
  if (isFair) reader.expect('algorithm');
  const { fairness } = options;
  const parser = new Parser(
    reader,
    fairness === 'wf' || fairness === 'sf' ? fairness : 'unfair',
    options.version === 1500,
  );
  const parsed = parser.parse();
  const { algorithm, labels: known } = parsed;
  const { procedures, processes } = algorithm;
  const labeller = new Labeller(known, options.labelRoot, procedures);
  const steps =
    processes === undefined
      ? oneProcess(parsed, parser, labeller)
      : severalProcesses(parsed, parser, labeller);
  const { added } = labeller;
  const areMissing =
    added.length > 0 && !options.label && (processes !== undefined || known.size > 0);
  if (areMissing) throw missing(added);
  const shape: Shape = {
    ...courseOfAll(parsed, steps, options.version < 1500),
    hasDefault: parsed.hasDefault,
    mayStutter: !options.noDoneDisjunct,
    fairness: (isFair && processes === undefined) || parsed.isFairBody ? 'wf' : fairness,
    isFair,
    width: options.lineWidth,
  };
  return { parsed, algorithm: steps, labels: added, shape };
}

function missing(labels: readonly AddedLabel[]): Mistake {
  const [first, ...others] = labels;
  const also =
    others.length === 0
      ? ''
      : `; others are missing at ${others.map(({ at }) => placeText(at)).join('; ')}`;
  return new Mistake(`A label is missing (the option -label adds it)${also}`, first?.at);
}

/** Mistakes are found in the order of the Java translator, so that the first one is the same. */
function oneProcess(
  { algorithm, macros }: Parsed,
  parser: Parser,
  labeller: Labeller,
): Algorithm<Step> {
  checkMacros(macros);
  const body = expandMacros(algorithm.body, macros);
  const procedures = algorithm.procedures.map((procedure) => ({
    ...procedure,
    body: labeller.steps(expandMacros(procedure.body, macros), procedure.name),
  }));
  parser.end(false);
  return {
    ...algorithm,
    procedures,
    processes: undefined,
    body: labeller.steps(body, procedures.at(-1)?.name),
  };
}

function severalProcesses(
  { algorithm, macros }: Parsed,
  parser: Parser,
  labeller: Labeller,
): Algorithm<Step> {
  parser.end(true);
  checkMacros(macros);
  const steps = (body: readonly Statement[], procedure?: string): readonly Step[] =>
    labeller.steps(expandMacros(body, macros), procedure);
  const processes = algorithm.processes?.map((process) => ({
    ...process,
    body: steps(process.body),
  }));
  const procedures = algorithm.procedures.map((procedure) => ({
    ...procedure,
    body: steps(procedure.body, procedure.name),
  }));
  return { ...algorithm, procedures, processes, body: [] };
}

function checkMacros(macros: Parsed['macros']): void {
  const twice = macros.find(({ name }, i) => macros.findIndex((macro) => macro.name === name) < i);
  if (twice !== undefined) throw new Mistake(`The macro ${twice.name} is defined twice`);
}

function courseOfAll(
  parsed: Parsed,
  { procedures, processes, body }: Algorithm<Step>,
  isEarly: boolean,
): Pick<Shape, 'hasCounter' | 'canEnd'> {
  const courses =
    processes === undefined ? [courseOf(body)] : processes.map((process) => courseOf(process.body));
  const { fairLabel, hasGoto, hasGotoDone } = parsed;
  return {
    hasCounter:
      isEarly ||
      procedures.length > 0 ||
      fairLabel !== undefined ||
      hasGoto ||
      courses.some(({ needsCounter }) => needsCounter),
    canEnd:
      hasGotoDone || (isEarly && processes === undefined) || courses.every(({ canEnd }) => canEnd),
  };
}

// Whether a translation is up to date. As in TLC, the checksums decide.

export interface TranslationState {
  /** There is an algorithm without any translation. */
  readonly isMissing: boolean;
  /** What has changed since the algorithm was translated. */
  readonly changed:
    | 'the algorithm'
    | 'the translation'
    | 'the algorithm and its translation'
    | undefined;
}

const CURRENT: TranslationState = { isMissing: false, changed: undefined };

/** Whether the translation in a file is up to date. Text before and after the module is ignored. */
export function translationState(text: string): TranslationState {
  if (!/--(fair\s+)?algorithm/.test(text)) return CURRENT;
  const all = linesOf(text);
  const first = all.findIndex((line) => /-{4,} *MODULE/.test(line));
  const end = all.findIndex((line, i) => i > first && /^\s*={4,}/.test(line));
  const lines = all.slice(Math.max(first, 0), end < 0 ? all.length : end);
  if (!lines.some((line) => /--(fair\s+)?algorithm/.test(line))) return CURRENT;
  const plain = untabbed(lines);
  const begin = lineWith(plain, 'BEGIN', 'TRANSLATION');
  const last = lineWith(plain, 'END', 'TRANSLATION', begin + 1);
  if (begin < 0 || last < 0) return { ...CURRENT, isMissing: begin < 0 && last < 0 };
  const { pcal, tla } = checksumsIn(plain[begin] ?? '');
  const isNewTranslation =
    tla !== undefined && tla !== checksum(lines.slice(begin + 1, last).join(''));
  const isNewAlgorithm = pcal !== undefined && pcal !== translatable(lines)?.pcal;
  if (isNewAlgorithm)
    return {
      ...CURRENT,
      changed: isNewTranslation ? 'the algorithm and its translation' : 'the algorithm',
    };
  return isNewTranslation ? { ...CURRENT, changed: 'the translation' } : CURRENT;
}

/** Analyses an algorithm, or returns undefined if it has an error. */
export function translatable(
  lines: readonly string[],
  options: Partial<PlusCalOptions> = {},
): Analysed | undefined {
  try {
    return analysed(lines, { ...DEFAULTS, ...options });
  } catch (error) {
    if (error instanceof Mistake) return undefined;
    throw error;
  }
}

/** The lines of a translation, or none if the algorithm has an error. */
export function linesOfTranslation({ actions, read, report }: Analysed): readonly Line[] {
  try {
    return new SpecificationWriter(actions, read.shape).lines(report);
  } catch (error) {
    if (error instanceof Mistake) return [];
    throw error;
  }
}

// The generated configuration goes above this line, and the user's additions below it are
// preserved.

const DELIMITER = '\\* Add statements after this line.';

/**
 * The configuration file for a translation.
 * @param before the text of the existing configuration, if any
 */
export function configurationOf(
  { options, hasDefault }: Pick<Translation, 'options' | 'hasDefault'>,
  before: string | undefined,
): string {
  const lines = before === undefined ? [DELIMITER] : linesOf(before);
  const delimiter = lines.findIndex((line) => line.includes(DELIMITER));
  const kept = delimiter < 0 ? [DELIMITER, ...lines] : lines.slice(delimiter);
  const result = [
    ...(options.termination ? ['PROPERTY Termination'] : []),
    ...(hasDefault ? ['CONSTANT defaultInitValue = defaultInitValue'] : []),
    ...kept,
  ];
  const hasSpecification = result.some((line) => /^(?:(?!\\\*).)*SPECIFICATION/.test(line));
  return [...(hasSpecification ? [] : ['SPECIFICATION Spec']), ...result]
    .map((line) => `${line}\n`)
    .join('');
}

// Options of a translation, on the command line with a dash, and in the file without:
// `PlusCal options (wf, label)`.

interface PlusCalOptions {
  /** `wf`, `sf`: of all processes; `wfNext`: of the whole algorithm. */
  readonly fairness: 'nof' | 'wf' | 'sf' | 'wfNext' | '';
  /** Termination is checked, which needs some fairness. */
  readonly termination: boolean;
  /** `Next` does not allow a finished algorithm to stutter. */
  readonly noDoneDisjunct: boolean;
  /** Missing labels are added. */
  readonly label: boolean;
  readonly labelRoot: string;
  readonly lineWidth: number;
  /** In thousandths: 1.5 is 1500. */
  readonly version: number;
  /** Neither the configuration nor the old file is written. */
  readonly nocfg: boolean;
  readonly noold: boolean;
}

const DEFAULTS: PlusCalOptions = {
  fairness: '',
  termination: false,
  noDoneDisjunct: false,
  label: false,
  labelRoot: 'Lbl_',
  lineWidth: 78,
  version: 1903,
  nocfg: false,
  noold: false,
};

/** The options that need a dash even inside a file, as in the Java translator. */
const DASHED: ReadonlySet<string> = new Set(['nocfg', 'noold', 'lineWidth']);

/**
 * Parses options on top of the earlier ones.
 * @param place their location, if they come from a file
 */
function withOptions(
  before: PlusCalOptions,
  words: readonly string[],
  place?: Place,
): PlusCalOptions {
  let options = before;
  let fairness: PlusCalOptions['fairness'] | undefined;
  const fail = (message: string): never => {
    throw new Mistake(message, place);
  };
  for (let i = 0; i < words.length; i++) {
    const word = words[i] ?? '';
    const name = word.replace(/^-/, '');
    const value = (): string => words[++i] ?? fail(`The option ${word} needs a value`);
    if (name === word && (place === undefined || DASHED.has(name)))
      fail(`There is no option ${word}; -${word} has a dash`);
    switch (name) {
      case 'wf':
      case 'sf':
      case 'wfNext':
      case 'nof':
        if (fairness !== undefined)
          fail('The fairness options (wf, sf, wfNext, nof) exclude each other');
        fairness = name;
        break;
      case 'termination':
      case 'noDoneDisjunct':
      case 'label':
      case 'nocfg':
      case 'noold':
        options = { ...options, [name]: true };
        break;
      case 'reportLabels':
        // Added labels are always reported.
        options = { ...options, label: true };
        break;
      case 'unixEOL':
        break;
      case 'labelRoot':
        options = { ...options, labelRoot: labelRootOf(value(), fail) };
        break;
      case 'lineWidth':
        options = { ...options, lineWidth: lineWidthOf(value(), fail) };
        break;
      case 'version':
        options = { ...options, version: versionOf(value(), fail) };
        break;
      default:
        fail(`PlusCal has no option ${word} here`);
    }
  }
  const chosen = fairness ?? options.fairness;
  return { ...options, fairness: options.termination && chosen === '' ? 'wf' : chosen };
}

type Fail = (message: string) => never;

function labelRootOf(text: string, fail: Fail): string {
  return /^[a-zA-Z][a-zA-Z0-9_]*$/.test(text)
    ? text
    : fail(`Labels cannot begin with ${JSON.stringify(text)}`);
}

function lineWidthOf(text: string, fail: Fail): number {
  return /^\d+$/.test(text) && Number(text) >= 60
    ? Number(text)
    : fail('The option lineWidth needs a whole number, 60 or more');
}

function versionOf(text: string, fail: Fail): number {
  const [, whole = '', part = ''] = /^(\d+)(?:\.(\d{0,3}))?$/.exec(text) ?? [];
  const version = Number(whole + part.padEnd(3, '0'));
  return whole !== '' && version <= DEFAULTS.version
    ? version
    : fail(`There is no version ${text} of PlusCal`);
}
