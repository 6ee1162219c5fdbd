/**
 * Helps users who pass TLC's options to `lockstep check`. The error message gives the equivalent of
 * each option, and the corrected command.
 */

import { dirname, join } from 'node:path';
import type { Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import { isFile, lockstepCommand, shellLine } from '../../support/index-node.ts';
import type { Host } from '../shared/host.ts';

/** The translation of one option. */
interface Answer {
  /** The equivalent arguments. The list is empty if there is no equivalent or none is needed. */
  readonly words: readonly string[];
  /** An explanation for the user. */
  readonly why?: string;
}

interface TlcOption {
  /** The number of arguments that the option takes, which may depend on the next one. */
  readonly takes?: number | ((next: string) => number);
  answer(values: readonly string[], around: Around): Answer;
}

/** The parts of the command line that change the meaning of an option. */
interface Around {
  readonly cwd: string;
  readonly simulates: boolean;
  /** The specification, if one is named. */
  readonly spec: string | undefined;
}

/** The number of behaviours to suggest for `-simulate`, which has no limit in TLC. */
const RUNS = '1000';

const renamed = (word: string, takes: number = 0): TlcOption => ({
  takes,
  answer: (values) => ({ words: [word, ...values] }),
});
const nothing = (why: string, takes: TlcOption['takes'] = 0): TlcOption => ({
  takes,
  answer: () => ({ words: [], why }),
});
/** For an option whose value may be left out. */
const optional = (pattern: RegExp) => (next: string) => (pattern.test(next) ? 1 : 0);

const FINGERPRINTS = 'the table of states takes what it needs; --memory 4GB bounds it';
const TRACE_SPEC =
  'no specification is written of a trace; --trace-out trace.itf.json writes the trace itself';
const MESSAGES = 'messages have no numbers here';
const WARNINGS = 'warnings are few, and on stderr: 2>/dev/null';

/** The keys are in lower case, because TLC ignores case. */
const OPTIONS: ReadonlyMap<string, TlcOption> = new Map<string, TlcOption>([
  ['-aril', nothing('--seed alone decides what is chosen', 1)],
  [
    '-checkpoint',
    nothing('--checkpoint DIR saves the search every minute; without it nothing is saved', 1),
  ],
  ['-cleanup', nothing('no folder of states is left behind')],
  [
    '-config',
    {
      takes: 1,
      answer: ([file = ''], around) => ({ words: ['--config', configFrom(file, around)] }),
    },
  ],
  ['-continue', nothing('the search ends at the first violation')],
  [
    '-coverage',
    { takes: 1, answer: () => ({ words: ['--coverage'], why: 'counted once, at the end' }) },
  ],
  [
    '-deadlock',
    {
      answer: () => ({
        words: ['--no-deadlock'],
        why: 'in TLC, too, it turns off the check for deadlocks',
      }),
    },
  ],
  ['-debug', nothing('it has no counterpart')],
  [
    '-debugger',
    nothing(
      `${lockstepCommand()} explore steps through a specification, in the browser`,
      optional(/^(nosuspend|nohalt|port=)/),
    ),
  ],
  [
    '-depth',
    {
      takes: 1,
      answer: ([depth = ''], { simulates }) =>
        simulates
          ? { words: ['--depth', depth] }
          : { words: [], why: 'it is for -simulate; use --max-depth to bound a search' },
    },
  ],
  [
    '-dfid',
    nothing('the search is breadth-first, so that traces are shortest; --max-depth bounds it', 1),
  ],
  ['-difftrace', nothing('a trace shows what each step changed, in any case')],
  [
    '-dump',
    nothing(
      `states are not written to a file; ${lockstepCommand()} explore shows them in the browser`,
      dumpWords,
    ),
  ],
  [
    '-dumptrace',
    {
      takes: 2,
      answer: ([, file = '']) => ({
        words: ['--trace-out', file],
        why: 'in the Informal Trace Format',
      }),
    },
  ],
  ['-fp', nothing('states have fingerprints of 64 bits, of one kind', 1)],
  ['-fpbits', nothing(FINGERPRINTS, 1)],
  ['-fpmem', nothing(FINGERPRINTS, 1)],
  ['-generatespecte', nothing(TRACE_SPEC, optional(/^nomonolith$/))],
  ['-gzip', nothing('nothing has to be compressed')],
  ['-help', renamed('--help')],
  [
    '-inv',
    {
      takes: 1,
      answer: ([value = '']) =>
        /^\w+$/.test(value)
          ? { words: ['--invariant', value] }
          : { words: [], why: 'an expression needs a name: define it in the module' },
    },
  ],
  [
    '-invlevel',
    nothing(
      '--max-depth bounds a search; TLCGet("level") < N can be an invariant of the module',
      1,
    ),
  ],
  ['-lncheck', nothing('temporal properties are checked at the end, and now and then before', 1)],
  ['-loadtrace', nothing(`traces are replayed by ${lockstepCommand()} conform --mode replay`, 2)],
  ['-maxsetsize', nothing('the limit of sets is fixed', 1)],
  ['-messagesaserrors', nothing(MESSAGES, 1)],
  ['-metadir', nothing('there is no folder of states; --checkpoint DIR saves the search', 1)],
  ['-modelcheck', nothing('it is what check does')],
  ['-nogeneratespecte', nothing(TRACE_SPEC)],
  ['-nowarning', nothing(WARNINGS)],
  ['-postcondition', nothing('the configuration names it: POSTCONDITION Name', 1)],
  [
    '-recover',
    nothing(
      "TLC's checkpoints cannot be read; --checkpoint DIR --resume goes on with a search that lockstep saved",
      1,
    ),
  ],
  ['-seed', renamed('--seed', 1)],
  ['-simulate', { takes: optional(/(num|file)=/), answer: ([how = '']) => simulation(how) }],
  ['-suppressmessages', nothing(MESSAGES, 1)],
  ['-terse', nothing('Print writes values in full')],
  ['-tespecoutdir', nothing(TRACE_SPEC, 1)],
  [
    '-tool',
    { answer: () => ({ words: ['--json'], why: 'one document instead of numbered messages' }) },
  ],
  ['-userfile', nothing('Print writes to stdout', 1)],
  ['-view', nothing('states are shown in full')],
  ['-workers', renamed('--workers', 1)],
]);

/** `-dump` takes an optional format before its file name. */
function dumpWords(first: string): number {
  return first.startsWith('dot') ? 2 : 1;
}

/**
 * Translates `num=X,file=Y`, which gives the number of behaviours and the prefix of their files.
 */
function simulation(how: string): Answer {
  const runs = /num=(\d+)/.exec(how)?.[1];
  const file = /file=([^,]+)/.exec(how)?.[1];
  return {
    words: ['--runs', runs ?? RUNS, ...(file === undefined ? [] : ['--trace-out', file])],
    ...(runs === undefined ? { why: 'it takes the number of behaviours' } : {}),
  };
}

/** TLC looks for the configuration beside the specification. */
function configFrom(file: string, { cwd, spec }: Around): string {
  const beside = spec === undefined ? file : join(dirname(spec), file);
  const isThere = (path: string): boolean => isFile(cwd, path) || isFile(cwd, `${path}.cfg`);
  return !isThere(file) && isThere(beside) ? beside : file;
}

/** Rejects options with one dash, and suggests the corrected command. @throws TlaError `usage` */
export function refuseTlcOptions({ argv, io: { cwd } }: Host, own: readonly Option[]): void {
  const spec = argv
    .slice(1)
    .find((word) => !word.startsWith('-') && (word.endsWith('.tla') || isFile(cwd, `${word}.tla`)));
  const around: Around = {
    cwd,
    spec,
    simulates: argv.some((word) => word.toLowerCase() === '-simulate'),
  };
  const found: { typed: string; answer: Answer }[] = [];
  const command: string[] = [];
  for (let i = 0; i < argv.length; i++) {
    const word = argv[i] ?? '';
    const option = OPTIONS.get(word.toLowerCase()) ?? withOneDash(word, own);
    if (option === undefined) {
      command.push(word);
      continue;
    }
    const next = argv.slice(i + 1);
    const { takes = 0 } = option;
    // If the user forgot a value, the specification must not be taken for it.
    const values = next
      .slice(0, typeof takes === 'number' ? takes : takes(next[0] ?? ''))
      .filter((value) => value !== spec);
    const answer = option.answer(values, around);
    found.push({ typed: [word, ...values].join(' '), answer });
    command.push(...answer.words.filter((w) => w !== ''));
    i += values.length;
  }
  if (found.length === 0) return;
  const widest = Math.max(...found.map(({ typed }) => typed.length));
  const lines = found.map(({ typed, answer: { words, why } }) => {
    const here =
      words.length === 0
        ? `is left out: ${why}`
        : `is ${words.join(' ')}${why === undefined ? '' : `: ${why}`}`;
    return `  ${typed.padEnd(widest)}  ${here}`;
  });
  const head = 'Options have two dashes here, and some have other names than in TLC:';
  throw usageError([head, ...lines, 'The full command:', `  ${shellLine(command)}`].join('\n'));
}

/** Recognises one of Lockstep's own options that was typed with a single dash. */
function withOneDash(word: string, own: readonly Option[]): TlcOption | undefined {
  const option = own.find(({ long }) => long === `-${word}`);
  return option === undefined ? undefined : renamed(`-${word}`, option.required ? 1 : 0);
}
