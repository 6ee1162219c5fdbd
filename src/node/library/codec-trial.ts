import { agree, type Sample, sampleOf } from '../server/checksums/track.ts';
import { cloneJson, type Fault } from '../server/values/json.ts';
import { messageOf } from '../server/world/errors.ts';
import { runAll } from '../server/world/steps.ts';
import { outcomeHashes, SMALL } from './codec-checksum.ts';
import { type InvalidValueError, unfaithful } from './errors.ts';
import { areEntangled, isSameLayout, layoutOf } from './layout.ts';
import { type Box, type Codec, type Executed, execute, type Machine } from './machine.ts';
import { restored, stateDifference } from './same-state.ts';
import { kindOf, type Schedule } from './schedule.ts';

/**
 * Correct codecs often change a state's layout (see layout.ts), so a comparison cannot refuse that.
 * Such a codec is wrong only if `apply` depends on the change. A trial finds out by applying a
 * command both to the state and to its restored copy.
 */

/**
 * A check uses the quota of its kind of command in proportion to the state's size, because a tiny
 * state costs little and often shows nothing. These are the least shares, without and with a second
 * call of `apply`.
 */
const LEAST_SHARE = { compared: 0.01, applied: 0.1 } as const;

export class CodecTrial<S, C> {
  private readonly machine: Machine<S, C>;
  private readonly codec: Codec<S>;
  private readonly schedule: Schedule;
  private readonly report: (loss: InvalidValueError) => void;
  /** The number of commands to skip. A large state is measured again after one for each value. */
  private pause = 0;

  constructor(
    machine: Machine<S, C>,
    codec: Codec<S>,
    schedule: Schedule,
    report: (loss: InvalidValueError) => void,
  ) {
    [this.machine, this.codec, this.schedule, this.report] = [machine, codec, schedule, report];
  }

  /** Executes a command. A trial changes neither its effect nor its exceptions. */
  execute(box: Box<S>, data: unknown, time: number): Executed<S> {
    const isDue = --this.pause < 0 && this.schedule.isDue(kindOf(data));
    const copy = isDue ? this.copyToTry(box) : undefined;
    if (copy === undefined) return execute(this.machine, box, data, time);
    // `apply` may change its command.
    const command = cloneJson(data);
    const real = execute(this.machine, box, data, time);
    const fault = this.difference(real, () => execute(this.machine, copy, command, time));
    if (fault !== undefined) {
      this.pause = Number.POSITIVE_INFINITY;
      this.report(unfaithful(fault));
    }
    return real;
  }

  /** Returns the restored copy, if a trial is cheap, safe, and could show something. */
  private copyToTry(box: Box<S>): Box<S> | undefined {
    const { codec } = this;
    try {
      const ours = layoutOf(box.state, codec.contents, SMALL);
      if (ours.size > SMALL) {
        this.pause = ours.size;
        return undefined;
      }
      const { copy } = restored(box.state, codec, 'state');
      // The defaults of `decode` may make the copy larger.
      const theirs = layoutOf(copy, codec.contents, Number.POSITIVE_INFINITY);
      const isWorthTrying = !isSameLayout(ours, theirs) && !areEntangled(ours, theirs);
      const least = isWorthTrying ? LEAST_SHARE.applied : LEAST_SHARE.compared;
      this.schedule.discount(Math.max(least, ours.size / SMALL));
      return isWorthTrying ? { ...box, state: copy } : undefined;
    } catch {
      // Checksums and snapshots report a codec that throws, or that loses a part of the state.
      return undefined;
    }
  }

  private difference(real: Executed<S>, onCopy: () => Executed<S>): Fault | undefined {
    let tried: Executed<S>;
    try {
      tried = onCopy();
    } catch (error) {
      return { path: 'state', message: `throws (${messageOf(error)})` };
    }
    try {
      if (!agree(this.checksumOf(real), this.checksumOf(tried)))
        return { path: 'state', message: 'has another outcome' };
      return this.stateFault(real[0].state, tried[0].state);
    } catch {
      // A later command may mend a state that its codec does not restore, so this is no verdict.
      return undefined;
    }
  }

  private checksumOf([, outcome]: Executed<S>): Sample {
    return sampleOf(0, runAll(outcomeHashes([outcome], this.machine.codec?.result)));
  }

  /** @throws if the states differ, but the codec cannot add its defaults to the real one */
  private stateFault(real: S, tried: S): Fault | undefined {
    const { codec } = this;
    const found = stateDifference({ state: real, codec }, { state: tried, codec }, 'state');
    if (found === undefined) return undefined;
    restored(real, codec, 'state');
    return { path: found.path, message: `leads to another value of ${found.path}` };
  }
}
