/** Compares the journals and disputes of several members with spec/safeguards/Digests.tla. */
import { expect, it } from 'vitest';
import { Checksums } from '../../../../../src/node/server/checksums/checksums.ts';
import {
  type Digester,
  DivergenceError,
} from '../../../../../src/node/server/checksums/digester.ts';
import { Disputes } from '../../../../../src/node/server/checksums/disputes.ts';
import { Journal } from '../../../../../src/node/server/checksums/journal.ts';
import type { PeerMessage } from '../../../../../src/node/server/world/messages.ts';
import { type Random, randomOf } from '../../../../../src/replica/random.ts';
import type { Records } from '../../../../../src/replica/records.ts';
import { SEED } from '../../../../seed.ts';
import { expectValid, type Line } from './validate.ts';

/** In heartbeats. */
const ELECTION = 6;
const NOTHING = { samples: [], compared: 0 };
const digests = { outcome: NOTHING, state: NOTHING, since: 0, support: 0, wantsAnswer: true };
const QUESTION: PeerMessage = { kind: 'digests', digests };

/** A command's outcome and the state after it are one number, which is its own checksum. */
const digester: Digester<number, number> = {
  isOn: true,
  *outcome(response) {
    yield;
    return { digest: response };
  },
  *state(digest) {
    yield;
    return { digest, cost: 1 };
  },
  isImmutable: () => true,
  warn: () => {},
};

class Member {
  readonly i: number;
  digest = 0;
  stopped = 'no';
  readonly digests: Checksums<number, number>;
  /** The latest statement of each other member. */
  private readonly heard: Map<Member, PeerMessage> = new Map();
  private said: PeerMessage = QUESTION;
  private disk: Records = [];

  constructor(i: number, voters: readonly number[]) {
    this.i = i;
    const journal = new Journal(digester, [], { now: () => 0 });
    const disputes = new Disputes({
      settings: { self: String(i), heartbeat: 1, election: ELECTION },
      journal,
      // Some members start at the same time, so that their names break the tie.
      since: Math.floor(i / 2),
      voters: () => voters.map(String),
      send: (_, said) => Object.assign(this, { said }),
      warn: () => {},
    });
    this.digests = new Checksums(journal, disputes, {
      commands: () => Math.sign(this.digest),
      value: () => this.digest,
    });
  }

  /** Applies the command, or applies it again with the journal that a restart would load. */
  apply(d: number): Line {
    const isReplay = this.digest !== 0;
    const journal = isReplay
      ? new Journal(digester, this.disk, { now: () => 0 })
      : this.digests.journal;
    this.digest ||= d;
    this.stopOnError('replay', () => [...journal.applied(1, d, { response: d })]);
    return this.finish({ action: isReplay ? 'Replay' : 'Apply', d });
  }

  hear(other: Member): Line {
    // An unknown server's question gets the whole statement, and changes nothing.
    other.digests.disputes.heard('stranger', QUESTION);
    this.heard.set(other, other.said);
    this.digests.disputes.heard(String(other.i), other.said);
    return this.finish({ action: 'Hear', j: other.i });
  }

  wait(): Line {
    for (let beat = 0; beat < 2 * ELECTION; beat++) {
      for (const [other, statement] of this.heard) {
        this.digests.disputes.heard(String(other.i), statement);
        if (other.stopped !== 'no') this.heard.delete(other);
      }
      this.digests.tick(true);
    }
    return this.finish({ action: 'Wait' });
  }

  /** Runs two turns, because a member that loses in one turn stops after the write of the next. */
  private finish(line: Line): Line {
    for (let turn = 0; turn < 2; turn++) {
      this.disk = this.disk.concat(
        this.digests.changes(true, 0).map(({ key, value = '[]' }) => [key, value]),
      );
      this.stopOnError('dispute', () => this.digests.advance());
    }
    return {
      ...line,
      i: this.i,
      seen: { result: { stopped: this.stopped, isInDoubt: this.digests.isInDoubt } },
    };
  }

  private stopOnError(reason: string, work: () => void): void {
    try {
      work();
    } catch (error) {
      if (!(error instanceof DivergenceError)) throw error;
      this.stopped = reason;
    }
  }
}

/** Member 1 is a learner. Some members never start. */
function run(random: Random, voters: readonly number[]): readonly Line[] {
  const members = [1, ...voters]
    .filter(() => random.chance(0.85))
    .map((i) => new Member(i, voters));
  const lines: Line[] = [{ action: 'NewCluster' }];
  for (let step = 0; step < 60; step++) {
    const running = members.filter(({ stopped }) => stopped === 'no');
    const a = running[random.below(running.length)];
    const b = running[random.below(running.length)];
    if (a === undefined || b === undefined) break;
    if (random.chance(a.digest === 0 ? 0.3 : 0.02))
      lines.push(a.apply(random.pick([1, 1, 2, 2, 3])));
    else lines.push(a === b ? a.wait() : a.hear(b));
  }
  return lines;
}

it('in 100 random runs of four voters and a learner with differing outcomes, members stop exactly as Digests.tla specifies', () => {
  const random = randomOf(SEED, 'disputes');
  const Voters = [2, 3, 4, 5];
  const lines = Array.from({ length: 100 }, () => run(random, Voters)).flat();
  expectValid('spec/safeguards/TraceDigests.tla', { Voters }, [
    [{ action: 'Restart', seen: { result: [] } }, ...lines],
  ]);
  for (const reason of ['dispute', 'replay'])
    expect(JSON.stringify(lines)).toContain(`"stopped":"${reason}"`);
});
