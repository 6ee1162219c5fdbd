import { integerOf, NO_INTEGER } from '../parsing/numbers.ts';
import {
  type Client,
  type Host,
  type Plan,
  parted,
  type Run,
  refuse,
  type Script,
  type ServerCommand,
  say,
} from './plan.ts';
import * as reply from './replies.ts';
import { atomicPlan } from './transaction.ts';

/** The Redis commands that run and cache scripts. */

/** The flags that Redis accepts in a script's shebang line. */
const FLAGS: readonly string[] = [
  'no-writes',
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
];

/**
 * Parses the flags of a script's shebang line, if it has one. Returns a message if the line is
 * invalid.
 */
function flagsOf(script: string): readonly string[] | undefined | string {
  if (!script.startsWith('#!')) return undefined;
  const end = script.indexOf('\n');
  if (end < 0) return 'Invalid script shebang';
  const [engine, ...options] = script.slice(0, end).trim().split(/\s+/);
  if (engine !== '#!lua') return `Unexpected engine in script shebang: ${engine}`;
  const unknown = options.find((option) => !option.startsWith('flags='));
  if (unknown !== undefined) return `Unknown lua shebang option: ${unknown}`;
  const flags = options.flatMap((option) => option.slice('flags='.length).split(','));
  const strange = flags.find((flag) => !FLAGS.includes(flag));
  return strange === undefined ? flags : `Unexpected flag in script shebang: ${strange}`;
}

/** Removes the shebang line, but keeps its line feed so that errors have the right line numbers. */
const bodyOf = (script: string): string =>
  script.startsWith('#!') ? script.slice(script.indexOf('\n')) : script;

/** The start of the reply to a script that does not compile. */
const UNREADABLE = '-ERR Error compiling script';

const NO_SCRIPT = 'No matching script. Please use EVAL.';

function evaluate(isByHash: boolean, mustRead: boolean): Run {
  return ([said = '', count = '', ...words], client, host) => {
    if (isByHash && said.length !== 40) return refuse(NO_SCRIPT, 'NOSCRIPT');
    const keys = integerOf(count);
    if (keys === undefined) return refuse(NO_INTEGER);
    if (keys > words.length) return refuse("Number of keys can't be greater than number of args");
    if (keys < 0) return refuse("Number of keys can't be negative");
    const hash = isByHash ? said.toLowerCase() : host.scripts.cache.keep(said);
    const text = host.scripts.cache.find(hash);
    if (text === undefined) return refuse(NO_SCRIPT, 'NOSCRIPT');
    const flags = flagsOf(text);
    if (typeof flags === 'string') return refuse(flags);
    const isReader = flags?.includes('no-writes') === true;
    if (mustRead && flags !== undefined && !isReader)
      return refuse('Can not execute a script with write flag using *_ro command.');
    const isReadOnly = mustRead || isReader;
    const step = {
      words: [bodyOf(text), hash, String(client.version), count, ...words],
      isReadOnly,
    };
    return scriptOf({ step, keys: words.slice(0, keys), read: (said) => said }, hash, client, host);
  };
}

function scriptOf({ step, keys, read }: Script, hash: string, client: Client, host: Host): Plan {
  const judge = (said: string): string => {
    if (said.startsWith(UNREADABLE)) host.scripts.cache.forget(hash);
    return read(said);
  };
  const alone = { ops: [], script: { step, keys, read: judge }, answer: () => '' };
  return { ...alone, ...atomicPlan([alone], client, host, ([answer = '']) => answer) };
}

/** Caches a script if it compiles. */
const load: Run = ([text = ''], client, host) => {
  const flags = flagsOf(text);
  if (typeof flags === 'string') return refuse(flags);
  const hash = host.scripts.cache.keep(text);
  const step = { words: [bodyOf(text)], isReadOnly: true };
  return scriptOf(
    { step, keys: [], read: (said) => (said === '' ? reply.bulk(hash) : said) },
    hash,
    client,
    host,
  );
};

const exists: Run = (hashes, _, { scripts }) =>
  say(
    reply.array(
      hashes.map((hash) =>
        reply.integer(scripts.cache.find(hash.toLowerCase()) === undefined ? 0 : 1),
      ),
    ),
  );

const flush: Run = ([how = 'SYNC', ...more], _, { scripts }) => {
  if (more.length > 0 || !/^a?sync$/i.test(how))
    return refuse('SCRIPT FLUSH only support SYNC|ASYNC option');
  scripts.cache.forgetAll();
  return say(reply.OK);
};

const script = parted('script', [
  ['load', [1, 1, load]],
  ['exists', [1, Number.POSITIVE_INFINITY, exists]],
  ['flush', [0, Number.POSITIVE_INFINITY, flush]],
  [
    'kill',
    [
      0,
      0,
      (_, __, { scripts }) =>
        scripts.kill() ? say(reply.OK) : refuse('No scripts in execution right now.', 'NOTBUSY'),
    ],
  ],
]);

export const scriptCommands: readonly (readonly [name: string, command: ServerCommand])[] = [
  ['eval', [2, Number.POSITIVE_INFINITY, evaluate(false, false)]],
  ['evalsha', [2, Number.POSITIVE_INFINITY, evaluate(true, false)]],
  ['eval_ro', [2, Number.POSITIVE_INFINITY, evaluate(false, true)]],
  ['evalsha_ro', [2, Number.POSITIVE_INFINITY, evaluate(true, true)]],
  ['script', script],
];
