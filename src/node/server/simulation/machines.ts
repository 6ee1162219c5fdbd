import { type Random, randomOf } from '../../../replica/random.ts';
import type { Identity } from '../disk/identity.ts';
import { BLOCK } from '../disk/records.ts';
import type { Envelope } from '../world/envelope.ts';
import type { Cancel, World } from '../world/world.ts';
import { type DiskCopy, type DiskUser, SimulatedDisk, type WriteFault } from './disk.ts';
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
export interface DirectoryCopy extends DiskCopy {
  readonly identity?: Identity | undefined;
}

/** A live view of the data that a machine must keep in a crash. */
export type DiskContents = Pick<SimulatedDisk, 'record' | 'records' | 'hasChunk'>;

/** One run of a process, from its start to its end. */
interface Run<P> {
  readonly machine: Machine<P>;
  process: P | undefined;
  /**
   * The events that are held back while the process is paused. It is `undefined` while the process
   * runs.
   */
  held: Pick<Due<Run<P>>, 'f'>[] | undefined;
  /** The number of pending writes. */
  writes: number;
}

interface Machine<P> {
  readonly name: string;
  readonly disk: SimulatedDisk;
  identity?: Identity | undefined;
  clock: Clock;
  run: Run<P> | undefined;
  starts: number;
}

/** The wall-clock time at which every simulation starts, in milliseconds since 1970. */
export const EPOCH = 1_700_000_000_000;

export class Machines<P extends Process> {
  readonly network: Network;
  /** The range of disk write times, in milliseconds. */
  latency: readonly [least: number, most: number] = [0.1, 2];
  private readonly logSize: number;
  private time = 0;
  private readonly seed: number;
  private readonly events: Events<Run<P>> = new Events();
  private readonly machines: Map<string, Machine<P>> = new Map();
  private readonly random: Random;
  private readonly listener: Listener;
  private readonly start: (self: string, world: World) => P;

  /**
   * @param start starts a process from the data on its machine's disk
   * @param logSize the least size of a log file, in bytes
   */
  constructor(
    seed: number,
    names: readonly string[],
    start: (self: string, world: World) => P,
    listener: Listener,
    logSize: number = 64 * BLOCK,
  ) {
    [this.seed, this.start, this.listener, this.logSize] = [seed, start, listener, logSize];
    this.random = randomOf(seed, 'machines');
    this.network = new Network(randomOf(seed, 'network'));
    for (const name of names) this.add(name);
  }

  /** Adds a machine with an empty disk. */
  add(name: string): void {
    const clock = { rate: 1, ahead: 0 };
    this.machines.set(name, {
      name,
      disk: new SimulatedDisk(name, randomOf(this.seed, `${name}.disk`), this.logSize),
      clock,
      run: undefined,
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
    const run: Run<P> = { machine, process: undefined, held: undefined, writes: 0 };
    machine.run = run;
    run.process = this.start(name, this.world(machine, run));
    this.listener.handled(name);
  }

  /** Cuts the machine's power, which ends its process and may undo unsynced changes. */
  crash(name: string): void {
    const machine = this.machine(name);
    machine.disk.losePower();
    this.end(machine, undefined);
  }

  disk(name: string): DiskContents {
    return this.machine(name).disk;
  }

  /** Copies the machine's disk at one moment. */
  directory(name: string): DirectoryCopy {
    const { disk, identity } = this.machine(name);
    return { ...disk.copy(), identity };
  }

  /** See `SimulatedDisk.loseDirectory`. */
  loseDirectory(name: string): void {
    this.machine(name).disk.loseDirectory();
  }

  writeIdentity(name: string, identity: Identity): void {
    this.machine(name).identity = identity;
  }

  /** Kills the machine's process, and replaces its disk with a copy. */
  replaceDirectory(name: string, directory: DirectoryCopy): void {
    const machine = this.machine(name);
    this.end(machine, undefined);
    machine.identity = directory.identity;
    machine.disk.replace(directory);
  }

  /** Pauses the machine's process. Its events are delivered when it resumes. */
  pause(name: string, milliseconds: number): void {
    const { run } = this.machine(name);
    if (run === undefined || run.held !== undefined) return;
    run.held = [];
    this.events.push(this.time + milliseconds, undefined, () => this.resume(run));
  }

  /** Injects a fault into one of the machine's next file calls. */
  failWrite(name: string, fault: WriteFault): void {
    this.machine(name).disk.fault = fault;
  }

  /** Sets the speed of a machine's clocks and the offset of its wall-clock time. */
  setClock(name: string, { rate, ahead }: Partial<Clock>): void {
    const machine = this.machine(name);
    // Set the rate before the simulation starts, because a later change would make the clock jump.
    machine.clock = { rate: rate ?? machine.clock.rate, ahead: ahead ?? machine.clock.ahead };
  }

  /** Sets a machine's wall-clock time, however far its clock has drifted. */
  setDate(name: string, date: number): void {
    this.setClock(name, { ahead: date - EPOCH - this.time * this.machine(name).clock.rate });
  }

  /** Starts or resumes every process, and cancels pending write faults. Clocks are not changed. */
  mend(): void {
    for (const machine of this.machines.values()) {
      machine.disk.fault = undefined;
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

  /** The environment as one run of a process sees it. */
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
    const { disk, chunks } = machine.disk.open(this.diskUser(machine, run));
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
        ...disk,
        write: (changes, done) => {
          if (machine.run !== run) return;
          run.writes += 1;
          disk.write(changes, (error) => {
            run.writes -= 1;
            done(error);
          });
        },
      },
      chunks,
      // The page cache outlives a process that stops itself.
      fail: (error) => this.end(machine, error),
    };
  }

  private diskUser(machine: Machine<P>, run: Run<P>): DiskUser {
    return {
      now: () => this.time,
      after: (milliseconds, f) => {
        let isOn = true;
        this.after(milliseconds, () => {
          if (isOn && machine.run === run) f();
        });
        return () => {
          isOn = false;
        };
      },
      latency: () => this.latency,
      tell: (milliseconds, f) => this.events.push(this.time + milliseconds, run, f),
      crash: () => this.crash(machine.name),
    };
  }
}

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
