/** `lockstep node` runs one server of a cluster. */

import { once } from 'node:events';
import { resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { asRecord } from '../../../src/core/assert.ts';
import { OptionError } from '../../../src/node/server/contract/options.ts';
import { StoreError } from '../../../src/node/server/disk/identity.ts';
import {
  type NodeOptions,
  type RunningNode,
  startNode,
} from '../../../src/node/store/start-node.ts';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';
import { usageError } from '../../checker/index.ts';
import { messageOf } from '../../support/index.ts';
import {
  lockstepCommand,
  readData,
  readDataFile,
  readText,
  withAbortSignal,
} from '../../support/index-node.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { naturalNumber, positiveInteger } from '../shared/options.ts';
import { ServerFlags } from '../shared/server-flags.ts';

/**
 * The options that the command line names or gives differently. `users` is the name of a file
 * there.
 */
type Converted = 'self' | 'peers' | 'data' | 'isNew' | 'key' | 'password' | 'tls' | 'tuning';

interface Flags extends Omit<NodeOptions, Converted> {
  readonly name?: string;
  readonly peers?: Readonly<Record<string, string>>;
  readonly data?: string;
  readonly new?: boolean;
  readonly keyFile?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
  readonly tlsCa?: string;
  readonly passwordFile?: string;
  readonly heartbeat?: number;
  readonly election?: number;
  readonly config?: string;
}

/** The time that a stopping server gets to hand over leadership and finish its writes. */
const PATIENCE_MS = 15_000;

const EXAMPLE = `
Example with three servers on one machine, each in its own terminal:
  P=n1=127.0.0.1:7001,n2=127.0.0.1:7002,n3=127.0.0.1:7003
  ${lockstepCommand()} node --name n1 --peers $P --data n1 --resp-port 6379 --bootstrap
  ${lockstepCommand()} node --name n2 --peers $P --data n2 --resp-port 6380 --bootstrap
  ${lockstepCommand()} node --name n3 --peers $P --data n3 --resp-port 6381 --bootstrap
  redis-cli -p 6380 set greeting hello

Leave out --bootstrap at later starts, so that a wrong or lost directory cannot start a second cluster.
On its first start, a server waits until all other servers confirm that they have never seen it. A server that has lost its data directory
must not rejoin under its old name, because it has forgotten its votes and its log.

Options marked "stored" are set on the first start and saved in the data directory.

Exit codes: 0 after a requested stop; 1 if the server could not start; 70 after a fatal error, such as a full or broken disk.`;

/** Parses `n1=host:port,n2=...`. */
function peerList(text: string): Readonly<Record<string, string>> {
  const pairs = text.split(',').map((pair) => /^([\w.-]+)=(.+:\d+)$/.exec(pair.trim()));
  if (!pairs.every((pair) => pair !== null))
    throw usageError(`--peers needs NAME=HOST:PORT,..., not ${JSON.stringify(text)}`);
  return Object.fromEntries(pairs.map(([, name = '', address = '']) => [name, address]));
}

const list = (text: string): readonly string[] => text.split(',');

export function registerNode(program: Command, host: Host): void {
  const command = program.command('node');
  command
    .description('Runs one server of a key-value cluster until it receives SIGTERM or Ctrl-C.')
    .option('--name <name>', 'the name of this server, as listed in --peers')
    .option(
      '--peers <list>',
      'all servers, with the addresses at which they reach each other: NAME=HOST:PORT,...',
      peerList,
    )
    .option('--data <folder>', 'the folder in which the server stores its data')
    .option(
      '--resp-port <port>',
      'port for Redis clients; 0 picks a free port',
      naturalNumber('--resp-port'),
      0,
    )
    .option(
      '--http-port <port>',
      'HTTP port for status, metrics and administration; 0 picks a free port',
      naturalNumber('--http-port'),
      0,
    )
    .option('--host <address>', 'address to serve clients on (default: 127.0.0.1)')
    .option(
      '--listen <host:port>',
      "address to listen on for the other servers (default: this server's address in --peers)",
    )
    .option('--cluster <name>', 'the name of the cluster (default: lockstep; stored)')
    .addOption(
      new Option('--protocol <name>', 'the consensus protocol (default: raft; stored)').choices(
        PROTOCOLS,
      ),
    )
    .option(
      '--members <names>',
      'the initial members of the cluster (default: all peers; stored)',
      list,
    )
    .option(
      '--groups <number>',
      'number of consensus groups that the keys are divided among (default: 1; stored)',
      positiveInteger('--groups'),
    )
    .addOption(
      new Option(
        '--boundaries <keys>',
        'instead of --groups: the keys at which the second and later groups begin (stored)',
      )
        .argParser(list)
        .conflicts('groups'),
    )
    .option(
      '--accept-quorum <number>',
      'MultiPaxos only: number of members that must accept a command (default: a majority; stored)',
      positiveInteger('--accept-quorum'),
    )
    .option(
      '--new',
      'declare that this server has never been in the cluster, so that it starts without waiting for all other servers',
    )
    .option(
      '--bootstrap',
      'start a new cluster: give it to each initial member, for its first start only',
    )
    .option('--no-bootstrap', 'an initial member refuses an empty data directory (the default)')
    .option(
      '--recover-without <names>',
      'servers that are gone for ever: if the data directory is an old copy, recover without them, and lose the writes that only they had',
      list,
    )
    .option(
      '--sync-from <names>',
      'for pull-raft: the servers to pull entries from instead of the leader, best first',
      list,
    )
    .option(
      '--key-file <file>',
      'a file with a shared secret of at least 16 characters, which the servers use to authenticate each other',
    )
    .option(
      '--tls-cert <file>',
      "this server's certificate; with --tls-key and --tls-ca, the servers connect to each other with mutual TLS",
    )
    .option('--tls-key <file>', 'the private key for --tls-cert')
    .option(
      '--tls-ca <file>',
      "the certificate of the CA that signs the servers' certificates; this CA must sign no other certificates",
    )
    .option('--users <file>', 'a file of users and their permissions, in Redis ACL format')
    .option('--password-file <file>', 'a file with a password that gives a client full access')
    .option('--insecure', 'allow a non-loopback --host, although client traffic is not encrypted')
    .option(
      '--insecure-peers',
      'let servers connect on a non-loopback address without a key or TLS; a new server then needs --cluster',
    )
    .option(
      '--heartbeat <ms>',
      "interval between the leader's heartbeats (default: 100)",
      positiveInteger('--heartbeat'),
    )
    .option(
      '--election <ms>',
      'minimum election timeout (default: 1000)',
      positiveInteger('--election'),
    )
    .option(
      '--lease-reads',
      'Raft only: let the leader serve reads under a lease, without contacting a quorum for each read; safe only if clocks stay within --clock-drift',
    )
    .option(
      '--clock-drift <percent>',
      'with --lease-reads: the most that a clock may run fast or slow (default: 20)',
      positiveInteger('--clock-drift'),
    )
    .option('--trace <file>', 'write a trace log to this file, for lockstep validate')
    .option(
      '--config <file>',
      'read options from this JSON file, such as {"resp-port": 6379}; the command line takes precedence',
    )
    .addHelpText('after', EXAMPLE)
    .action(async (flags: Flags) => {
      if (flags.config !== undefined) applyConfigFile(command, resolve(host.io.cwd, flags.config));
      host.exit(await serve(host, command.opts<Flags>()));
    });
}

function optionsOf({ io }: Host, flags: Flags, signal: AbortSignal): NodeOptions {
  const {
    name,
    peers,
    data,
    trace,
    keyFile,
    users,
    passwordFile,
    tlsCert,
    tlsKey,
    tlsCa,
    ...more
  } = flags;
  const { new: isNew, heartbeat, election, config: _, ...rest } = more;
  if (name === undefined || peers === undefined || data === undefined)
    throw usageError('--name, --peers and --data are required');
  const contents = (file: string): string => readText(io.cwd, file, 'The file');
  const files = [tlsCert, tlsKey, tlsCa].filter((file) => file !== undefined).map(contents);
  const [cert, key, ca] = files;
  if (files.length > 0 && (cert === undefined || key === undefined || ca === undefined))
    throw usageError('--tls-cert, --tls-key and --tls-ca must be used together');
  return {
    ...rest,
    self: name,
    peers,
    data: resolve(io.cwd, data),
    ...(cert === undefined || key === undefined || ca === undefined
      ? {}
      : { tls: { cert, key, ca } }),
    ...(keyFile === undefined ? {} : { key: readData(io.cwd, keyFile, 'The key file').trim() }),
    ...(users === undefined ? {} : { users: readData(io.cwd, users, 'The users file', /^\s*#/) }),
    ...(passwordFile === undefined
      ? {}
      : { password: readData(io.cwd, passwordFile, 'The password file').replace(/\r?\n$/, '') }),
    ...(trace === undefined ? {} : { trace: resolve(io.cwd, trace) }),
    ...(isNew === undefined ? {} : { isNew }),
    tuning: {
      ...(heartbeat === undefined ? {} : { heartbeat }),
      ...(election === undefined ? {} : { election }),
    },
    log: (line) => io.err(`${line}\n`),
    signal,
  };
}

async function serve(host: Host, flags: Flags): Promise<number> {
  const { io } = host;
  io.setOutputOnAbort({
    stdout: '',
    stderr: 'the server did not stop in time\n',
    exitCode: EXIT.internal,
    patience: PATIENCE_MS,
  });
  const v8 = new ServerFlags();
  try {
    return await withAbortSignal(io.interrupted, (signal) =>
      run(host, optionsOf(host, flags, signal), signal, v8),
    );
  } finally {
    v8.close();
  }
}

async function run(
  { io }: Host,
  options: NodeOptions,
  signal: AbortSignal,
  v8: ServerFlags,
): Promise<number> {
  const { self } = options;
  const log = (message: string): void =>
    io.err(`${new Date().toISOString()} ${self}: ${message}\n`);
  let node: RunningNode;
  try {
    node = await startNode(options);
  } catch (error) {
    if (signal.aborted) return EXIT.ok;
    if (error instanceof OptionError || error instanceof StoreError)
      throw usageError(error.message);
    if (error instanceof Error && 'code' in error)
      throw usageError(`${self} does not start: ${error.message}`);
    throw error;
  }
  v8.loaded();
  log(`serving clients on ports ${node.respPort} (RESP) and ${node.httpPort} (HTTP)`);
  const failure = await Promise.race([
    node.failed,
    signal.aborted ? undefined : once(signal, 'abort').then(() => undefined),
  ]);
  if (failure !== undefined) {
    io.err(`${self} cannot go on: ${failure.message}\n`);
    return EXIT.internal;
  }
  await node.stop();
  log('stopped');
  return EXIT.ok;
}

/**
 * Converts a JSON value to the syntax of the command line. Lists and objects of strings are joined
 * with commas.
 */
function argumentText(value: unknown): string | undefined {
  if (typeof value === 'string' || typeof value === 'number') return String(value);
  if (Array.isArray(value))
    return value.every((x) => typeof x === 'string') ? value.join(',') : undefined;
  if (typeof value !== 'object' || value === null) return undefined;
  const entries = Object.entries(value);
  return entries.every(([, x]) => typeof x === 'string')
    ? entries.map(([name, x]) => `${name}=${x}`).join(',')
    : undefined;
}

function parsedOption(option: Option, name: string, value: unknown): unknown {
  if (option.isBoolean() || option.negate) {
    if (typeof value === 'boolean') return option.negate ? !value : value;
    throw usageError(`${name} is true or false, not ${JSON.stringify(value)}`);
  }
  const text = argumentText(value);
  if (text === undefined) throw usageError(`${name} cannot be ${JSON.stringify(value)}`);
  if (option.argChoices !== undefined && !option.argChoices.includes(text))
    throw usageError(
      `${name} is one of ${option.argChoices.join(', ')}, not ${JSON.stringify(value)}`,
    );
  return option.parseArg === undefined || option.argChoices !== undefined
    ? text
    : option.parseArg(text, undefined);
}

/**
 * Sets the options from a JSON file, except those that the command line gives.
 * @param path a file with an object whose keys are the long names of options
 * @throws TlaError `usage` if the file is missing or invalid
 */
function applyConfigFile(command: Command, path: string): void {
  let said: unknown;
  try {
    said = JSON.parse(readDataFile(path));
  } catch (error) {
    throw usageError(`${path}: ${messageOf(error)}`);
  }
  if (typeof said !== 'object' || said === null || Array.isArray(said))
    throw usageError(`${path} has no object of options`);
  for (const [name, value] of Object.entries(asRecord(said))) {
    const option = command.options.find(({ long }) => long === `--${name}`);
    if (option === undefined || name === 'config')
      throw usageError(`${path}: there is no option ${name}`);
    const attribute = option.attributeName();
    if (command.getOptionValueSource(attribute) === 'cli') continue;
    command.setOptionValueWithSource(
      attribute,
      parsedOption(option, `${path}: ${name}`, value),
      'config',
    );
  }
}
