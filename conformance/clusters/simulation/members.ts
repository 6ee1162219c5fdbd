import { asGiven } from '../../../src/core/assert.ts';
import { read } from '../../../src/core/index.ts';
import type { Batch } from '../../../src/node/library/batch.ts';
import { RejectedError, StoppedError, TimeoutError } from '../../../src/node/library/errors.ts';
import { type Box, type Codec, encoded, type Machine, type Outcome } from '../../../src/node/library/machine.ts';
import { MemberHandle } from '../../../src/node/library/member.ts';
import { prepare } from '../../../src/node/library/prepare.ts';
import { simulatedHost } from '../../../src/node/library/test-cluster.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import type { ClusterChange } from '../../../src/replica/loop.ts';
import type { Random } from '../../../src/replica/random.ts';
import { isSameData } from './checks/disk.ts';
import { ensure, Violation } from './checks/findings.ts';
import type { Call, Subject } from './checks/replay.ts';
import { anyOf, type Cluster, countRead, deposedIn, leadersOf, type Workload } from './cluster.ts';
import type { Node } from './servers.ts';
import type { UserMachine } from './user-machine.ts';

/** Simulated programs that call the members of `replicate`. */

interface Ticketed {
  readonly ticket: number;
  readonly command: unknown;
}

type Member = MemberHandle<unknown, Ticketed, unknown>;

/** Adds tickets to a machine's commands. The user's `apply` and codec do not see them. A new cluster needs no earlier versions. */
function withTickets(machine: Machine<unknown, unknown>): Machine<unknown, Ticketed> {
  const { command: own, ...codec } = machine.codec ?? {};
  const command: Codec<Ticketed> | undefined = own && {
    encode: (x) => ({ ...x, command: own.encode(x.command) }),
    decode: (x: Ticketed) => ({ ...x, command: own.decode(x.command) }),
  };
  return {
    initial: machine.initial,
    digests: machine.digests !== false,
    apply: (state, x, context) => machine.apply(state, x.command, context),
    codec: { ...codec, ...(command && { command }) },
  };
}

/** @throws Violation if the value would not survive its codec */
function dataOf(value: unknown, codec: Codec<unknown> | undefined, name: string): unknown {
  if (value === undefined || codec === undefined) return value;
  const data = encoded(value, codec, name);
  if (data.fault !== undefined) throw new Violation('safety', 'CodecRestores', data.fault.message);
  return data.copy;
}

export function librarySubject({ machine }: UserMachine): Subject<Box<unknown>, Batch, readonly Outcome[]> {
  return {
    app: () => prepare(withTickets(machine)).app,
    contents: ({ state }) => dataOf(state, machine.codec?.state, 'state'),
    tickets: (batch) => batch.flatMap((x) => read.index(read.peek(x, 'ticket')) ?? []),
    results: (outcomes) => outcomes,
  };
}

interface Work {
  readonly user: UserMachine;
  /** The maximum pause between two calls of a program, and the time limit of most calls, in milliseconds. */
  readonly pause: number;
  readonly timeout: number;
}

export class Members implements Workload {
  answered = 0;
  unanswered = 0;
  waiting = 0;
  private readonly cluster: Cluster;
  private readonly work: Work;
  private readonly random: Random;
  private readonly members: Map<string, Member> = new Map();
  private hasSettled = false;
  private isOver = false;

  constructor(cluster: Cluster, work: Work, random: Random) {
    [this.cluster, this.work, this.random] = [cluster, work, random];
    for (let n = 0; n <= cluster.machines.names.length; n++) this.scheduleNext();
  }

  takeSettled(): boolean {
    const { hasSettled } = this;
    this.hasSettled = false;
    return hasSettled;
  }

  started(name: string, { server }: Node, world: World): void {
    const settled = (): void => {
      this.hasSettled = true;
    };
    // A member stops only after a failure, which has already ended its process.
    const host = simulatedHost<unknown>(
      asGiven(server),
      world,
      () => settled,
      () => {},
    );
    const member: Member = new MemberHandle(name, prepare(withTickets(this.work.user.machine)), host, this.work.timeout);
    member.on('error', () => {});
    this.members.set(name, member);
  }

  ended(name: string): void {
    this.members.get(name)?.halt(`${name} has crashed`);
  }

  end(): void {
    this.isOver = true;
  }

  readAll(): void {
    for (const { name } of leadersOf(this.cluster.machines, 0)) this.at(name, (member) => this.read(member));
  }

  probe(name: string, _: number, kind: 'read' | 'write'): void {
    if (!this.isOver) this.at(name, (member) => this[kind](member));
  }

  change(change: ClusterChange): boolean {
    if (change.type === 'ChangeVoters') return false;
    const { type, j } = change;
    const { machines, watch, say } = this.cluster;
    this.at(anyOf(machines.names, this.random) ?? '', async (member) => {
      const [options, since] = [{ timeout: this.random.between(100, 1000) }, watch.configurationsOf(0).length - 1];
      say(`${member.name} is asked for the change ${type} ${j}`);
      try {
        if (type === 'TransferLeadership') return await member.transferLeadership(j, options);
        if (type === 'AddLearner') return await member.addMember(j, '', { ...options, learner: true });
        await (type === 'AddServer' ? member.addMember(j, '', options) : member.removeMember(j, options));
      } catch (error) {
        if (error instanceof RejectedError || isUnanswered(error)) return;
        throw error;
      }
      const isMade = watch
        .configurationsOf(0)
        .slice(since)
        .some((voters) => voters.includes(j) === (type === 'AddServer'));
      ensure(isMade, 'AnswerIsCommitted', () => `${member.name} reports that the change ${type} ${j} is made, but it is not committed`);
    });
    return true;
  }

  /** Runs a program on a member's machine. Its exceptions end the run. */
  private at(name: string, program: (member: Member) => Promise<void>): void {
    const { machines } = this.cluster;
    machines.tell(name, async () => {
      const member = this.members.get(name);
      this.waiting += 1;
      // The member may refuse the call at once.
      this.hasSettled = true;
      try {
        if (member !== undefined) await program(member);
      } catch (error) {
        machines.after(0, () => {
          throw error;
        });
      }
      this.waiting -= 1;
    });
  }

  /** Programs do not wait for their answers, so the calls of a member overlap. */
  private scheduleNext(): void {
    const { random } = this;
    const { machines } = this.cluster;
    machines.after(random.between(0, 2 * this.work.pause), () => {
      if (this.isOver) return;
      const name = anyOf(machines.names, random) ?? '';
      do this.probe(name, 0, random.chance(0.4) ? 'read' : 'write');
      while (random.chance(0.3));
      this.scheduleNext();
    });
  }

  private async read(member: Member): Promise<void> {
    const call = this.cluster.begin(0, member.name);
    countRead(this.cluster, 0, member.name);
    try {
      const seen = await member.read((state) => JSON.stringify(dataOf(state, this.work.user.machine.codec?.state, 'state')));
      call.read((contents) => isSameData(seen, JSON.stringify(contents)));
      this.countAnswer();
    } catch (error) {
      this.failed(call, error);
    }
  }

  private async write(member: Member): Promise<void> {
    const { cluster, random, work } = this;
    const command = work.user.command(random.next, member.state);
    const call = cluster.begin(0, member.name, member);
    // Short time limits end calls at every stage.
    const timeout = random.chance(0.15) ? random.between(0.01, 20) : undefined;
    let outcome: Outcome;
    try {
      outcome = {
        result: dataOf(await member.submit({ ticket: call.ticket, command }, { timeout }), work.user.machine.codec?.result, 'result'),
      };
    } catch (error) {
      if (!(error instanceof RejectedError)) return this.failed(call, error);
      outcome = { rejected: error.message };
    }
    call.wrote((expected) => isSameData(JSON.stringify(outcome), JSON.stringify(expected)));
    this.countAnswer();
    for (const name of deposedIn(cluster, 0)) this.probe(name, 0, 'read');
  }

  private countAnswer(): void {
    this.answered += 1;
    this.cluster.findings.count('library-call-answered');
  }

  private failed(call: Call, error: unknown): void {
    if (!isUnanswered(error)) throw error;
    if (!error.mayHaveApplied) call.refused();
    this.unanswered += 1;
  }
}

function isUnanswered(error: unknown): error is TimeoutError | StoppedError {
  return error instanceof TimeoutError || error instanceof StoppedError;
}
