import { NO_INTEGER } from '../parsing/numbers.ts';
import { auth, enter } from './access.ts';
import { description, type Shape, shapeOf } from './command-info.ts';
import { keyCommands, scanCommands } from './key-commands.ts';
import {
  type Client,
  fits,
  type Host,
  isInteger,
  misread,
  one,
  type Plan,
  parted,
  plain,
  type Run,
  refuse,
  type ServerCommand,
  say,
} from './plan.ts';
import * as reply from './replies.ts';
import { scriptCommands } from './script-commands.ts';
import { BRACKETS } from './transaction.ts';

/** The Redis commands about the connection or the server. */

const SERVER = 'lockstep';
/**
 * The Redis version that a server reports. Clients use it to decide which commands they may send.
 */
export const REDIS_VERSION = '7.0.0';

const hello: Run = (args, client, { access }) => {
  const [version, ...options] = args;
  if (version !== undefined && !/^\d+$/.test(version))
    return refuse('Protocol version is not an integer or out of range');
  if (version !== undefined && version !== '2' && version !== '3')
    return refuse('unsupported protocol version', 'NOPROTO');
  let name: string | undefined;
  let credentials: readonly string[] | undefined;
  for (let n = 0; n < options.length; ) {
    const option = options[n]?.toUpperCase();
    if (option === 'AUTH' && options.length >= n + 3) {
      credentials = options.slice(n + 1, n + 3);
      n += 3;
    } else if (option === 'SETNAME' && options.length >= n + 2) {
      name = options[n + 1];
      n += 2;
    } else return refuse(`Syntax error in HELLO option '${options[n]}'`);
  }
  const refusal = credentials === undefined ? undefined : enter(credentials, client, access);
  if (refusal !== undefined) return refusal;
  if (access !== undefined && client.user === undefined) return refuse(WHO, 'NOAUTH');
  if (name !== undefined) {
    const named = rename(name, client);
    if (named.refusal !== undefined) return named;
  }
  if (version !== undefined) client.version = version === '3' ? 3 : 2;
  const fields = {
    server: SERVER,
    version: REDIS_VERSION,
    proto: client.version,
    id: client.id,
    mode: 'standalone',
    role: 'master',
    modules: [],
  };
  return say(reply.said({ map: Object.entries(fields).flat() }, client.version));
};

const WHO =
  'HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time';

function rename(name: string, client: Client): Plan {
  if (!/^[!-~]*$/.test(name))
    return refuse('Client names cannot contain spaces, newlines or special characters.');
  client.name = name;
  return say(reply.OK);
}

/** A client's line in `CLIENT LIST`. */
const lineOf = ({ id, address, name, version }: Client): string =>
  `id=${id} addr=${address} name=${name} resp=${version}\n`;

const about = parted('client', [
  ['id', [0, 0, (_, client) => say(reply.integer(client.id))]],
  [
    'getname',
    [
      0,
      0,
      (_, client) =>
        say(client.name === '' ? reply.nothing(client.version) : reply.bulk(client.name)),
    ],
  ],
  ['setname', [1, 1, ([name = ''], client) => rename(name, client)]],
  // The name and version of the client's library are accepted but not stored.
  ['setinfo', [2, 2, () => say(reply.OK)]],
  ['info', [0, 0, (_, client) => say(reply.text(lineOf(client), client.version))]],
  [
    'list',
    [
      0,
      0,
      (_, { version }, { clients }) => say(reply.text([...clients].map(lineOf).join(''), version)),
    ],
  ],
]);

/** All commands of a server, by name. */
const allCommands = (): ReadonlyMap<string, Shape> =>
  new Map<string, Shape>([
    ...keyCommands,
    ...[...clientCommands].map(([name, one]) => [name, shapeOf(one)] as const),
    ...BRACKETS.map((name) => [name, { arity: name === 'watch' ? -2 : 1 }] as const),
  ]);

/** `COMMAND INFO`. Without names it describes all commands. */
const describeSome: Run = (names, { version }) => {
  const all = allCommands();
  const wanted = names.length === 0 ? [...all.keys()] : names.map((name) => name.toLowerCase());
  const descriptions = wanted.map((name) => description(name, all));
  return say(reply.said(descriptions, version));
};

const [, , command, commandParts] = parted('command', [
  ['count', [0, 0, () => say(reply.integer(allCommands().size))]],
  // redis-cli uses its built-in descriptions if this reply is empty.
  [
    'docs',
    [0, Number.POSITIVE_INFINITY, (_, client) => say(reply.said({ map: [] }, client.version))],
  ],
  ['info', [0, Number.POSITIVE_INFINITY, describeSome]],
]);

/** Returns the few settings that programs such as redis-benchmark ask for at startup. */
const getConfig: Run = (names, client, host) => {
  const known = {
    save: '',
    appendonly: 'yes',
    maxclients: String(host.maxClients),
    databases: '1',
  };
  const wanted = names.map((name) => name.toLowerCase());
  const found = Object.entries(known).filter(
    ([name]) => wanted.includes(name) || wanted.includes('*'),
  );
  return say(reply.said({ map: found.flat() }, client.version));
};

const config = parted('config', [
  ['get', [1, Number.POSITIVE_INFINITY, getConfig]],
  [
    'set',
    [
      2,
      Number.POSITIVE_INFINITY,
      () => refuse('only CONFIG GET is there: a server is configured where it is started'),
    ],
  ],
]);

function ping([text, ...more]: readonly string[]): Plan {
  // In a transaction, Redis reports this error only at execution.
  if (more.length > 0) return refuse("wrong number of arguments for 'ping' command");
  return say(text === undefined ? reply.simple('PONG') : reply.bulk(text));
}

/** There is only one database, as in Redis Cluster. */
function select([index = '']: readonly string[]): Plan {
  if (index === '0') return say(reply.OK);
  if (!isInteger(index)) return refuse(NO_INTEGER);
  const isSmall = Math.abs(Number(index) + 0.5) < 2 ** 31;
  return refuse(
    isSmall
      ? 'DB index is out of range'
      : 'value is out of range, value must between -2147483648 and 2147483647',
  );
}

/** Returns seconds and microseconds of the clock that decides expiry. */
const time = (): Plan =>
  one({ type: 'time', key: '' }, (response, version) => {
    if (response.type !== 'integer') return plain(response, version);
    const { value } = response;
    return reply.array(
      [Math.floor(value / 1000), (value % 1000) * 1000].map((n) => reply.bulk(String(n))),
    );
  });

/** The commands that need neither the connection nor the server, so scripts can use them too. */
export const plainCommands: ReadonlyMap<
  string,
  readonly [least: number, most: number, run: (args: readonly string[]) => Plan]
> = new Map([
  ['ping', [0, Number.POSITIVE_INFINITY, ping]],
  ['echo', [1, 1, ([text = '']) => say(reply.bulk(text))]],
  ['select', [1, 1, select]],
  ['time', [0, 0, time]],
]);

const describe: Run = (args, client, host) =>
  (args.length === 0 ? describeSome : command)(args, client, host);

const info: Run = (sections, client, host) =>
  say(reply.text(host.info(sections.map((s) => s.toLowerCase())), client.version));

const quit: Run = (_, client) => {
  client.isLeaving = true;
  return say(reply.OK);
};

export const clientCommands: ReadonlyMap<string, ServerCommand> = new Map([
  ...scanCommands,
  ...scriptCommands,
  ...plainCommands,
  ['hello', [0, Number.POSITIVE_INFINITY, hello]],
  [
    'auth',
    [1, Number.POSITIVE_INFINITY, (words, client, { access }) => auth(words, client, access)],
  ],
  [
    'acl',
    parted('acl', [
      ['whoami', [0, 0, (_, client) => say(reply.bulk(client.user?.name ?? 'default'))]],
    ]),
  ],
  ['client', about],
  ['command', [0, Number.POSITIVE_INFINITY, describe, commandParts]],
  ['config', config],
  ['info', [0, Number.POSITIVE_INFINITY, info]],
  ['quit', [0, Number.POSITIVE_INFINITY, quit]],
] satisfies readonly (readonly [string, ServerCommand])[]);

/** Builds the plan for a request. */
export function planOf([word = '', ...args]: readonly string[], client: Client, host: Host): Plan {
  const name = word.toLowerCase();
  const wrong = (): Plan => misread(`wrong number of arguments for '${name}' command`);
  const found = keyCommands.get(name);
  if (found !== undefined) return fits(found, args) ? found.plan(args) : wrong();
  const known = clientCommands.get(name);
  if (known === undefined) {
    const begin = args.slice(0, 3).map((arg) => `'${arg.slice(0, 32)}' `);
    return misread(
      `unknown command '${word.slice(0, 128)}', with args beginning with: ${begin.join('')}`,
    );
  }
  const [least, most, run] = known;
  return args.length < least || args.length > most ? wrong() : run(args, client, host);
}
