import { read } from '../../../core/index.ts';
import type { Rank } from '../../../replica/contract/runnable.ts';
import { type Run, readRuns } from './history.ts';
import type { Standing } from './recovery.ts';

const VERDICTS = ['intact', 'old', 'recovering', 'diverged'] as const;

/**
 * The sender's judgement of one run of the receiver. `recovering`: the receiver has said itself that its folder is old. `diverged`: the receiver must
 * stop, because it has committed entries by itself on top of an old folder.
 */
export interface Verdict {
  readonly run: number;
  readonly is: (typeof VERDICTS)[number];
}

/** Two servers exchange greetings after either has started, and while either recovers. */
export interface Greeting {
  readonly runs: readonly Run[];
  readonly isOld: boolean;
  /** Orders the greetings of one run. */
  readonly serial: number;
  /** A new run is believed only if it repeats the receiver's `challenge` as its `echo`. A late greeting of an ended run cannot do that. */
  readonly challenge: string;
  readonly echo: string;
  readonly wantsAnswer: boolean;
  readonly verdict: Verdict | undefined;
  /** The sender's state in each group. It is empty unless the receiver is recovering. */
  readonly standings: readonly Standing[];
}

const { peek, index, flag, text, list } = read;

function readRank(x: unknown): Rank | undefined {
  const [major, minor] = list(index)(x) ?? [];
  return major === undefined || minor === undefined ? undefined : [major, minor];
}

function readStanding(x: unknown): Standing | undefined {
  const ranks = [readRank(peek(x, 'rank')), readRank(peek(x, 'firstRank'))] as const;
  const found = [flag(peek(x, 'isOld')), index(peek(x, 'term')), ...ranks, list(list(text))(peek(x, 'voters'))] as const;
  if (!read.all(found)) return undefined;
  const [isOld, term, rank, firstRank, voters] = found;
  const [last, electorates] = [index(peek(x, 'last')), list(list(text))(peek(x, 'electorates'))];
  return { isOld, term, rank, firstRank, voters, ...(last !== undefined && { last }), ...(electorates && { electorates }) };
}

function readVerdict(x: unknown): Verdict | undefined {
  const [run, is] = [index(peek(x, 'run')), VERDICTS.find((known) => known === peek(x, 'is'))];
  return run !== undefined && is !== undefined ? { run, is } : undefined;
}

/** Validates untrusted data as a greeting. Later releases may add fields. */
export function readGreeting(x: unknown): Greeting | undefined {
  const found = [
    readRuns(peek(x, 'runs')),
    flag(peek(x, 'isOld')),
    index(peek(x, 'serial')),
    text(peek(x, 'challenge')),
    text(peek(x, 'echo')),
    flag(peek(x, 'wantsAnswer')),
    list(readStanding)(peek(x, 'standings')),
  ] as const;
  if (!read.all(found)) return undefined;
  const [runs, isOld, serial, challenge, echo, wantsAnswer, standings] = found;
  return { runs, isOld, serial, challenge, echo, wantsAnswer, standings, verdict: readVerdict(peek(x, 'verdict')) };
}
