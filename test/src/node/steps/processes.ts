/**
 * Runs the real servers as simulated processes inside this one. Each callback of a timer, a file or
 * a socket is a task of one scheduler, so a run takes no real time and does not depend on the host.
 * Killing a process drops its tasks and releases its resources.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { randomOf } from '../../../../src/replica/random.ts';

/**
 * `fail` makes one call fail, and `break` all later file calls of that process too. `kill` ends the
 * process before the call. `interrupt` aborts the process's signal, which also stops its server.
 */
export const FAULTS = ['fail', 'break', 'kill', 'interrupt'] as const;

export interface Fault {
  readonly kind: (typeof FAULTS)[number];
  /** The number of the call, from 1. */
  readonly at: number;
}

interface Task {
  readonly time: number;
  readonly owner: Process;
  readonly run: () => void;
}

/** A wait that takes more simulated milliseconds than this is a hang. */
const HANG = 100_000;
const realImmediate = setImmediate;

export const running: AsyncLocalStorage<Process> = new AsyncLocalStorage();

export function systemError(code: string, syscall: string): Error {
  return Object.assign(new Error(`${code}: injected, ${syscall}`), { code, syscall });
}

export class Process {
  readonly name: string;
  readonly system: System;
  /** The open descriptors, sockets and timers. */
  readonly held: Map<unknown, { readonly what: string; release(): void }> = new Map();
  /** The calls of `call` that have not settled. */
  readonly pending: Set<(error: Error) => void> = new Set();
  readonly interruption: AbortController = new AbortController();
  isDead = false;

  constructor(name: string, system: System) {
    [this.name, this.system] = [name, system];
  }

  /** Runs code in this process. The result is a rejection if the process is killed first. */
  call<T>(work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.isDead) throw new Error('killed');
      this.pending.add(reject);
      running
        .run(this, async () => work())
        .then(resolve, reject)
        .finally(() => this.pending.delete(reject));
    });
  }

  later(run: () => void, delay = 0): void {
    this.system.schedule({ time: this.system.now + delay, owner: this, run });
  }

  /** Counts a call, and returns whether it must fail. */
  fails(kind: 'file' | 'socket', call: string): boolean {
    const { system } = this;
    if (this.isDead) return true;
    if (!system.targets.includes(this.name)) return false;
    if (system.victim !== undefined)
      return system.victim === this && system.fault?.kind === 'break' && kind === 'file';
    if (system.calls.push(`${this.name}: ${call}`) !== system.fault?.at) return false;
    system.victim = this;
    if (system.fault.kind === 'kill') this.kill();
    if (system.fault.kind !== 'interrupt') return true;
    this.later(() => this.interruption.abort());
    return false;
  }

  kill(): void {
    this.isDead = true;
    for (const reject of this.pending) reject(new Error('killed'));
    this.pending.clear();
    for (const { release } of this.held.values()) release();
    this.held.clear();
  }
}

export class System {
  readonly fault: Fault | undefined;
  readonly processes: Process[] = [];
  /** The calls of the targets, up to the fault. */
  readonly calls: string[] = [];
  readonly problems: string[] = [];
  readonly random: ReturnType<typeof randomOf> = randomOf(1, 'steps');
  /** The work in Node's own threads. Time stands still until it is done. */
  readonly background: Set<Promise<void>> = new Set();
  /** The names of the processes whose calls are counted. */
  targets: readonly string[] = [];
  victim: Process | undefined;
  now = 0;
  private readonly tasks: Task[] = [];
  private readonly operator: Process = new Process('operator', this);

  constructor(fault?: Fault) {
    this.fault = fault;
  }

  spawn(name: string): Process {
    const process = new Process(name, this);
    this.processes.push(process);
    return process;
  }

  schedule(task: Task): void {
    this.tasks.splice(this.tasks.findLastIndex(({ time }) => time <= task.time) + 1, 0, task);
  }

  sleep(milliseconds: number): Promise<void> {
    return new Promise((resolve) => this.operator.later(resolve, milliseconds));
  }

  async until(holds: () => boolean): Promise<void> {
    while (!holds()) await this.sleep(10);
  }

  /** Records an error that would have ended a real process. */
  uncaught(owner: Process, error: unknown): void {
    if (!owner.isDead)
      this.problems.push(
        `${owner.name} has an uncaught error: ${error instanceof Error ? error.stack : error}`,
      );
    owner.kill();
  }

  /** Runs the processes until the promise settles. */
  async finish<T>(what: string, work: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => {
      isSettled = true;
    });
    for (const end = this.now + HANG; ; ) {
      await new Promise((resolve) => realImmediate(resolve));
      if (this.background.size > 0) await Promise.all(this.background);
      else if (isSettled) return work;
      else if (this.now > end || !this.runTask()) throw new Error(`${what} never ends`);
    }
  }

  private runTask(): boolean {
    const task = this.tasks.shift();
    if (task === undefined) return false;
    this.now = task.time;
    try {
      if (!task.owner.isDead) running.run(task.owner, task.run);
    } catch (error) {
      this.uncaught(task.owner, error);
    }
    return true;
  }
}
