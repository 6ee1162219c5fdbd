/**
 * Clients that run every Redis command on named keys, clients that count, and a reference server
 * that gets the commands that were acknowledged.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Redis, ReplyError } from 'ioredis';
import { type Contents, contentsOf } from '../../test/compat/stored/contents.ts';
import { COMMANDS } from '../../test/src/node/store/sample-commands.ts';

type Command = readonly string[];

/** A transaction comes last. It has the same effect as INCR. */
const TRANSACTION: readonly string[] = ['WATCH @s', 'MULTI', 'INCRBY @s 1', 'EXEC'];
const ALL: readonly string[] = [...COMMANDS.map(([command]) => command), ...TRANSACTION];

/** One pass through all commands, on keys of its own and through one connection. */
interface Pass {
  readonly prefix: string;
  readonly acknowledged: Command[];
  /** The command that was sent last, if nobody can say whether it ran. */
  unknown?: Command | undefined;
}

/**
 * A client that never sends a command again, because the second one could hide the loss of the
 * first.
 */
export async function connect(port: number): Promise<Redis> {
  const once = {
    retryStrategy: () => null,
    maxRetriesPerRequest: 0,
    enableReadyCheck: false,
    disableClientInfo: true,
  };
  const redis = new Redis({ host: '127.0.0.1', port, protocol: 2, lazyConnect: true, ...once });
  redis.on('error', () => {});
  await redis.connect();
  return redis;
}

const call = (redis: Redis, [name = '', ...args]: Command): Promise<unknown> =>
  redis.call(name, ...args);

export class Load {
  readonly passes: Pass[] = [];
  /** How many passes had every command acknowledged. */
  whole = 0;
  /**
   * How many increments of counters were acknowledged, and how many of them a later reply lacked.
   */
  increments = 0;
  lost = 0;
  private readonly counters: Map<string, number> = new Map();
  private isOver = false;
  private readonly clients: readonly Promise<void>[];

  /** Starts two clients of each kind for each port. */
  constructor(ports: readonly number[]) {
    this.clients = [...ports, ...ports].flatMap((port, n) => [
      this.repeat(port, (redis) => this.pass(redis)),
      this.repeat(port, (redis) => this.count(redis, `counter${n}`).catch(() => {})),
    ]);
  }

  async stop(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.clients);
  }

  private async repeat(port: number, use: (redis: Redis) => Promise<void>): Promise<void> {
    while (!this.isOver) {
      const redis = await connect(port).catch(() => sleep(50));
      if (redis) await use(redis).finally(() => redis.disconnect());
    }
  }

  /** Sees a loss at once, even if the data at the end no longer shows it. */
  private async count(redis: Redis, key: string): Promise<void> {
    while (!this.isOver) {
      const value = await redis.incr(key);
      this.lost += Math.max(0, (this.counters.get(key) ?? 0) + 1 - value);
      this.increments += 1;
      this.counters.set(key, value);
    }
  }

  private async pass(redis: Redis): Promise<void> {
    const pass: Pass = { prefix: `${this.passes.length}:`, acknowledged: [] };
    this.passes.push(pass);
    let answered = 0;
    for (const line of ALL) {
      if (this.isOver) return;
      const words = line.replaceAll('@', pass.prefix).split(' ');
      const effect =
        line === 'EXEC'
          ? ['INCR', `${pass.prefix}s`]
          : TRANSACTION.includes(line)
            ? undefined
            : words;
      try {
        await call(redis, words);
        answered += 1;
        if (effect !== undefined) pass.acknowledged.push(effect);
      } catch (error) {
        const { message } = error instanceof Error ? error : new Error(String(error));
        if (!(error instanceof ReplyError) || message.startsWith('UNKNOWN'))
          return void Object.assign(pass, { unknown: effect });
        // Later commands would meet other data than in the recorded order, and some of them would
        // then choose at random.
        if (message.startsWith('CLUSTERDOWN')) return;
      }
    }
    if (answered === ALL.length) this.whole += 1;
  }
}

/** The commands give absolute times as this one. */
const YEAR_2100 = 4_102_444_800_000;

/**
 * The keys by the prefix of their pass. A time that was given as "from now on" depends on the
 * clock, so only its presence counts.
 */
function byPass(contents: Contents): ReadonlyMap<string, Contents> {
  const passes = new Map<string, Contents>();
  for (const [encoded, [type, value, expires]] of Object.entries(contents)) {
    const key = atob(encoded);
    const prefix = key.slice(0, key.indexOf(':') + 1);
    const time = expires > 0 && expires < YEAR_2100 ? 1 : expires;
    passes.set(prefix, { ...passes.get(prefix), [key]: [type, value, time] });
  }
  return passes;
}

/**
 * Runs the acknowledged commands on an empty reference server.
 * @returns the passes whose keys differ in the cluster
 */
export async function differing(
  passes: readonly Pass[],
  cluster: Redis,
  reference: Redis,
): Promise<readonly Pass[]> {
  const found = byPass(await contentsOf(cluster));
  const differAfter = async (
    some: readonly Pass[],
    commands: (pass: Pass) => readonly Command[],
  ): Promise<readonly Pass[]> => {
    for (const pass of some)
      await Promise.allSettled(commands(pass).map((command) => call(reference, command)));
    const expected = byPass(await contentsOf(reference));
    return some.filter(({ prefix }) => !isDeepStrictEqual(found.get(prefix), expected.get(prefix)));
  };
  // A command of unknown outcome may have run.
  return differAfter(await differAfter(passes, (pass) => pass.acknowledged), ({ unknown }) =>
    unknown ? [unknown] : [],
  );
}
