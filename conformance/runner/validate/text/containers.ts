/**
 * Recovers the lines that a program printed from the files of a container runtime. Other lines pass
 * through unchanged.
 */
import type { Fields } from '../../stateful/contract/contract.ts';
import { type LogSource, parsed, refuseCompressed } from './lines.ts';

export interface PrintedLine {
  /** The 1-based number of the line of the file where the text starts. */
  readonly line: number;
  readonly text: string;
  /** The runtime's timestamp and a space, or ''. */
  readonly stamp: string;
  /** Set if the text is already known to be this JSON object. */
  readonly data?: Fields | undefined;
  /** True if the runtime split the line, and the file ends before its last piece. */
  readonly isPartial?: boolean;
}

/** A runtime splits a long line into pieces. Pieces of the other stream may come between them. */
interface Piece {
  readonly time: string;
  readonly stream: string;
  readonly text: string;
  readonly isLast: boolean;
}

/**
 * Kubernetes' CRI format starts with the time, the stream, and P for a partial line or F for a full
 * one.
 */
const CRI = /^(\d{4}-\d\d-\d\dT\S+) (stdout|stderr) ([PF])(?: |$)/;

/** Docker adds `attrs` if it is asked to log labels or a tag. */
const DOCKER_KEYS: ReadonlySet<string> = new Set(['log', 'stream', 'time', 'attrs']);

export function* printedLines(source: LogSource): Generator<PrintedLine, void, void> {
  const unfinished = new Map<string, PrintedLine>();
  let line = 0;
  for (const text of source.lines) {
    line += 1;
    if (line === 1) refuseCompressed(source, text);
    const data = /^\s*\{/.test(text) ? parsed(text) : undefined;
    const piece = data === undefined ? criPiece(text) : dockerPiece(data);
    if (piece === undefined) {
      yield { line, text, stamp: '', data };
      continue;
    }
    const start = unfinished.get(piece.stream) ?? { line, text: '', stamp: `${piece.time} ` };
    const joined = { ...start, text: start.text + piece.text };
    if (piece.isLast) {
      unfinished.delete(piece.stream);
      for (const part of joined.text.split('\n')) yield { ...joined, text: part };
    } else unfinished.set(piece.stream, joined);
  }
  for (const rest of unfinished.values()) yield { ...rest, isPartial: true };
}

function criPiece(text: string): Piece | undefined {
  const [head, time = '', stream = '', tag] = CRI.exec(text) ?? [];
  return head === undefined
    ? undefined
    : { time, stream, text: text.slice(head.length), isLast: tag === 'F' };
}

/** The keys must be exactly Docker's, because a specification may have a variable named `log`. */
function dockerPiece(data: Fields): Piece | undefined {
  const { log, stream, time } = data;
  if (
    typeof log !== 'string' ||
    typeof time !== 'string' ||
    (stream !== 'stdout' && stream !== 'stderr')
  )
    return undefined;
  return Object.keys(data).every((key) => DOCKER_KEYS.has(key))
    ? { time, stream, text: log, isLast: log.endsWith('\n') }
    : undefined;
}
