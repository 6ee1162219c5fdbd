/**
 * Runs a simulated cluster, and returns the servers' trace logs and the clients' history. This
 * module checks nothing itself, because it is loaded with mutated imports.
 */

import type { Operation } from '../../../conformance/clusters/linearizability/index.ts';
import type { Tagged } from '../../../src/core/index.ts';
import type { Change, Result, Server, Settings } from '../../../src/node/server/contract/server.ts';
import { createServer } from '../../../src/node/server/create-server.ts';
import { Faults, type Plan, planOf } from '../../../src/node/server/simulation/faults.ts';
import { Machines } from '../../../src/node/server/simulation/machines.ts';
import { CALM } from '../../../src/node/server/simulation/network.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import { keyStore } from '../../../src/node/store/kv/key-store.ts';
import type {
  KeyOp,
  KeyResponse,
  KvOp,
  KvResponse,
} from '../../../src/node/store/kv/operations.ts';
import type { Runnable } from '../../../src/replica/contract/runnable.ts';
import { type ProtocolName, withProtocol } from '../../../src/replica/protocols/index.ts';
import { type Random, randomOf } from '../../../src/replica/random.ts';
import { createTracer, type Traced } from '../../../src/replica/trace/tracer.ts';
import { Work } from '../work.ts';
import { Director, scenes } from './scenes.ts';

type KvServer = Server<KvOp, KvResponse>;

/** Either the random faults of a seed, or a scene without other faults. */
export interface Setting {
  readonly seed: number;
  /** The name of one of `scenes`. */
  readonly scene?: string;
}

export interface Trial {
  /** The lines of each server's log. */
  readonly logs: ReadonlyMap<string, readonly string[]>;
  readonly history: readonly Operation<KeyOp, KeyResponse>[];
  /** Whether the scene finished. True if there is no scene. */
  readonly isPlayed: boolean;
}

const MEMBERS: readonly string[] = ['n1', 'n2', 'n3'];
const OTHERS: readonly string[] = ['n4', 'n5'];
const CLIENTS = 5;
/** The simulated milliseconds with faults, without faults, and for the final reads. */
const FAULTS = 5000;
const PEACE = 2500;
const READING = 1500;

/** The parameters of a trial. They vary, because many bugs need rare conditions. */
interface Course {
  readonly plan: Plan;
  /** The minimum election timeout. Slower messages cause competing candidates and stale votes. */
  readonly election: number;
  /**
   * The longest pause between a client's operations, in milliseconds. Some bugs show only in a
   * quiet cluster.
   */
  readonly pause: number;
  /**
   * The longest pause between membership changes, in milliseconds. Without it, the members never
   * change.
   */
  readonly changes?: number;
  readonly snapshotSize: number;
}

/** Some messages are late enough to arrive in a later term. */
const CONDITIONS = { least: 0.1, most: 20, loss: 0.03, duplication: 0.1, lateness: 0.1, late: 150 };

/** The seed selects one of four kinds of trial. */
function courseOf({ seed, scene }: Setting): Course {
  if (scene !== undefined) {
    const plan: Plan = {
      ...planOf(seed),
      kinds: [],
      conditions: CALM,
      latency: [0.1, 2],
      drift: 0,
    };
    return { plan, election: 50, pause: 20, snapshotSize: scenes[scene]?.snapshotSize ?? 1e9 };
  }
  const random = randomOf(seed, 'course');
  const drawn = planOf(seed);
  const plan: Plan = {
    ...drawn,
    kinds: ['crash', 'pause', 'partition', 'one-way'],
    conditions: CONDITIONS,
    gap: 60,
    length: 80,
  };
  switch (seed % 4) {
    case 0: {
      // The simulator's usual random faults.
      const usual = {
        plan: drawn,
        election: random.pick([30, 100, 300]),
        pause: random.pick([20, 100, 500]),
        snapshotSize: 1000,
      };
      return random.chance(0.5) ? usual : { ...usual, changes: 1500 };
    }
    case 1:
      // Leaders come and go many times a second.
      return { plan, election: 30, pause: random.pick([20, 100]), snapshotSize: 1000 };
    case 2:
      // The members change often too.
      return {
        plan: { ...plan, gap: 150 },
        election: 30,
        pause: 100,
        changes: 40,
        snapshotSize: random.pick([1000, 1e9]),
      };
    default:
      // A returning server lags by more entries than one message can carry.
      return {
        plan: { ...plan, gap: 400, length: 500 },
        election: 50,
        pause: 2,
        snapshotSize: 1e9,
      };
  }
}

class Cluster<C, S, M, I extends Tagged, D> {
  readonly logs: Map<string, string[]> = new Map();
  readonly history: Operation<KeyOp, KeyResponse>[] = [];
  private readonly runnable: Runnable<C, S, M, I, D>;
  private readonly traced: Traced<C, S, M, I>;
  private readonly servers: readonly string[];
  private readonly machines: Machines<KvServer>;
  private readonly faults: Faults<KvServer>;
  private readonly random: Random;
  private readonly work: Work = new Work();
  private readonly course: Course;
  private readonly director: Director<KvOp, KvResponse> | undefined;
  private starts = 0;
  isPlayed = true;

  constructor(runnable: Runnable<C, S, M, I, D>, traced: Traced<C, S, M, I>, setting: Setting) {
    const { seed, scene } = setting;
    [this.runnable, this.traced, this.random] = [runnable, traced, randomOf(seed, 'trial')];
    this.course = courseOf(setting);
    this.servers = this.course.changes === undefined ? MEMBERS : [...MEMBERS, ...OTHERS];
    for (const name of this.servers) this.logs.set(name, []);
    this.machines = new Machines(seed, this.servers, (self, world) => this.start(self, world), {
      handled: () => this.director?.next(),
      ended: (name) => this.faults.bootLater(name),
    });
    const play = scene === undefined ? undefined : scenes[scene]?.play;
    const ask = (server: string): void => {
      const value = String(this.history.length);
      this.submit('director', { type: 'set', key: value, value }, () => {}, server);
    };
    this.director = play && new Director(this.machines, play, ask);
    this.faults = new Faults(
      this.course.plan,
      this.machines,
      () => this.leader(),
      () => {},
    );
  }

  run(): void {
    const { machines } = this;
    for (const name of this.servers) machines.boot(name);
    for (let n = 0; n < CLIENTS; n++) this.ask(n);
    this.operate();
    machines.run(FAULTS);
    this.isPlayed = this.director?.isOver() ?? true;
    this.director?.end();
    this.faults.end();
    machines.run(PEACE);
    for (const key of new Set(this.history.map(({ op }) => op.key)))
      this.submit('reader', { type: 'get', key }, () => {});
    machines.run(READING);
  }

  private start(self: string, world: World): KvServer {
    const { runnable, traced, servers } = this;
    const { election, snapshotSize } = this.course;
    this.starts += 1;
    const settings: Settings = {
      self,
      members: MEMBERS,
      servers,
      boundaries: [],
      heartbeat: election / 4,
      election,
      pipeline: 2,
      batchSize: 300,
      snapshotSize,
      sessionTimeout: 1_000_000,
      gateway: { client: `${self}.${this.starts}`, window: 100, patience: 3000, retry: 300 },
    };
    const tracer = createTracer({
      self,
      groups: 1,
      traced,
      config: () => runnable.config(MEMBERS, (machine) => machine, servers),
      act: runnable.act,
      write: (text) => void this.logs.get(self)?.push(...text.trimEnd().split('\n')),
    });
    return createServer(
      settings,
      runnable,
      keyStore,
      this.director?.overheard(self, world) ?? world,
      tracer,
    );
  }

  private leader(): string | undefined {
    return this.servers.find(
      (name) => this.machines.process(name)?.status().groups[0]?.role === 'leader',
    );
  }

  /** Runs a client, which sends its next operation after a response or a timeout. */
  private ask(n: number): void {
    const { machines, random } = this;
    if (machines.now > FAULTS + PEACE) return;
    let isOver = false;
    const next = (): void => {
      if (isOver) return;
      isOver = true;
      machines.after(random.between(0, this.course.pause), () => this.ask(n));
    };
    this.submit(`c${n + 1}`, this.work.next(random, n), next);
    machines.after(2000, next);
  }

  /**
   * Submits an operation to the chosen or a random server, and records it as pending until it is
   * answered.
   */
  private submit(client: string, op: KeyOp, done: () => void, chosen?: string): void {
    const { machines, history } = this;
    const place = history.length;
    const asked = machines.now;
    history.push({ client, op, asked });
    const settle = (result: Result<KvResponse>): void => {
      if (result.type === 'done' && !('responses' in result.response)) {
        history[place] = {
          client,
          op,
          asked,
          answer: { at: machines.now, response: result.response },
        };
        this.work.told(op, result.response);
      }
      done();
    };
    // Skip servers that are not members, because they would keep clients waiting.
    const able = this.servers.filter(
      (name) => machines.process(name)?.status().groups[0]?.leader !== undefined,
    );
    const server = chosen ?? able[this.random.below(able.length)];
    if (server !== undefined) machines.tell(server, (process) => process.submit(op, settle));
  }

  /** Changes the membership or transfers leadership. */
  private operate(): void {
    const { machines, random } = this;
    const { changes } = this.course;
    if (changes === undefined) return;
    const leader = this.leader();
    const type = random.pick<Change['type']>([
      'AddLearner',
      'AddServer',
      'AddServer',
      'RemoveServer',
      'TransferLeadership',
    ]);
    const change: Change = { type, j: this.servers[random.below(this.servers.length)] ?? '' };
    if (leader !== undefined)
      machines.tell(leader, (server) => server.change(0, { ...change, force: true }, () => {}));
    machines.after(random.between(changes / 30, changes), () => this.operate());
  }
}

/** Runs a cluster. @throws whatever a bug makes the servers throw */
export function trial(protocol: ProtocolName, setting: Setting): Trial {
  return withProtocol(protocol, (runnable, traced) => {
    const cluster = new Cluster(runnable, traced, setting);
    cluster.run();
    return cluster;
  });
}
