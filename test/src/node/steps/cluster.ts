/** Servers in simulated processes, and the rules that hold after any operation and any fault. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { propertiesOf } from '../../../../src/core/assert.ts';
import type { ProtocolName } from '../../../../src/node/library/index.ts';
import { directly } from './patch.ts';
import type { Process, System } from './processes.ts';

/** A running server whose state is a collection of items. */
export interface Service {
  write(item: string): Promise<unknown>;
  read(): Promise<readonly string[]>;
  stop(): Promise<void>;
  /** Resolves when the server has reported a failure and has stopped. */
  readonly failed: Promise<unknown>;
  /** The leader according to the status, and according to the events. */
  leaders(): readonly (string | undefined)[];
}

/** The options through which the rules watch and interrupt a server. */
export interface Hooks {
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

/** One start of a server. */
interface Life<S> {
  readonly process: Process;
  readonly started: Promise<S>;
  readonly events: readonly string[];
  isOver: boolean;
}

export interface Setting {
  readonly system: System;
  readonly root: string;
  readonly protocol: ProtocolName;
}

export const TIMING = { heartbeat: 100, election: 300 } as const;

export function portOf(name: string): number {
  return 7000 + name.charCodeAt(0);
}

export function addressesOf(names: Iterable<string>): Record<string, string> {
  return Object.fromEntries([...names].map((name) => [name, `127.0.0.1:${portOf(name)}`]));
}

export abstract class Cluster<S extends Service> {
  readonly system: System;
  readonly root: string;
  readonly protocol: ProtocolName;
  readonly backup: string;
  readonly acknowledged: string[] = [];
  /** The items whose writes have failed with the promise that they had no effect. */
  private readonly refused: string[] = [];
  private readonly lives: Map<string, Life<S>> = new Map();
  private written = 0;

  constructor({ system, root, protocol }: Setting) {
    [this.system, this.root, this.protocol, this.backup] = [
      system,
      root,
      protocol,
      join(root, 'backup'),
    ];
  }

  protected abstract launch(name: string, hooks: Hooks): Promise<S>;

  /** The servers that run or are starting. */
  get up(): readonly string[] {
    return [...this.lives].flatMap(([name, { isOver, process }]) =>
      isOver || process.isDead ? [] : [name],
    );
  }

  folderOf(name: string): string {
    return join(this.root, name);
  }

  filesOf(name: string): readonly string[] {
    return directly(() =>
      existsSync(this.folderOf(name)) ? readdirSync(this.folderOf(name)) : [],
    );
  }

  /** Starts a server, unless it is up. */
  async start(
    name: string,
    launch: (hooks: Hooks) => Promise<S> = (hooks) => this.launch(name, hooks),
  ): Promise<void> {
    if (this.up.includes(name)) return this.use(name, async () => {});
    const process = this.system.spawn(name);
    const events: string[] = [];
    const { signal } = process.interruption;
    const log = (line: string): void => void events.push(JSON.parse(line).event);
    const life = {
      process,
      events,
      started: process.call(() => launch({ log, signal })),
      isOver: false,
    };
    signal.addEventListener('abort', () => void this.stop(name).catch(() => {}));
    this.lives.set(name, life);
    const service = await life.started.catch((error) => {
      this.ended(life);
      throw error;
    });
    void service.failed.then((error) => {
      if (process.isDead) return;
      if (process !== this.system.victim)
        this.system.problems.push(`${name} had no fault, but failed: ${error}`);
      if (!events.includes('disk-failed'))
        this.system.problems.push(`${name} did not log disk-failed for ${error}`);
      this.ended(life, service);
    });
  }

  async startAll(names: Iterable<string>): Promise<void> {
    await Promise.all([...names].map((name) => this.start(name)));
  }

  async use<T>(name: string, work: (service: S) => Promise<T>): Promise<T> {
    const { process, started } = this.lifeOf(name);
    const service = await started;
    return process.call(() => work(service));
  }

  async stop(name: string): Promise<void> {
    const life = this.lifeOf(name);
    await this.use(name, (service) => service.stop().finally(() => this.ended(life, service)));
  }

  kill(name: string): void {
    this.lifeOf(name).process.kill();
  }

  /** Leaves a stopped server out of later checks, because its cluster is replaced. */
  retire(name: string): void {
    this.lives.delete(name);
  }

  async write(name: string): Promise<void> {
    const item = `item ${++this.written}`;
    try {
      await this.use(name, (service) => service.write(item));
      this.acknowledged.push(item);
    } catch (error) {
      if (propertiesOf(error).mayHaveApplied === false) this.refused.push(item);
      throw error;
    }
  }

  /** Waits for the servers that have begun to stop. */
  async untilStopped(): Promise<void> {
    const isStopping = (name: string): boolean =>
      this.lifeOf(name).events.some((event) => /^stopping$|failed$/.test(event));
    await this.system.until(() => !this.up.some(isStopping));
  }

  /**
   * Starts every server that has files, as a supervisor would. A server may refuse to start, but
   * must not serve a state that lacks a write.
   */
  async checkRestart(): Promise<void> {
    const hasFiles = (name: string): boolean => this.filesOf(name).length > 0;
    const checks = [...this.lives.keys()].filter(hasFiles).map(async (name) => {
      const expected = [...this.acknowledged];
      const items = await this.start(name).then(() => this.use(name, (service) => service.read()));
      if (expected.some((item) => !items.includes(item)))
        this.system.problems.push(`${name} serves [${items}] instead of [${expected}]`);
    });
    // Some servers cannot answer before the operation is repeated.
    await Promise.race([Promise.allSettled(checks), this.system.sleep(3 * TIMING.election)]);
  }

  /** Every server takes a write, has each acknowledged write once, and names the same leader. */
  async checkService(): Promise<void> {
    const names = [...this.lives.keys()];
    await this.startAll(names);
    await Promise.all(names.map((name) => this.write(name)));
    for (const name of names) {
      const expected = [...this.acknowledged];
      const items = await this.use(name, (service) => service.read());
      const decided = items.filter(
        (item) => expected.includes(item) || this.refused.includes(item),
      );
      expect(decided.toSorted(), `the state of ${name}`).toEqual(expected.toSorted());
    }
    const leaders = await Promise.all(
      names.map((name) => this.use(name, async (service) => service.leaders())),
    );
    expect([...new Set(leaders.flat())], 'the leader').toEqual([expect.any(String)]);
  }

  /** Stops all servers, and looks for open resources and temporary files. */
  async checkLeftovers(): Promise<void> {
    await Promise.all(this.up.map((name) => this.stop(name)));
    await this.system.sleep(10);
    for (const process of this.system.processes) this.checkReleased(process);
    const expected = /^(backup|trace|\w|\w\/(server\.json|mark|(log|base)-\d+|chunk-[0-9a-f-]+))$/;
    const files = readdirSync(this.root, { recursive: true, encoding: 'utf8' });
    for (const file of files)
      if (!expected.test(file)) this.system.problems.push(`${file} is left behind`);
  }

  private lifeOf(name: string): Life<S> {
    const life = this.lives.get(name);
    if (life === undefined) throw new Error(`${name} was never started`);
    return life;
  }

  private ended(life: Life<S>, service?: S): void {
    const { process } = life;
    life.isOver = true;
    // After a kill, or with a broken disk, only a later start can tidy up.
    if (!['kill', 'break'].includes(this.system.fault?.kind ?? ''))
      for (const file of this.filesOf(process.name))
        if (file.endsWith('.new'))
          this.system.problems.push(`${process.name} leaves ${file} behind`);
    this.checkReleased(process);
    if (!process.isDead && service?.leaders().includes(process.name))
      this.system.problems.push(`${process.name} has ended, but claims to lead`);
  }

  private checkReleased({ name, held, isDead }: Process): void {
    if (!isDead)
      for (const { what } of held.values())
        this.system.problems.push(`${name} has ended, but holds ${what}`);
  }
}
