/**
 * Parses the Java arguments before TLC's own, as in `-Dtlc2.TLC.stopAfter=60 -cp tla2tools.jar
 * tlc2.TLC Spec.tla`.
 */
import { delimiter } from 'node:path';

/** The settings that come from Java's system properties. */
export interface JavaSettings {
  /** All properties by name; a specification reads them with `TLCGet("-Dname")`. */
  readonly properties: ReadonlyMap<string, string>;
  /** Additional folders in which modules are searched. */
  readonly libraries: readonly string[];
  /** The search or simulation ends after this time. */
  readonly seconds: number | undefined;
  /** Every warning ends the run. */
  readonly isStrict: boolean;
  readonly usesSymmetry: boolean;
  /** A warning for each setting that TLC honours and lockstep does not. */
  readonly ignored: readonly string[];
}

const LIBRARY = 'TLA-Library';
const STOP_AFTER = 'tlc2.TLC.stopAfter';
const STRICT = 'tlc2.output.MP.warning2error';
const NO_SYMMETRY = 'tlc2.tool.impl.ModelConfig.nosymmetry';
const QUEUE = 'tlc2.tool.queue.IStateQueue';
export const OVERRIDES = 'tlc2.overrides.TLCOverrides';

const HONOURED: ReadonlySet<string> = new Set([
  LIBRARY,
  STRICT,
  NO_SYMMETRY,
  OVERRIDES,
  'tlc2.tool.impl.Tool.cdot',
]);

/**
 * Matches the properties of TLC and its parser. All other properties belong to Java or to the
 * specification.
 */
const OF_TLC = /^(tlc2\.|tla2sany\.|util\.|TLA-)/;

/** Properties that only tune TLC's storage and caches, or its usage statistics. */
const INTERNAL =
  /^(tlc2\.tool\.(fp|queue)\.|tlc2\.value\.impl\.|tlc2\.tool\.ModelChecker\.|tlc2\.TLC\.ide$|util\.)/;

/**
 * @returns TLC's own arguments, and the settings from Java's arguments and environment variables
 */
export function readJava(
  typed: readonly string[],
  environment: NodeJS.ProcessEnv,
): { readonly words: readonly string[]; readonly settings: JavaSettings } {
  const at = typed.findIndex(
    (word, i) => word === 'tlc2.TLC' || (typed[i - 1] === '-jar' && word.endsWith('.jar')),
  );
  const wordsOf = (variable: string): readonly string[] =>
    environment[variable]?.split(/\s+/) ?? [];
  // This is Java's order of precedence, in which a later value wins.
  const java = [
    ...wordsOf('JAVA_TOOL_OPTIONS'),
    ...wordsOf('JDK_JAVA_OPTIONS'),
    ...typed.slice(0, at + 1),
    ...wordsOf('_JAVA_OPTIONS'),
  ];
  const properties = new Map(
    java.flatMap((word): readonly (readonly [string, string])[] => {
      const [, name, value = ''] = /^-D([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
      return name === undefined ? [] : [[name, value]];
    }),
  );
  const isTrue = (name: string): boolean => properties.get(name)?.toLowerCase() === 'true';
  const seconds = Number(properties.get(STOP_AFTER));
  const settings = {
    properties,
    libraries: (properties.get(LIBRARY) ?? '').split(delimiter).filter((folder) => folder !== ''),
    seconds: seconds > 0 ? seconds : undefined,
    isStrict: isTrue(STRICT),
    usesSymmetry: !isTrue(NO_SYMMETRY),
    ignored: [
      ...java
        .filter((word) => word.startsWith('@'))
        .map((word) => `${word} has no effect: files with Java's arguments are not read.`),
      ...[...properties].flatMap(([name, value]) => {
        const why = whyIgnored(name, value);
        return why === undefined ? [] : [`-D${name}=${value} has no effect: ${why}.`];
      }),
    ],
  };
  return { words: typed.slice(at + 1), settings };
}

function whyIgnored(name: string, value: string): string | undefined {
  if (name === STOP_AFTER)
    return Number.isNaN(Number(value)) ? 'it needs a number of seconds' : undefined;
  if (name === QUEUE && value.endsWith('StateDeque')) return 'the search is breadth-first';
  return OF_TLC.test(name) && !HONOURED.has(name) && !INTERNAL.test(name)
    ? 'lockstep does not have this setting'
    : undefined;
}
