import { type Random, randomOf } from '../../../replica/random.ts';
import { idOf } from '../disk/compaction.ts';
import type { Identity } from '../disk/identity.ts';
import { compareKeys } from '../disk/records.ts';
import type { Envelope } from '../world/envelope.ts';
import type { Cancel, Change, ChunkStore, Done, Key, World } from '../world/world.ts';
import { Network } from './network.ts';

/**
 * Simulated machines with clocks, disks and a network, all determined by a seed. Events happen one
 * at a time, and take no simulated time.
 */

/** A process on a simulated machine. */
export interface Process {
  receive(from: string, envelopes: readonly Envelope[]): void;
}

/** Receives the events of the simulation. */
export interface Listener {
  /** The machine's process has finished handling an event. */
  handled(machine: string): void;
  /** A process has ended. `error` is set if it failed by itself. */
  ended(machine: string, error: Error | undefined): void;
}

/** A machine's clock. `rate` is its speed, and `ahead` is the offset of its wall-clock time. */
interface Clock {
  readonly rate: number;
  readonly ahead: number;
}

/** A copy of a machine's disk. */
export interface Folder {
  readonly records: readonly (readonly [Key, string])[];
  readonly chunks: ReadonlyMap<string, Uint8Array>;
  readonly identity?: Identity | undefined;
}

/** A live view of the data that a machine would keep in a crash. */
export interface DiskContents {
  record(key: Key): string | undefined;
  hasChunk(name: string): boolean;
}

/** The error of a simulated failed write. */
export class DiskFault extends Error {}

/** One run of a process, from its start to its end. */
interface Run<P> {
  readonly machine: Machine<P>;
  process: P | undefined;
  /**
   * The events that are held back while the process is paused. It is `undefined` while the process
   * runs.
   */
  held: Pick<Due<Run<P>>, 'f'>[] | undefined;
  /** The number of pending writes. `written` is the time at which the last one completes. */
  writes: number;
  written: number;
}

interface Machine<P> {
  readonly name: string;
  records: Records;
  /** The chunks of snapshots, which belong to the same disk as the records. */
  readonly chunks: Map<string, Uint8Array>;
  identity?: Identity | undefined;
  clock: Clock;
  run: Run<P> | undefined;
  /** The fault to inject into the next write. */
  fault: (WriteFault & { readonly strikes?: () => void }) | undefined;
  starts: number;
}

/** The wall-clock time at which every simulation starts, in milliseconds since 1970. */
export const EPOCH = 1_700_000_000_000;

export class Machines<P extends Process> {
  readonly network: Network;
  /** The range of disk write times, in milliseconds. */
  latency: readonly [least: number, most: number] = [0.1, 2];
  private time = 0;
  private readonly seed: number;
  private readonly events: Events<Run<P>> = new Events();
  private readonly machines: Map<string, Machine<P>> = new Map();
  private readonly random: Random;
  private readonly listener: Listener;
  private readonly start: (self: string, world: World) => P;

  /** @param start starts a process from the data on its machine's disk */
  constructor(
    seed: number,
    names: readonly string[],
    start: (self: string, world: World) => P,
    listener: Listener,
  ) {
    [this.seed, this.start, this.listener] = [seed, start, listener];
    this.random = randomOf(seed, 'machines');
    this.network = new Network(randomOf(seed, 'network'));
    for (const name of names) this.add(name);
  }

  /** Adds a machine with an empty disk. */
  add(name: string): void {
    const clock = { rate: 1, ahead: 0 };
    this.machines.set(name, {
      name,
      records: new Records(),
      chunks: new Map(),
      clock,
      run: undefined,
      fault: undefined,
      starts: 0,
    });
  }

  /** Milliseconds since the simulation started. */
  get now(): number {
    return this.time;
  }

  get names(): readonly string[] {
    return [...this.machines.keys()];
  }

  /** Returns the machine's process, if one is running. */
  process(name: string): P | undefined {
    return this.machines.get(name)?.run?.process;
  }

  /** Returns a test for whether this much time has passed. */
  hasPassed(milliseconds: number): () => boolean {
    const end = this.time + milliseconds;
    return () => this.time >= end;
  }

  /** Returns a test for whether the machine has started another process. */
  hasRestarted(name: string): () => boolean {
    const machine = this.machine(name);
    const { starts } = machine;
    return () => machine.starts > starts;
  }

  /** Whether the machine's process has a pending write. */
  isWriting(name: string): boolean {
    return (this.machines.get(name)?.run?.writes ?? 0) > 0;
  }

  /**
   * Starts the machine's process, unless it is running.
   * @throws Error if the process fails to start
   */
  boot(name: string): void {
    const machine = this.machine(name);
    if (machine.run !== undefined) return;
    machine.starts += 1;
    const run: Run<P> = { machine, process: undefined, held: undefined, writes: 0, written: 0 };
    machine.run = run;
    run.process = this.start(name, this.world(machine, run));
    this.listener.handled(name);
  }

  /** Kills the machine's process. */
  crash(name: string): void {
    this.end(this.machine(name), undefined);
  }

  disk(name: string): DiskContents {
    const machine = this.machine(name);
    return {
      record: (key) => machine.records.get(key),
      hasChunk: (file) => machine.chunks.has(file),
    };
  }

  /** Copies the machine's disk at one moment. */
  folder(name: string): Folder {
    const { records, chunks, identity } = this.machine(name);
    return { records: records.read(), chunks: new Map(chunks), identity };
  }

  writeIdentity(name: string, identity: Identity): void {
    this.machine(name).identity = identity;
  }

  /** Kills the machine's process, and replaces its disk with a copy. */
  replaceFolder(name: string, { records, chunks, identity }: Folder): void {
    const machine = this.machine(name);
    this.end(machine, undefined);
    machine.identity = identity;
    machine.records = new Records();
    machine.records.apply(records.map(([key, value]) => ({ key, value })));
    machine.chunks.clear();
    for (const [file, bytes] of chunks) machine.chunks.set(file, bytes);
  }

  /** Pauses the machine's process. Its events are delivered when it resumes. */
  pause(name: string, milliseconds: number): void {
    const { run } = this.machine(name);
    if (run === undefined || run.held !== undefined) return;
    run.held = [];
    this.events.push(this.time + milliseconds, undefined, () => this.resume(run));
  }

  /** Injects a fault into the machine's next write. @param strikes called when that write begins */
  failWrite(name: string, fault: WriteFault, strikes?: () => void): void {
    this.machine(name).fault = { ...fault, ...(strikes && { strikes }) };
  }

  /** Sets the speed of a machine's clocks and the offset of its wall-clock time. */
  setClock(name: string, { rate, ahead }: Partial<Clock>): void {
    const machine = this.machine(name);
    // Set the rate before the simulation starts, because a later change would make the clock jump.
    machine.clock = { rate: rate ?? machine.clock.rate, ahead: ahead ?? machine.clock.ahead };
  }

  /** Starts or resumes every process, and cancels pending write faults. Clocks are not changed. */
  mend(): void {
    for (const machine of this.machines.values()) {
      machine.fault = undefined;
      if (machine.run !== undefined) this.resume(machine.run);
      else this.boot(machine.name);
    }
  }

  /** Schedules an event that belongs to no process. */
  after(milliseconds: number, f: () => void): void {
    this.events.push(this.time + milliseconds, undefined, f);
  }

  /**
   * Schedules an event for the machine's current process. The event is dropped if that process ends
   * first.
   */
  tell(name: string, f: (process: P) => void): void {
    const { run } = this.machine(name);
    if (run !== undefined)
      this.events.push(this.time, run, () => void (run.process === undefined || f(run.process)));
  }

  /** Runs the next event. Returns false if there is none until `end`. */
  step(end: number = Number.POSITIVE_INFINITY): boolean {
    const due = this.events.pop(end);
    if (due === undefined) return false;
    this.time = due.at;
    this.happen(due);
    return true;
  }

  /** Advances simulated time. */
  run(milliseconds: number): void {
    const end = this.time + milliseconds;
    while (this.step(end));
    this.time = end;
  }

  private happen(due: Pick<Due<Run<P>>, 'run' | 'f'>): void {
    const { run, f } = due;
    if (run === undefined) return f();
    if (run.machine.run !== run) return;
    if (run.held !== undefined) run.held.push(due);
    else {
      f();
      this.listener.handled(run.machine.name);
    }
  }

  private machine(name: string): Machine<P> {
    const found = this.machines.get(name);
    if (found === undefined) throw new Error(`there is no machine ${name}`);
    return found;
  }

  private end(machine: Machine<P>, error: Error | undefined): void {
    if (machine.run === undefined) return;
    machine.run = undefined;
    this.listener.ended(machine.name, error);
  }

  private resume(run: Run<P>): void {
    const { held } = run;
    run.held = undefined;
    for (const due of held ?? []) this.events.push(this.time, run, due.f);
  }

  /** Delivers a message to the process that is running when it arrives. */
  deliver(from: string, to: string, text: string, delay: number): void {
    const machine = this.machines.get(to);
    if (machine === undefined) return;
    this.after(delay, () => {
      const { run } = machine;
      if (run !== undefined)
        this.happen({ run, f: () => run.process?.receive(from, JSON.parse(text)) });
    });
  }

  /** The world as one run of a process sees it. */
  private world(machine: Machine<P>, run: Run<P>): World {
    const random = randomOf(this.seed, `${machine.name}.${machine.starts}`);
    const { rate } = machine.clock;
    const after = (milliseconds: number, f: () => void): Cancel => {
      let isOn = true;
      this.events.push(this.time + Math.max(0, milliseconds) / rate, run, () => {
        if (isOn) f();
      });
      return () => {
        isOn = false;
      };
    };
    return {
      now: () => this.time * rate,
      time: () => Math.floor(EPOCH + this.time * rate + machine.clock.ahead),
      random: () => random.next(),
      after,
      // The random delay decides whether input that arrives at about the same time is handled in
      // this turn or the next.
      soon: (f) => void this.events.push(this.time + this.random.next() * 0.05, run, f),
      send: (to, envelopes) => {
        if (machine.run !== run) return;
        const text = JSON.stringify(envelopes);
        for (const delay of this.network.delays(machine.name, to, text.length, this.time))
          this.deliver(machine.name, to, text, delay);
      },
      disk: {
        read: () => machine.records.read(),
        write: (changes, done) => this.write(machine, run, changes, done),
        close: () => {},
      },
      chunks: this.chunkStore(machine, run),
      fail: (error) => this.end(machine, error),
    };
  }

  /**
   * Simulates the files of snapshots. Each operation takes effect some time before the process is
   * told. Chunks are not compressed.
   */
  private chunkStore(machine: Machine<P>, run: Run<P>): ChunkStore {
    const { chunks } = machine;
    const random = randomOf(this.seed, `${machine.name}.${machine.starts}.chunks`);
    let free = 0;
    const onDisk = <T>(effect: () => T | Error, done: Done<T>): void => {
      free = Math.max(this.time, free) + random.between(...this.latency) / 4;
      this.events.push(free, undefined, () => {
        if (machine.run !== run) return;
        const result = effect();
        this.events.push(this.time + random.next() * 0.1, run, () => done(result));
      });
    };
    return {
      names: () => [...chunks.keys()],
      write: (name, bytes, done) => onDisk(() => void chunks.set(name, bytes), done),
      read: (name, done) => onDisk(() => chunks.get(name) ?? new Error('no such file'), done),
      remove: (name, done) => onDisk(() => void chunks.delete(name), done),
      compress: (text, done) => this.events.push(this.time, run, () => done(Buffer.from(text))),
      expand: (bytes, done) => this.events.push(this.time, run, () => done(bytes)),
    };
  }

  /**
   * Simulates a write, which becomes durable some time before the process is told. A crash in
   * between leaves data that was never acknowledged.
   */
  private write(
    machine: Machine<P>,
    run: Run<P>,
    changes: readonly Change[],
    done: (error?: Error) => void,
  ): void {
    if (machine.run !== run) return;
    const { fault } = machine;
    machine.fault = undefined;
    fault?.strikes?.();
    run.writes += 1;
    if (fault?.type === 'crash-before') return this.after(0, () => this.endRun(machine, run));
    const [least, most] = this.latency;
    run.written =
      Math.max(this.time, run.written) +
      this.random.between(least, most) +
      (fault?.type === 'stall' ? fault.for : 0);
    const made = run.written - this.time;
    const told = made + this.random.between(0, least);
    const isMade = fault?.type !== 'error' || fault.isMade;
    this.after(made, () => {
      // The write proceeds if the process is paused, but not if it has ended.
      if (machine.run !== run) return;
      if (isMade) machine.records.apply(changes);
      if (fault?.type === 'crash-after') this.endRun(machine, run);
    });
    this.events.push(this.time + told, run, () => {
      run.writes -= 1;
      done(fault?.type === 'error' ? new DiskFault('the disk has failed') : undefined);
    });
  }

  private endRun(machine: Machine<P>, run: Run<P>): void {
    if (machine.run === run) this.end(machine, undefined);
  }
}

/** The contents of a machine's disk, which survive its processes. */
class Records {
  private readonly records: Map<string, readonly [Key, string]> = new Map();

  read(): readonly (readonly [Key, string])[] {
    return [...this.records.values()].sort(([a], [b]) => compareKeys(a, b));
  }

  get(key: Key): string | undefined {
    return this.records.get(idOf(key))?.[1];
  }

  /** Applies the changes atomically, as the real disk does. */
  apply(changes: readonly Change[]): void {
    for (const { key, value } of changes) {
      const id = idOf(key);
      if (value === undefined) this.records.delete(id);
      else this.records.set(id, [key, value]);
    }
  }
}

/** A fault that affects one write. */
export type WriteFault =
  /**
   * The machine loses power, either before the write, or after the write but before its
   * acknowledgement.
   */
  | { readonly type: 'crash-before' | 'crash-after' }
  /** The write reports an error. `isMade` says whether it reached the disk anyway. */
  | { readonly type: 'error'; readonly isMade: boolean }
  /** The write takes this many extra milliseconds. */
  | { readonly type: 'stall'; readonly for: number };

/** A scheduled event. `R` is the run of a process. */
interface Due<R> {
  readonly at: number;
  readonly order: number;
  /** The run that the event belongs to, if any. */
  readonly run: R | undefined;
  readonly f: () => void;
}

function isBefore(a: Due<unknown>, b: Due<unknown>): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}

/** A binary heap of events, ordered by time and then by insertion. */
class Events<R> {
  private readonly heap: Due<R>[] = [];
  private order = 0;

  push(at: number, run: R | undefined, f: () => void): void {
    const due: Due<R> = { at, order: this.order++, run, f };
    const { heap } = this;
    let n = heap.length;
    while (n > 0) {
      const parent = (n - 1) >> 1;
      const above = heap[parent];
      if (above === undefined || !isBefore(due, above)) break;
      heap[n] = above;
      n = parent;
    }
    heap[n] = due;
  }

  /** Removes the next event, unless it is later than `end`. */
  pop(end: number): Due<R> | undefined {
    const { heap } = this;
    const [first] = heap;
    if (first === undefined || first.at > end) return undefined;
    const last = heap.pop();
    if (last !== undefined && heap.length > 0) this.sink(last);
    return first;
  }

  /** Replaces the root with `due`, and sifts it down. */
  private sink(due: Due<R>): void {
    const { heap } = this;
    let n = 0;
    for (;;) {
      let child = 2 * n + 1;
      let least = heap[child];
      if (least === undefined) break;
      const right = heap[child + 1];
      if (right !== undefined && isBefore(right, least)) [child, least] = [child + 1, right];
      if (isBefore(due, least)) break;
      heap[n] = least;
      n = child;
    }
    heap[n] = due;
  }
}
