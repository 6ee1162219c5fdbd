/**
 * Sends Redis commands to real servers while clocks jump and leaders change, and validates them
 * against the specification.
 */
import { expect, it } from 'vitest';
import { NEVER } from '../../../../../src/node/store/kv/data/store.ts';
import { type Expected, isRead } from '../../../../../src/node/store/kv/operations.ts';
import { PROTOCOLS, type ProtocolName } from '../../../../../src/replica/protocols/index.ts';
import { type Random, randomOf } from '../../../../../src/replica/random.ts';
import { SEED } from '../../../../seed.ts';
import { expectValid, type Line } from '../../server/specified/validate.ts';
import { SkewedCluster, SteppedClient } from './skewed-cluster.ts';

const STEPS = 250;
const KEYS = ['a', 'b'] as const;
const SERVERS = ['n1', 'n2', 'n3'] as const;
const MOVE = `local found = redis.call('mget', 'a', 'b')
  if found[1] then redis.call('set', 'b', found[1]) redis.call('del', 'a') end
  return found`;

/** A key as Keys.tla represents it. */
function entryOf(value: string | undefined, due: number = NEVER): object {
  if (value === undefined) return { value: 0, due: 0 };
  return { value: Number(value), due: due === NEVER ? 1_000_000 : due };
}

function entryIn({ key, mark }: Expected): readonly [string, object] {
  const [due, value] = mark?.split('=') ?? [];
  return [key, entryOf(value, due ? Number(due) : NEVER)];
}

/** The values in a reply to MGET. Each is one digit. */
const valuesIn = (reply: string) =>
  [...reply.matchAll(/\$-1|\$1\r\n(\d)/g)].map(([, value]) => value);
const found = (reply: string, keys: readonly string[] = KEYS) =>
  keys.filter((_, n) => valuesIn(reply)[n] !== undefined);
const listed = (reply: string) => KEYS.filter((key) => reply.includes(`\n${key}\r`));

class Run {
  readonly lines: Line[] = [];
  private readonly cluster: SkewedCluster;
  private readonly random: Random;
  /** `quick` sends single commands between the steps of `slow`. */
  private readonly quick: SteppedClient;
  private readonly slow: SteppedClient;

  constructor(protocol: ProtocolName) {
    [this.cluster, this.random] = [new SkewedCluster(protocol), randomOf(SEED, protocol)];
    [this.quick, this.slow] = [new SteppedClient(this.cluster), new SteppedClient(this.cluster)];
    this.log({ action: 'Restart' });
  }

  async call(): Promise<void> {
    await this.interfere();
    this.slow.via = this.random.pick(SERVERS);
    const kind = this.random.pick(['watch', 'script', 'scan']);
    await (kind === 'watch' ? this.transaction() : this.onCopy(kind));
  }

  private async transaction(): Promise<void> {
    const watched = await this.slow.ask(['watch', ...KEYS], ['mget', ...KEYS]);
    this.log({ action: 'Watch' }, found(watched));
    await this.interfere();
    const [value] = valuesIn(watched);
    const move = value === undefined ? [] : [`set b ${value}`, 'del a'];
    const reply = await this.slow.ask(
      ...['multi', 'mget a b', ...move, 'exec'].map((text) => text.split(' ')),
    );
    this.log({ action: 'Exec' }, found(reply));
  }

  private async onCopy(kind: string): Promise<void> {
    const { slow } = this;
    await slow.begin(kind === 'script' ? ['eval', MOVE, '2', ...KEYS] : ['keys', '*']);
    this.log({ action: 'Begin', kind });
    while (slow.reply === undefined) {
      await this.interfere();
      const op = await slow.step(this.random.below(slow.held.length));
      if (op === undefined) this.log({ action: 'Look' });
      else if (op.type !== 'conditional')
        this.log({ action: isRead(op) ? 'ReadTime' : 'WriteTime' });
      else
        this.log(
          { action: 'Submit', expected: Object.fromEntries(op.expected.map(entryIn)) },
          found(slow.reply ?? ''),
        );
    }
    if (this.lines.at(-1)?.action !== 'Submit')
      this.log({ action: 'Finish' }, kind === 'script' ? found(slow.reply) : listed(slow.reply));
  }

  private async interfere(): Promise<void> {
    const { cluster, random } = this;
    for (;;) {
      if (random.chance(0.15)) cluster.elect(random.pick(SERVERS));
      if (random.chance(0.25))
        cluster.setClock(
          cluster.leader,
          1 + Math.max(...SERVERS.map((name) => cluster.clock(name))),
        );
      if (random.chance(0.5)) return;
      this.quick.via = random.pick(SERVERS);
      await this.command();
    }
  }

  private async command(): Promise<void> {
    const { quick, random } = this;
    const k = random.pick(KEYS);
    const v = 1 + random.below(2);
    const life = 1 + random.below(2);
    const action = random.pick(['Set', 'Set', 'Set', 'Expire', 'Read', 'Read']);
    if (action !== 'Read') {
      await quick.ask(
        action === 'Set' ? ['set', k, `${v}`, 'px', `${life}`] : ['pexpire', k, `${life}`],
      );
      this.log({ action, k, v, life });
    } else if (random.chance(0.5))
      this.log({ action, keys: [k] }, found(await quick.ask(['mget', k]), [k]));
    else this.log({ action, keys: KEYS }, listed(await quick.ask(['scan', '0'])));
  }

  private log(line: Line, reply: readonly string[] = []): void {
    const { cluster } = this;
    const servers = cluster.machines.map((machine) => {
      const store = machine.value().at(machine.time());
      const keys = Object.fromEntries(
        KEYS.map((key) => [key, entryOf(store.get(key), store.due(key))]),
      );
      return { time: machine.time(), keys };
    });
    this.lines.push({ ...line, t: cluster.clock(cluster.leader), seen: { servers, reply } });
  }
}

it('with skewed clocks and changing leaders, servers of every protocol expire keys and run transactions as Keys.tla does', async () => {
  const runs = PROTOCOLS.map((protocol) => new Run(protocol));
  for (const run of runs) while (run.lines.length < STEPS) await run.call();
  const logs = runs.map(({ lines }) => lines);
  expectValid('spec/store/TraceKeys.tla', { Servers: SERVERS.length }, logs);
  expect(new Set(logs.flat().map(({ action }) => action))).toEqual(
    new Set([
      'Restart',
      'Set',
      'Expire',
      'Read',
      'Watch',
      'Exec',
      'Begin',
      'ReadTime',
      'Look',
      'Finish',
      'WriteTime',
      'Submit',
    ]),
  );
});

it("KEYS lists a key that would have expired only by the previous leader's clock", async () => {
  const cluster = new SkewedCluster('raft');
  const quick = new SteppedClient(cluster);
  const slow = new SteppedClient(cluster);
  await quick.ask(['set', 'a', '1']);
  cluster.elect('n1');
  cluster.setClock('n1', 1);
  await slow.begin(['keys', '*']);
  await slow.step();
  cluster.elect('n2');
  await quick.ask(['pexpire', 'a', '1']);
  expect([listed(await slow.finish()), found(await quick.ask(['mget', 'a']))]).toEqual([
    ['a'],
    ['a'],
  ]);
});

it('a follower answers a script that uses no key, just after some key has expired', async () => {
  const cluster = new SkewedCluster('raft');
  const client = new SteppedClient(cluster);
  await client.ask(['set', 'a', '1', 'px', '1']);
  cluster.elect('n2');
  cluster.setClock('n2', 1);
  expect(await client.ask(['eval', "return #redis.call('time')", '0'])).toMatch(/^:2\r\n/);
});
