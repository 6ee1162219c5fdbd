/**
 * Traces expressions in a translation back to the algorithm, by translating again and comparing the
 * result with the file.
 */
import type { Loc, Source } from '../common/errors.ts';
import { aligned, definitionsOf, isOptional, type Piece } from './alignment.ts';
import { type Origin, type Place, type Span, spanAt } from './mistake.ts';
import { untabbed } from './text.ts';
import { type Analysed, linesOf, linesOfTranslation, translatable } from './translate.ts';

/** A token of the translation in the file. */
interface Traced extends Piece {
  /** Undefined if the algorithm does not translate to this token. */
  readonly origin: Origin | undefined;
  /** The algorithm translates to further tokens before this one, which the file lacks. */
  readonly followsGap: boolean;
}

/**
 * Returns a function from the location of an expression in the file's translation to its location
 * in the algorithm. That function gives `'generated'` for what the translator made up, and
 * undefined outside the translation and where it does not match the algorithm.
 * @returns undefined for a file without an algorithm and a translation
 */
export function algorithmPlaces(
  source: Source,
): ((loc: Loc) => Loc | 'generated' | undefined) | undefined {
  if (!/--(fair\s+)?algorithm/.test(source.text)) return undefined;
  const lines = linesOf(source.text);
  const current = translatable(lines, { label: true });
  // Without a translation in the file, `locate` adds the two lines around one.
  const length = lines.length - (current?.file.lines.length ?? 0);
  if (current === undefined || length <= 0) return undefined;
  const { translation: begin, line: start } = current.file;
  const first = begin + 2;
  const last = begin + 1 + length;
  // Before version 1.5, every translation had a program counter.
  const isEarly =
    !current.read.shape.hasCounter &&
    lines.slice(first - 1, last).some((line) => /\bpc' =/.test(line));
  const analysed =
    (isEarly ? translatable(lines, { label: true, version: 1400 }) : undefined) ?? current;
  const tokens = traced(definitionsOf(lines, first, last), analysed);
  // Places were counted without the translation, which may stand above the algorithm.
  const shift = begin < start ? length : 0;
  const column = ({ line, col }: Place): number =>
    columnWithTabs(lines[line + shift - 1] ?? '', col);
  return (loc) => {
    if (
      loc.source.path !== source.path ||
      loc.line < first ||
      loc.endLine > last ||
      tokens.length === 0
    )
      return undefined;
    const span = spanOfAll(
      tokens.filter(
        (token) => !isBefore(token, loc) && isBefore(token, { line: loc.endLine, col: loc.endCol }),
      ),
    );
    if (span === undefined || span === 'generated') return span;
    const { from, to } = span;
    return {
      source,
      line: from.line + shift,
      col: column(from),
      endLine: to.line + shift,
      endCol: column(to),
    };
  };
}

function isBefore(a: Place, b: Place): boolean {
  return a.line < b.line || (a.line === b.line && a.col < b.col);
}

/** Converts a column of a line with expanded tabs to one in which a tab is one character. */
function columnWithTabs(line: string, col: number): number {
  if (!line.includes('\t')) return col;
  let count = 0;
  while (count < line.length && (untabbed([line.slice(0, count)])[0] ?? '').length < col) count++;
  return count + 1;
}

function traced(
  inFile: ReadonlyMap<string, readonly Piece[]>,
  analysed: Analysed,
): readonly Traced[] {
  const written = linesOfTranslation(analysed);
  const fresh = definitionsOf(
    ['---- MODULE M ----', ...written.map(({ text }) => text), '===='],
    2,
    written.length + 1,
  );
  const isNextAnAction =
    !analysed.read.shape.hasCounter && analysed.actions.processes === undefined;
  return [...inFile].flatMap(([name, pieces]): readonly Traced[] => {
    if (name === 'Spec') return tracedFairness(pieces, analysed);
    if (
      /^(vars|ProcSet|Terminating|Termination)$/.test(name) ||
      (name === 'Next' && !isNextAnAction)
    )
      return pieces.map((piece) => ({ ...piece, origin: [], followsGap: false }));
    const others = fresh.get(name) ?? [];
    const matches = aligned(pieces, others);
    let next = 0;
    return pieces.map((piece, i) => {
      const index = matches.get(i) ?? -1;
      const other = others[index];
      if (other === undefined) return { ...piece, origin: undefined, followsGap: false };
      const followsGap = !others.slice(next, index).every(isOptional);
      next = index + 1;
      return {
        ...piece,
        origin: written[other.line - 2]?.origins[other.col - 1] ?? [],
        followsGap,
      };
    });
  });
}

/**
 * Fairness may come from an option on the translator's command line, so it is traced by the names
 * of its actions.
 */
function tracedFairness(pieces: readonly Piece[], { actions, file }: Analysed): readonly Traced[] {
  const { procedures, processes = [] } = actions;
  const keyword = file.isFair ? '--fair' : '--algorithm';
  const algorithm = spanAt(
    { line: file.line + 1, col: file.column + 1 - keyword.length },
    keyword.length,
  );
  const labels = new Map(
    [...procedures, ...processes].flatMap(({ plus, plusSpans }) =>
      plus.map((label, i) => [label, plusSpans[i]]),
    ),
  );
  let heading: Span | undefined;
  const originOf = (formula: readonly Piece[]): Origin | undefined => {
    for (const { text } of formula) {
      if (text === 'Next') return [algorithm];
      const process = processes.find(({ name }) => name === text);
      const label = labels.get(text);
      heading = process?.heading ?? heading;
      if (heading !== undefined && label !== undefined) return [heading, label];
      // A procedure is as fair as the process that calls it, whose formula comes first.
      if (
        heading !== undefined &&
        (process !== undefined || procedures.some(({ name }) => name === text))
      )
        return [heading];
    }
    return undefined;
  };
  let end = 0;
  let origin: Origin | undefined;
  return pieces.map((piece, i) => {
    if (/^[WS]F_$/.test(piece.text)) {
      end = afterParentheses(pieces, i);
      origin = originOf(pieces.slice(i, end));
    }
    return { ...piece, origin: i < end ? origin : [], followsGap: false };
  });
}

/** The index after the first pair of parentheses from `start` on. */
function afterParentheses(pieces: readonly Piece[], start: number): number {
  let depth = 0;
  for (let i = start; i < pieces.length; i++) {
    if (pieces[i]?.text === '(') depth++;
    if (pieces[i]?.text === ')' && --depth === 0) return i + 1;
  }
  return pieces.length;
}

/** The smallest part of the algorithm that accounts for all of these tokens. */
function spanOfAll(tokens: readonly Traced[]): Span | 'generated' | undefined {
  const origins = tokens.flatMap(({ origin }) =>
    origin === undefined || origin.length === 0 ? [] : [origin],
  );
  const needed = tokens.filter((token) => !isOptional(token));
  const isMatch =
    needed.every(({ origin }) => origin !== undefined) &&
    !tokens.slice(1).some(({ followsGap }) => followsGap);
  const [first] = origins;
  if (first === undefined)
    return isMatch || /^(pc|stack)$/.test(needed[0]?.text ?? '') ? 'generated' : undefined;
  if (!isMatch) return undefined;
  const depth = first.findIndex((span, i) => origins.some((origin) => origin[i] !== span));
  if (depth < 0) return first.at(-1);
  if (origins.some((origin) => origin.length === depth)) return first[depth - 1];
  return origins
    .flatMap((origin) => origin[depth] ?? [])
    .reduce((all, { from, to }) => ({
      from: isBefore(from, all.from) ? from : all.from,
      to: isBefore(all.to, to) ? to : all.to,
    }));
}
