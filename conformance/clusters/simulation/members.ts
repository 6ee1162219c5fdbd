import { asGiven } from '../../../src/core/assert.ts';
import { read } from '../../../src/core/index.ts';
import { parsed } from '../../../src/core/json.ts';
import type { Batch } from '../../../src/node/library/batch.ts';
import {
  InvalidValueError,
  RejectedError,
  StoppedError,
  TimeoutError,
} from '../../../src/node/library/errors.ts';
import { type Box, type Codec, encoded, type Outcome } from '../../../src/node/library/machine.ts';
import { MemberHandle } from '../../../src/node/library/member.ts';
import { prepare } from '../../../src/node/library/prepare.ts';
import { checkedData } from '../../../src/node/library/saving.ts';
import { simulatedHost } from '../../../src/node/library/test-cluster.ts';
import { messageOf } from '../../../src/node/server/world/errors.ts';
import type { World } from '../../../src/node/server/world/world.ts';
import { membersOf } from '../../../src/replica/elections.ts';
import type { ClusterChange } from '../../../src/replica/loop.ts';
import type { Random } from '../../../src/replica/random.ts';
import type { Addresses } from './addresses.ts';
import { isSameData } from './checks/disk.ts';
import { ensure, Violation } from './checks/findings.ts';
import type { Call, Subject } from './checks/replay.ts';
import { valueDifference } from './checks/user-values.ts';
import {
  anyOf,
  type Cluster,
  countRead,
  deposedIn,
  leadersOf,
  type Node,
  type Workload,
} from './cluster.ts';
import type { UserMachine } from './user-machine.ts';
import { inVersion, LAST_VERSION, type Ticketed, unlabelled } from './versions.ts';

/** Simulated programs that call the members of `replicate`. */

/** A way to read a member's state. */
type Look = (stateText: (state: unknown) => string, call: Call) => Promise<string>;

type Member = MemberHandle<unknown, Ticketed, unknown>;

/** @throws Violation if the value would not survive its codec */
function dataOf(value: unknown, codec: Codec<unknown> | undefined, name: string): unknown {
  if (value === undefined || codec === undefined) return value;
  try {
    if (name === 'state') return checkedData(value, codec, name);
    const data = encoded(value, codec, name);
    if (data.fault !== undefined) throw new InvalidValueError(data.fault);
    return data.copy;
  } catch (error) {
    throw new Violation('safety', 'CodecRestores', messageOf(error));
  }
}

/** The caller's result has the defaults that `decode` adds, and the replay's result lacks them. */
function isSameOutcome(
  outcome: Outcome,
  expected: unknown,
  codec: Codec<unknown> | undefined,
): boolean {
  return outcome.result === undefined || codec === undefined
    ? isSameData(JSON.stringify(outcome), JSON.stringify(expected))
    : valueDifference(outcome.result, read.peek(expected, 'result'), codec, 'result') === undefined;
}

export function librarySubject({
  machine,
}: UserMachine): Subject<Box<unknown>, Batch, readonly Outcome[]> {
  return {
    lastVersion: LAST_VERSION,
    app: (version) => prepare(inVersion(machine, version)).app,
    versionOf: ({ isLocal, version = 1 }) => (isLocal ? undefined : version),
    contents: ({ state }) => dataOf(unlabelled(state), machine.codec?.state, 'state'),
    codec: machine.codec?.state,
    tickets: (batch) => batch.flatMap((x) => read.index(read.peek(x, 'ticket')) ?? []),
    results: (outcomes) =>
      outcomes.map((outcome) => ({ ...outcome, result: unlabelled(outcome.result) })),
  };
}

/** Milliseconds between two calls of `changeAddress` for one move. */
const MOVE_MS = 500;

export function linesOf(pieces: Iterable<unknown>): readonly string[] {
  return [...pieces].filter((piece) => piece !== undefined).map((piece) => JSON.stringify(piece));
}

export class Members implements Workload {
  answered = 0;
  unanswered = 0;
  waiting = 0;
  private readonly cluster: Cluster;
  private readonly user: UserMachine;
  private readonly addresses: Addresses | undefined;
  private readonly random: Random;
  private readonly members: Map<string, Member> = new Map();
  /** The lines of the exports under way, by path. */
  private readonly files: Map<string, readonly string[]> = new Map();
  private readonly moving: Set<string> = new Set();
  private hasSettled = false;
  private isOver = false;

  constructor(cluster: Cluster, user: UserMachine, addresses: Addresses | undefined) {
    [this.cluster, this.user, this.addresses] = [cluster, user, addresses];
    this.random = cluster.random('clients');
    for (let n = 0; n <= cluster.machines.names.length; n++) this.scheduleNext();
  }

  takeSettled(): boolean {
    const { hasSettled } = this;
    this.hasSettled = false;
    return hasSettled;
  }

  started(name: string, { server, directory }: Node, world: World, version: number): void {
    const settled = (): void => {
      this.hasSettled = true;
    };
    // A member stops only after a failure, which has already ended its process.
    const host = simulatedHost<unknown>(
      asGiven(server),
      world,
      () => settled,
      async (halt) => halt(),
    );
    const keepExport = async (path: string, pieces: Iterable<unknown>): Promise<void> =>
      void this.files.set(path, linesOf(pieces));
    const prepared = prepare(inVersion(this.user.machine, version));
    const timeout = this.cluster.mix.server.gateway.patience;
    const member: Member = new MemberHandle(
      name,
      prepared,
      { ...host, keepExport, ...(directory && { directory }) },
      timeout,
    );
    member.on('error', () => {});
    this.members.set(name, member);
    // This read meets a member that is still applying its log.
    this.probe(name, 0, 'read');
  }

  ended(name: string): void {
    this.members.get(name)?.halt(`${name} has crashed`);
  }

  end(): void {
    this.isOver = true;
  }

  readAll(): void {
    for (const { name } of leadersOf(this.cluster.machines, 0))
      this.at(name, (member) => this.read(member));
  }

  probe(name: string, _: number, kind: 'read' | 'write'): void {
    if (!this.isOver && !this.cluster.isRestoring) this.at(name, (member) => this[kind](member));
  }

  writeLarge(name: string, padding: string, done: (isAnswered: boolean) => void): void {
    this.at(name, async (member) => done(await this.submit(member, padding)));
  }

  change(change: ClusterChange): boolean {
    if (change.type === 'ChangeVoters') return false;
    const { type, j } = change;
    const { machines, watch, say } = this.cluster;
    const address = this.addresses?.of(j) ?? j;
    this.at(anyOf(machines.names, this.random) ?? '', async (member) => {
      const options = { timeout: this.random.between(100, 1000) };
      const since = watch.configurationsOf(0).length - 1;
      say(`${member.name} is asked for the change ${type} ${j}`);
      try {
        if (type === 'TransferLeadership') return await member.transferLeadership(j, options);
        if (type === 'AddLearner')
          return await member.addMember(j, address, { ...options, learner: true });
        await (type === 'AddServer'
          ? member.addMember(j, address, options)
          : member.removeMember(j, options));
      } catch (error) {
        return rethrowUnexpected(error);
      }
      const isMade = watch
        .configurationsOf(0)
        .slice(since)
        .some((voters) => voters.includes(j) === (type === 'AddServer'));
      ensure(
        isMade,
        'AnswerIsCommitted',
        () =>
          `${member.name} reports that the change ${type} ${j} is made, but it is not committed`,
      );
    });
    return true;
  }

  /**
   * An export must contain a state that a read could have seen.
   * @param load restores that state from the file's lines
   */
  export(name: string, load: (lines: readonly string[]) => Box<unknown>): void {
    this.at(name, async (member) => {
      let isOver = false;
      this.cluster.happened('export', `${name} exports its state`, () => isOver);
      await this.read(member, async (stateText, { ticket }) => {
        const path = String(ticket);
        try {
          await member.exportSnapshot(path);
          return stateText(load(this.files.get(path) ?? []).state);
        } finally {
          this.files.delete(path);
        }
      });
      isOver = true;
    });
  }

  snapshot(name: string, done: () => void): void {
    this.at(name, (member) =>
      member.snapshot({ timeout: Number.POSITIVE_INFINITY }).then(done, rethrowUnexpected),
    );
  }

  /**
   * Restarts a member at another address, and calls `changeAddress` on any members until a call
   * succeeds.
   */
  move(): void {
    const { cluster, random, moving, addresses } = this;
    const { machines } = cluster;
    const name = anyOf(machines.names, random) ?? '';
    if (addresses === undefined || moving.has(name)) return;
    const isMember = leadersOf(machines, 0).some((view) => membersOf(view).includes(name));
    if (!isMember) return;
    addresses.move(name);
    moving.add(name);
    const address = addresses.of(name);
    let isMoved = false;
    cluster.happened('move', `${name} moves to ${address}`, () => isMoved);
    const announce = (): void => {
      if (isMoved) return void moving.delete(name);
      const moved = (): void => {
        isMoved = true;
      };
      this.at(anyOf(machines.names, random) ?? '', async (member) => {
        if (address === addresses.of(name))
          await member
            .changeAddress(name, address, { timeout: MOVE_MS / 2 })
            .then(moved, rethrowUnexpected);
      });
      machines.after(MOVE_MS, announce);
    };
    announce();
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
    machines.after(random.between(0, 2 * this.cluster.mix.pause), () => {
      if (this.isOver) return;
      const name = anyOf(machines.names, random) ?? '';
      do this.probe(name, 0, random.chance(0.4) ? 'read' : 'write');
      while (random.chance(0.3));
      this.scheduleNext();
    });
  }

  private async read(
    member: Member,
    look: Look = (stateText) => member.read(stateText),
  ): Promise<void> {
    const call = this.cluster.replayOf(0).begin(member.name);
    countRead(this.cluster, 0, member.name);
    try {
      const seen = await look(
        (state) =>
          JSON.stringify(dataOf(unlabelled(state), this.user.machine.codec?.state, 'state')),
        call,
      );
      const codec = this.user.machine.codec?.state;
      call.read(
        (contents) => valueDifference(parsed(seen), contents, codec, 'state') === undefined,
      );
      this.countAnswer();
    } catch (error) {
      this.failed(call, error);
    }
  }

  private async write(member: Member): Promise<void> {
    await this.submit(member);
  }

  /**
   * Returns whether the command was answered.
   * @param largePadding makes it a command of `writeLarge`, which always gets the full time limit
   */
  private async submit(member: Member, largePadding?: string): Promise<boolean> {
    const { cluster, random, user } = this;
    const command = user.command(random.next, unlabelled(member.state));
    const call = cluster.replayOf(0).begin(member.name, member);
    // Short time limits end calls at every stage.
    const isHasty = largePadding === undefined && random.chance(0.15);
    const timeout = isHasty ? random.between(0.01, 20) : undefined;
    const padding = largePadding ?? cluster.padding?.();
    let outcome: Outcome;
    try {
      const result = await member.submit(
        { ticket: call.ticket, command, ...(padding !== undefined && { padding }) },
        { timeout },
      );
      outcome = { result: dataOf(result, user.machine.codec?.result, 'result') };
    } catch (error) {
      if (!(error instanceof RejectedError)) {
        this.failed(call, error);
        return false;
      }
      outcome = { rejected: error.message };
    }
    call.wrote((expected) => isSameOutcome(outcome, expected, user.machine.codec?.result));
    this.countAnswer();
    // The other members may not have applied the command yet.
    const deposed = deposedIn(cluster, 0);
    for (const name of cluster.machines.names)
      if (deposed.includes(name) || random.chance(0.1)) this.probe(name, 0, 'read');
    return true;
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

function rethrowUnexpected(error: unknown): void {
  if (!(error instanceof RejectedError || isUnanswered(error))) throw error;
}

function isUnanswered(error: unknown): error is TimeoutError | StoppedError {
  return error instanceof TimeoutError || error instanceof StoppedError;
}
