/** Members that export to one path, with generated orders of their file calls, stops and writes. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createTestCluster } from '../../../../src/node/library/index.ts';
import type { Host } from '../../../../src/node/library/member.ts';
import { type Random, randomOf } from '../../../../src/replica/random.ts';
import { SEED } from '../../../seed.ts';
import { NAMES, sum } from './changes.ts';
import { type Fate, HeldFiles } from './held-files.ts';

const RUNS = 100;
const FILE = 'backup';
/** Simulated milliseconds in which a healthy cluster answers a read. */
const READ_TIME = 20;
const MAX_WAITS = 1000;

let root = '';
let files: HeldFiles;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'lockstep-export-orders-'));
  files = new HeldFiles(root, NAMES);
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  // The calls that a failed test leaves would keep all later exports waiting for a thread.
  for (const call of files.calls.values()) call.finish('fails', 'EIO');
  rmSync(root, { recursive: true });
});

/** The probabilities of the events that may precede or replace a file call. */
interface Chances {
  readonly stop: number;
  /** A stopping member can wait no longer. */
  readonly halt: number;
  readonly failure: number;
  readonly kill: number;
}

interface Exporter {
  readonly name: string;
  /** The sum of the writes that were acknowledged before the export began. */
  acknowledged?: number;
  /** `ok`, or the name of the error. */
  outcome?: string;
  stopping?: { readonly halt: () => void; readonly isIdle: () => boolean };
  isKilled?: boolean;
}

class Run {
  readonly exporters: readonly Exporter[];
  readonly story: string[];
  private readonly random: Random;
  private readonly chances: Chances;
  private readonly cluster = createTestCluster({ ...sum, members: [...NAMES, 'writer'] });
  private acknowledged = 0;

  constructor(seed: number, chances: Chances) {
    this.random = randomOf(seed, 'orders');
    this.chances = chances;
    this.story = [`seed ${seed}`];
    this.exporters = NAMES.slice(0, 2 + (seed % 2)).map((name) => ({ name }));
  }

  async finish(): Promise<void> {
    rmSync(join(files.folder, FILE), { force: true });
    await this.write();
    for (let open = this.exporters; open.length > 0; ) {
      const exporter = open[this.random.below(open.length)] ?? expect.fail();
      do await this.step(exporter);
      while (exporter.outcome === undefined && !this.isInterrupted(exporter));
      if (this.random.chance(0.7)) await this.write();
      open = open.filter(({ outcome }) => outcome === undefined);
    }
  }

  /**
   * Most interruptions come before a call on the data directory's names, where the order matters
   * most.
   */
  private isInterrupted({ name }: Exporter): boolean {
    return this.random.chance(files.calls.get(name)?.isOnNames ? 0.5 : 0.03);
  }

  private async write(): Promise<void> {
    this.acknowledged += await this.cluster.member('writer').submit(1);
    this.story.push(`write ${this.acknowledged}`);
  }

  private async step(exporter: Exporter): Promise<void> {
    const { random, chances } = this;
    if (exporter.acknowledged === undefined) this.begin(exporter);
    else this.finishCall(exporter);
    if (exporter.stopping === undefined && random.chance(chances.stop)) this.stop(exporter);
    await this.untilNextCall(exporter);
    if (exporter.stopping?.isIdle() || random.chance(chances.halt)) exporter.stopping?.halt();
    this.checkFile();
  }

  /** The export may read the state before its next file call, or end. */
  private async untilNextCall(exporter: Exporter): Promise<void> {
    for (let n = 0; n < MAX_WAITS; n++) {
      await this.cluster.advance(READ_TIME);
      if (exporter.outcome !== undefined || files.calls.has(exporter.name)) return;
    }
    expect.fail([...this.story, `${exporter.name} hangs`].join('\n'));
  }

  private begin(exporter: Exporter): void {
    const { name } = exporter;
    this.story.push(`${name} begins`);
    exporter.acknowledged = this.acknowledged;
    const end = (outcome: string): void => {
      exporter.outcome = outcome;
      this.story.push(`${name} ends: ${outcome}`);
    };
    this.cluster
      .member(name)
      .exportSnapshot(files.pathFor(name, FILE))
      .then(
        () => end('ok'),
        (error) => end(error.name),
      );
  }

  /** A test cluster's member halts at once, but a real member first waits for its pending calls. */
  private stop(exporter: Exporter): void {
    this.story.push(`${exporter.name} stops`);
    const member = this.cluster.member(exporter.name);
    const host: Host<number> = Reflect.get(member, 'host');
    host.stop = async (halt, isIdle) => {
      exporter.stopping = { halt, isIdle };
    };
    void member.stop();
  }

  private finishCall(exporter: Exporter): void {
    const { random, chances } = this;
    const call = files.calls.get(exporter.name) ?? expect.fail('no call is held');
    // A killed process makes no more calls, so none of them has an effect.
    exporter.isKilled ||= random.chance(chances.kill);
    let fate: Fate = exporter.isKilled ? 'fails' : 'succeeds';
    if (fate === 'succeeds' && random.chance(chances.failure))
      fate = random.chance(0.5) ? 'fails' : 'loses its answer';
    this.story.push(`${exporter.name}: ${call.name} ${fate}`);
    call.finish(fate, random.chance(0.5) ? 'ENOSPC' : 'EIO');
  }

  private checkFile(): void {
    const promised = this.exporters.flatMap(({ outcome, acknowledged = 0 }) =>
      outcome === 'ok' ? [acknowledged] : [],
    );
    if (promised.length === 0) return;
    const lines = readFileSync(join(files.folder, FILE), 'utf8').trimEnd().split('\n');
    const [, state, checksum] = lines.map((line) => JSON.parse(line));
    const story = this.story.join('\n');
    expect(checksum, story).toHaveProperty('sha256');
    expect(state[0], story).toBeGreaterThanOrEqual(Math.max(...promised));
  }
}

const NOTHING: Chances = { stop: 0, halt: 0, failure: 0, kill: 0 };

it.each([
  ['stop', { ...NOTHING, stop: 0.5, halt: 0.1 }, ['StoppedError', 'ok']],
  [
    'stop, fail or are killed',
    { stop: 0.2, halt: 0.1, failure: 0.03, kill: 0.01 },
    ['Error', 'StoppedError', 'ok'],
  ],
])(
  'a backup keeps the writes from before each successful export, in any order of file calls of members that %s',
  async (_, chances, expected) => {
    const outcomes = new Set<string | undefined>();
    for (let n = 0; n < RUNS; n++) {
      const run = new Run(SEED + n, chances);
      await run.finish();
      for (const { outcome } of run.exporters) outcomes.add(outcome);
    }
    expect([...outcomes].toSorted()).toEqual(expected);
  },
);

it('the export of a stopping member succeeds in any order of file calls, as long as the member waits', async () => {
  for (let n = 0; n < RUNS / 4; n++) {
    const run = new Run(SEED + n, { ...NOTHING, stop: 0.5 });
    await run.finish();
    const failed = run.exporters.filter(({ outcome }) => outcome !== 'ok');
    expect(failed, run.story.join('\n')).toEqual([]);
    expect(readdirSync(files.folder)).toEqual([FILE]);
  }
});
