import { type Random, randomOf } from '../../../replica/random.ts';
import type { Envelope } from '../world/envelope.ts';
import type { Cancel, Change, Key, World } from '../world/world.ts';

/**
 * Machines on a clock, a network and disks that a program has: what runs on them cannot tell, but everything follows from a seed. One event
 * happens at a time, and takes no time.
 */

/** How messages fare between two machines. Times are in milliseconds. */
export interface Conditions {
  /** The least and the most time that a message takes; most are nearer to the least. */
  readonly least: number;
  readonly most: number;
  readonly loss: number;
  readonly duplication: number;
  /** So often a message takes up to `late`: others overtake it, and it comes when nobody waits for it any more. */
  readonly lateness: number;
  readonly late: number;
}

/** A network of one room. */
export const CALM: Conditions = { least: 0.1, most: 1, loss: 0, duplication: 0, lateness: 0, late: 0 };

/** Who reaches whom, and when. */
export class Network {
  conditions: Conditions = CALM;
  /** The ways that are cut, as `from>to`, and by how many partitions. */
  private readonly cuts: Map<string, number> = new Map();
  private readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  /** Cuts the ways; @returns what mends them, and may be called more than once */
  cut(ways: readonly (readonly [from: string, to: string])[]): () => void {
    for (const [from, to] of ways) this.count(from, to, 1);
    let isCut = true;
    return () => {
      if (isCut) for (const [from, to] of ways) this.count(from, to, -1);
      isCut = false;
    };
  }

  /** After how many milliseconds each copy of a message arrives; none: it is lost. */
  delays(from: string, to: string): readonly number[] {
    const { loss, duplication } = this.conditions;
    if (this.cuts.size > 0 && (this.cuts.get(`${from}>${to}`) ?? 0) > 0) return [];
    if (this.random.chance(loss)) return [];
    return this.random.chance(duplication) ? [this.delay(), this.delay()] : [this.delay()];
  }

  private count(from: string, to: string, by: number): void {
    const way = `${from}>${to}`;
    const count = (this.cuts.get(way) ?? 0) + by;
    if (count === 0) this.cuts.delete(way);
    else this.cuts.set(way, count);
  }

  private delay(): number {
    const { least, most, lateness, late } = this.conditions;
    if (this.random.chance(lateness)) return this.random.between(most, late);
    return least + (most - least) * this.random.next() ** 3;
  }
}

/** What runs on a machine, as far as the machines have to know it. */
export interface Process {
  receive(from: string, envelopes: readonly Envelope[]): void;
}

/** What the machines tell of themselves. */
interface Listener {
  /** Something has happened to the process of a machine, and it has done all that it does at once. */
  handled(machine: string): void;
  /** A process has ended; by itself where there is an error. */
  ended(machine: string, error: Error | undefined): void;
}

/** The time that a machine's clocks show: they may run fast or slow, and what it says of the date may jump. */
interface Clock {
  readonly rate: number;
  readonly ahead: number;
}

/** What a process is told of a write that has failed. */
export class DiskFault extends Error {}

/** One run of a process, from its start to its end. */
interface Run<P> {
  readonly machine: Machine<P>;
  process: P | undefined;
  /** What would have happened while the process stands still; `undefined`: it does not. */
  held: Pick<Due<Run<P>>, 'f'>[] | undefined;
  /** Writes that are on their way to the disk, one after another: when the last of them will be made. */
  writes: number;
  written: number;
}

interface Machine<P> {
  readonly name: string;
  readonly records: Records;
  clock: Clock;
  run: Run<P> | undefined;
  /** What is wrong with the next write. */
  fault: WriteFault | undefined;
  starts: number;
}

/** Milliseconds from 1970 to the begin of the simulated time. */
const EPOCH = 1_700_000_000_000;

export class Machines<P extends Process> {
  readonly network: Network;
  /** Milliseconds that a write to a disk takes, least and most. */
  latency: readonly [least: number, most: number] = [0.1, 2];
  private time = 0;
  private readonly seed: number;
  private readonly events: Events<Run<P>> = new Events();
  private readonly machines: Map<string, Machine<P>> = new Map();
  private readonly random: Random;
  private readonly listener: Listener;
  private readonly start: (self: string, world: World) => P;

  /** @param start starts a process on a machine, from what is on its disk */
  constructor(seed: number, names: readonly string[], start: (self: string, world: World) => P, listener: Listener) {
    [this.seed, this.start, this.listener] = [seed, start, listener];
    this.random = randomOf(seed, 'machines');
    this.network = new Network(randomOf(seed, 'network'));
    for (const name of names) this.add(name);
  }

  /** One more machine, with an empty disk. */
  add(name: string): void {
    const clock = { rate: 1, ahead: 0 };
    this.machines.set(name, { name, records: new Records(), clock, run: undefined, fault: undefined, starts: 0 });
  }

  /** Milliseconds since the begin. */
  get now(): number {
    return this.time;
  }

  get names(): readonly string[] {
    return [...this.machines.keys()];
  }

  /** What runs on a machine; `undefined`: nothing. */
  process(name: string): P | undefined {
    return this.machines.get(name)?.run?.process;
  }

  /** Is a write of the machine's process on its way to the disk? */
  isWriting(name: string): boolean {
    return (this.machines.get(name)?.run?.writes ?? 0) > 0;
  }

  /** Starts the machine's process, unless it runs. @throws Error where the process does not start */
  boot(name: string): void {
    const machine = this.machine(name);
    if (machine.run !== undefined) return;
    machine.starts += 1;
    const run: Run<P> = { machine, process: undefined, held: undefined, writes: 0, written: 0 };
    machine.run = run;
    run.process = this.start(name, this.world(machine, run));
    this.listener.handled(name);
  }

  /** The machine's process ends at once, wherever it is. */
  crash(name: string): void {
    this.end(this.machine(name), undefined);
  }

  /** The machine's process stands still for a while; everything waits for it. */
  pause(name: string, milliseconds: number): void {
    const { run } = this.machine(name);
    if (run === undefined || run.held !== undefined) return;
    run.held = [];
    this.events.push(this.time + milliseconds, undefined, () => this.resume(run));
  }

  /** What is wrong with the machine's next write. */
  failWrite(name: string, fault: WriteFault): void {
    this.machine(name).fault = fault;
  }

  /** Sets how fast a machine's clocks run, and by how much its date is ahead. */
  setClock(name: string, { rate, ahead }: Partial<Clock>): void {
    const machine = this.machine(name);
    // The rate is that of a whole run of the simulation: a clock that changed it in between would jump.
    machine.clock = { rate: rate ?? machine.clock.rate, ahead: ahead ?? machine.clock.ahead };
  }

  /** Every machine runs, nothing stands still, and no write fails. Clocks stay as they are. */
  mend(): void {
    for (const machine of this.machines.values()) {
      machine.fault = undefined;
      if (machine.run !== undefined) this.resume(machine.run);
      else this.boot(machine.name);
    }
  }

  /** Something happens in the world outside, after so many milliseconds. */
  after(milliseconds: number, f: () => void): void {
    this.events.push(this.time + milliseconds, undefined, f);
  }

  /** Something happens to the process that runs on a machine now; or it never does, if that ends before. */
  tell(name: string, f: (process: P) => void): void {
    const { run } = this.machine(name);
    if (run !== undefined) this.events.push(this.time, run, () => void (run.process === undefined || f(run.process)));
  }

  /** Lets the next event happen. @returns false if there is none before `end` */
  step(end: number = Number.POSITIVE_INFINITY): boolean {
    const next = this.events.next();
    if (next === undefined || next > end) return false;
    const due = this.events.pop();
    if (due === undefined) return false;
    this.time = due.at;
    this.happen(due);
    return true;
  }

  /** Lets so many milliseconds pass. */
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

  /** Whatever runs on the machine when the message arrives gets it. */
  private deliver(from: string, to: string, text: string, delay: number): void {
    const machine = this.machines.get(to);
    if (machine === undefined) return;
    this.after(delay, () => {
      const { run } = machine;
      if (run !== undefined) this.happen({ run, f: () => run.process?.receive(from, JSON.parse(text)) });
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
      // What comes in within a moment is taken in the same turn, or in the next.
      soon: (f) => void this.events.push(this.time + this.random.next() * 0.05, run, f),
      send: (to, envelopes) => {
        if (machine.run !== run) return;
        const text = JSON.stringify(envelopes);
        for (const delay of this.network.delays(machine.name, to)) this.deliver(machine.name, to, text, delay);
      },
      disk: {
        read: () => machine.records.read(),
        write: (changes, done) => this.write(machine, run, changes, done),
        close: () => {},
      },
      fail: (error) => this.end(machine, error),
    };
  }

  /**
   * A write has a moment at which it is made, and a later one at which the process is told. A crash between the two leaves behind what nobody
   * knows of.
   */
  private write(machine: Machine<P>, run: Run<P>, changes: readonly Change[], done: (error?: Error) => void): void {
    if (machine.run !== run) return;
    const { fault } = machine;
    machine.fault = undefined;
    run.writes += 1;
    if (fault?.type === 'crash-before') return this.after(0, () => this.endRun(machine, run));
    const [least, most] = this.latency;
    run.written = Math.max(this.time, run.written) + this.random.between(least, most) + (fault?.type === 'stall' ? fault.for : 0);
    const made = run.written - this.time;
    const told = made + this.random.between(0, least);
    const isMade = fault?.type !== 'error' || fault.isMade;
    this.after(made, () => {
      // The disk is not told of a process that stands still, but of one that ended it is.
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

/** What is on the disk of a machine: it outlives the processes that run there. */
class Records {
  private readonly records: Map<string, readonly [Key, string]> = new Map();

  read(): readonly (readonly [Key, string])[] {
    return [...this.records.values()].sort(
      ([a], [b]) => a.group - b.group || (a.part < b.part ? -1 : a.part > b.part ? 1 : a.index - b.index),
    );
  }

  /** All of the changes: src/node/server/disk writes them as one record. */
  apply(changes: readonly Change[]): void {
    for (const { key, value } of changes) {
      const id = `${key.group}/${key.part}/${key.index}`;
      if (value === undefined) this.records.delete(id);
      else this.records.set(id, [key, value]);
    }
  }
}

/** What a disk does wrong at a write, once. */
export type WriteFault =
  /** The machine loses its power: before anything is written; or when all is, and nobody was told. */
  | { readonly type: 'crash-before' | 'crash-after' }
  /** The write ends with an error, and whether it was made is not known. */
  | { readonly type: 'error'; readonly isMade: boolean }
  /** The write takes so many milliseconds more. */
  | { readonly type: 'stall'; readonly for: number };

/** Events in the order of their time, and first come, first served where that is the same: a binary heap. */

/** Something that will happen. `R`: the run of a process. */
interface Due<R> {
  readonly at: number;
  readonly order: number;
  /** What it happens to; `undefined`: it happens in the world outside. */
  readonly run: R | undefined;
  readonly f: () => void;
}

function isBefore(a: Due<unknown>, b: Due<unknown>): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}

class Events<R> {
  private readonly heap: Due<R>[] = [];
  private order = 0;

  get size(): number {
    return this.heap.length;
  }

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

  /** When the next one is; `undefined`: there is none. */
  next(): number | undefined {
    return this.heap[0]?.at;
  }

  pop(): Due<R> | undefined {
    const { heap } = this;
    const [first] = heap;
    const last = heap.pop();
    if (first === undefined || last === undefined || heap.length === 0) return first;
    this.sink(last);
    return first;
  }

  /** Puts an element into the place of the first one, and then where it belongs. */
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
