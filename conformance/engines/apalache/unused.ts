/**
 * Apalache rejects a model if it cannot type any one definition, even an unused one. This module
 * blanks the definitions that a run does not need.
 */
import { orUndefined, parseModules, type Source } from '../../checker/index.ts';

/** A declaration, definition or assumption, as offsets into its file. */
interface Part {
  /** Undefined if the part is always kept. */
  readonly name: string | undefined;
  /** The end of the previous part, after which this part's annotations follow. */
  readonly above: number;
  readonly start: number;
  readonly end: number;
}

/** Matches the definitions that Apalache uses without being told to. */
const IMPLICIT = /^(Init|Next|CInit|OVERRIDE_\w+)$/;
/** Matches strings, comments and module names, which refer to no definition. */
const NO_REFERENCE = /"(?:[^"\\\n]|\\.)*"|\\\*.*|\(\*[\s\S]*?\*\)|\b(?:MODULE|INSTANCE)\s+\w+/g;

/**
 * Keeps every definition whose name is reachable from `wanted`, in any module. Lines and columns
 * stay the same, so errors point to the user's files.
 */
export function withoutUnused(
  sources: readonly Source[],
  wanted: readonly string[],
): readonly Source[] {
  const files = sources.map((source) => ({ source, parts: moduleUnits(source) }));
  const fixed = files.map(({ source, parts }) =>
    parts.filter(({ name }) => name !== undefined).reduce(blanked, source.text),
  );
  const used = new Set([...wanted, ...fixed].flatMap(wordsOf));
  // The loop also visits the names that it adds.
  for (const name of used) {
    const bodies = files.flatMap(({ source, parts }) =>
      parts
        .filter((part) => part.name === name)
        .map(({ start, end }) => source.text.slice(start, end)),
    );
    for (const word of bodies.flatMap(wordsOf)) used.add(word);
  }
  const isKept = ({ name }: Part): boolean => name === undefined || used.has(name);
  const extents = (parts: readonly Part[]): string =>
    parts.map(({ start, end }) => `${start}-${end}`).join();
  const reduced: Source[] = [];
  for (const { source, parts } of files) {
    const copy = {
      path: source.path,
      text: parts.filter((part) => !isKept(part)).reduce(blanked, source.text),
    };
    // A leftover could join the previous definition and change its meaning.
    if (orUndefined(() => extents(moduleUnits(copy))) !== extents(parts.filter(isKept)))
      return sources;
    reduced.push(copy);
  }
  return reduced;
}

function moduleUnits(source: Source): readonly Part[] {
  const lines = [0, ...[...source.text.matchAll(/\n/g)].map(({ index }) => index + 1)];
  const offset = (line: number, col: number): number => (lines[line - 1] ?? 0) + col - 1;
  const parts: Part[] = [];
  for (const unit of parseModules(source).flatMap(({ units }) => units)) {
    const { line, col, endLine, endCol } = unit.loc;
    const above = parts.at(-1)?.end ?? 0;
    const start = offset(line, col);
    const end = offset(endLine, endCol);
    const optional =
      'nameLoc' in unit &&
      /^\w+$/.test(unit.name) &&
      !IMPLICIT.test(unit.name) &&
      !source.text.slice(above, end).includes('@typeAlias');
    parts.push({ name: optional ? unit.name : undefined, above, start, end });
  }
  return parts;
}

/** The annotation is disabled too, because it would apply to the next definition. */
function blanked(text: string, { above, start, end }: Part): string {
  const comments = text.slice(above, start).replaceAll('@type', ' type');
  return `${text.slice(0, above)}${comments}${text.slice(start, end).replace(/\S/g, ' ')}${text.slice(end)}`;
}

/** The words of a TLA+ text that may refer to a definition. */
export function wordsOf(text: string): readonly string[] {
  const words = text.replace(NO_REFERENCE, ' ').match(/\w+/g) ?? [];
  // A subscript is attached to its operator, as in `[Next]_vars` and `WF_vars(Next)`.
  return words.flatMap((word) => [word, word.replace(/^(?:[WS]F)?_/, '')]);
}
