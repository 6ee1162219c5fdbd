import {
  type Assembly,
  andThen,
  type Course as CourseOf,
  compare,
  inTurn,
  type List,
  moveOf,
  none,
  type Observed,
  type Observer,
  type Outcome,
  observerOfActions,
  observerOfEvents,
  type Protocol,
  read,
  received,
  type System,
  type Taken as TakenBy,
  take as takeIfEnabled,
  unlessRefused,
  within,
} from '../core/index.ts';
import { decode as decodePlain, members, positive } from './decode.ts';
import { initHistory, remember as rememberPlain } from './history.ts';
import { Base, IsSettled, LastChange, LastSlot, StepDown, VoteOf } from './log.ts';
import { delivery, isBetweenReplicas, multiPaxos as plain, sender } from './next.ts';
import { protocol as plainProtocol } from './protocol.ts';
import { type MultiPaxosEvent, type MultiPaxosStepAction, multiPaxosStep as plainStep, step as stepPlainly } from './step.ts';
import type {
  HeartbeatReply,
  Msg1a,
  MultiPaxosAction,
  MultiPaxosConfig,
  MultiPaxosDurable,
  MultiPaxosHistory,
  MultiPaxosInput,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  Slot,
  Snapshot,
  Value,
  Vote,
} from './types.ts';

/**
 * MultiPaxos with snapshots: the actions of spec/multi-paxos/MultiPaxosSnapshots.tla, with its names, and what the package has without them, under the same
 * names. It stands apart because programs that do without them name all messages, inputs, actions and events that there are.
 */

/** An element of `copies`: the snapshot of a replica, for another one. */
export interface SnapshotMessage extends Snapshot {
  readonly type: 'Snapshot';
  readonly to: string;
  readonly from: string;
}

export type Message = MultiPaxosMessage | SnapshotMessage;

/** What snapshots add to what a replica can be asked to do. */
export type SnapshotInput =
  /** `machine`: fewer values that stand for all that were executed. A running server passes them. */
  | { readonly type: 'TakeSnapshot'; readonly machine?: readonly Value[] }
  | { readonly type: 'SendSnapshot'; readonly m: Msg1a | HeartbeatReply }
  | { readonly type: 'InstallSnapshot'; readonly m: SnapshotMessage };

export type Input = MultiPaxosInput | SnapshotInput;
export type Action = MultiPaxosAction | ({ readonly i: string } & SnapshotInput);

type Acted = Outcome<MultiPaxosState, Message>;

/** MultiPaxosSnapshots!MachineAt: the commands that a replica has executed after slot n. */
function MachineAt(s: MultiPaxosState, n: Slot): readonly Value[] {
  const machine = [...(s.snapshot?.machine ?? [])];
  for (let slot = Base(s) + 1; slot <= n; slot++) {
    const { val } = VoteOf(s, slot);
    if (val?.type === 'value') machine.push(val.value);
  }
  return machine;
}

/** MultiPaxosSnapshots!Forget: what the replica has accepted in the slots after n. */
function Forget(s: MultiPaxosState, n: Slot): List<Vote> {
  return n >= LastSlot(s) ? none() : s.votes.slice(n - Base(s));
}

/**
 * MultiPaxosSnapshots!TakeSnapshot. The replica replaces all that it knows to be decided by its machine. One that collects promises waits: it has asked
 * about its own slots, too. MultiPaxosMembers!TakeSettledSnapshot: and one for which a change of the voters is still to come into force, as a snapshot does not
 * say since when they vote; and a leader that has to propose something again.
 */
export function TakeSnapshot(c: MultiPaxosConfig, i: string, s: MultiPaxosState, machine?: readonly Value[]): Acted {
  if (!within(c.bounds?.compacting, i)) return undefined;
  if (s.phase === 'prepare') return undefined;
  if (s.commit <= Base(s)) return undefined;
  if (!IsSettled(c, s)) return undefined;
  if (s.best.length > 0) return undefined;
  const members = LastChange(s);
  const snapshot: Snapshot = { slot: s.commit, machine: machine ?? MachineAt(s, s.commit), ...(members && { members }) };
  return { state: { ...s, snapshot, votes: Forget(s, s.commit) }, send: none() };
}

/**
 * MultiPaxosSnapshots!SendSnapshot. Another replica has asked about slots that this one has forgotten, as it wants to lead, or misses them: it gets
 * the snapshot.
 */
export function SendSnapshot(c: MultiPaxosConfig, i: string, s: MultiPaxosState, m: Msg1a | HeartbeatReply): Acted {
  const first = m.type === '1a' ? m.first : m.missing;
  if (first < 1 || first > Base(s)) return undefined;
  const to = sender(c, m);
  if (to === undefined || s.snapshot === undefined) return undefined;
  return { state: s, send: [{ type: 'Snapshot', to, from: i, ...s.snapshot }] };
}

/**
 * MultiPaxosSnapshots!InstallSnapshot. A snapshot that knows more than the replica takes the place of what that has up to there. Whoever was collecting
 * promises asks again, about fewer slots; and a leader finds out by itself.
 */
export function InstallSnapshot(s: MultiPaxosState, { type: _, to: __, from: ___, ...snapshot }: SnapshotMessage): Acted {
  const { slot } = snapshot;
  if (s.phase === 'lead') return undefined;
  if (slot <= s.commit) return undefined;
  return { state: { ...s, snapshot, commit: slot, votes: Forget(s, slot), ...StepDown }, send: none() };
}

export const protocol: Protocol<MultiPaxosConfig, MultiPaxosState, Input, Message, MultiPaxosDurable> = {
  ...plainProtocol,
  step: (c, i, s, input) => {
    switch (input.type) {
      case 'TakeSnapshot':
        return TakeSnapshot(c, i, s, input.machine);
      case 'SendSnapshot':
        return SendSnapshot(c, i, s, input.m);
      case 'InstallSnapshot':
        return InstallSnapshot(s, input.m);
      default:
        return plainProtocol.step(c, i, s, input);
    }
  },
};

const fields = {
  type: read.is('Snapshot'),
  to: read.name,
  from: read.name,
  slot: positive,
  machine: read.list(read.text),
} as const;

const snapshotMessage = read.either<SnapshotMessage>(
  read.object<Omit<SnapshotMessage, 'members'>>(fields),
  read.object<Required<SnapshotMessage>>({ ...fields, members }),
);

/** Like the `decode` of plain MultiPaxos, but also accepts `Snapshot` messages. */
export function decode(x: unknown): Message | undefined {
  return read.peek(x, 'type') === 'Snapshot' ? snapshotMessage(x) : decodePlain(x);
}

/** Does a message ask for slots, which its receiver may have forgotten? */
function isQuestion(m: Message): m is Msg1a | HeartbeatReply {
  return m.type === '1a' || m.type === 'HeartbeatReply';
}

/** The inputs that a message is for the replica that it goes to: nothing where it does not come from one. */
export function delivered(c: MultiPaxosConfig, m: Message): readonly Input[] {
  if (m.type === 'Snapshot') return c.replicas.includes(m.from) ? [{ type: 'InstallSnapshot', m }] : none();
  if (!isBetweenReplicas(c, m)) return none();
  return isQuestion(m) ? [{ type: 'SendSnapshot', m }, delivery(m)] : [delivery(m)];
}

/** MultiPaxosSnapshots!SnapshotsNext. */
export const multiPaxos: Assembly<MultiPaxosModelConfig, MultiPaxosState, Input, Message, MultiPaxosDurable, Action> = {
  protocol,
  network: 'set',
  processes: (c) => c.replicas,
  actions: (c) => [...plain.actions(c), ...c.replicas.map((i) => ({ type: 'TakeSnapshot', i }) as const)],
  deliveries: (c, m) => (m.to === undefined ? none() : delivered(c, m).map((input): Action => ({ ...input, i: m.to }))),
  move: moveOf,
};

export function remember(
  h: MultiPaxosHistory,
  i: string,
  input: Input,
  before: MultiPaxosState,
  after: MultiPaxosState,
): MultiPaxosHistory | undefined {
  // What was decided was decided before.
  const isAboutSnapshots = input.type === 'TakeSnapshot' || input.type === 'SendSnapshot' || input.type === 'InstallSnapshot';
  return isAboutSnapshots ? h : rememberPlain(h, i, input, before, after);
}

export function multiPaxosObserver(c: MultiPaxosModelConfig): Observer<System<MultiPaxosState, Message>, Action, MultiPaxosHistory> {
  return observerOfActions(() => initHistory(c), remember);
}

export type ObservedSnapshots = Observed<System<MultiPaxosState, Message>, MultiPaxosHistory>;

/** The invariants of MultiPaxosSnapshots.tla beside those of MultiPaxos.tla, with its names. */
export const invariants: Readonly<Record<string, (s: ObservedSnapshots) => boolean>> = {
  /** A snapshot is the machine of whoever has executed what was decided, up to its slot. */
  SnapshotsAreTrue: ({ processes, network, history: { committed } }) => {
    const executed = (n: Slot): readonly Value[] => committed.slice(0, n).flatMap((x) => (x.type === 'value' ? [x.value] : []));
    const isTrue = ({ slot, machine }: Snapshot): boolean => slot <= committed.length && compare(machine, executed(slot)) === 0;
    return (
      Object.values(processes).every(({ snapshot }) => snapshot === undefined || isTrue(snapshot)) &&
      network.every((m) => m.type !== 'Snapshot' || isTrue(m))
    );
  },
};

// Running replicas.

/** What happens to a running replica. */
export type Event =
  | Exclude<MultiPaxosEvent, { readonly type: 'Receive' }>
  | { readonly type: 'Receive'; readonly m: Message }
  | { readonly type: 'TakeSnapshot'; readonly machine?: readonly Value[] };
export type StepAction = ({ readonly i: string } & Event) | Extract<MultiPaxosStepAction, { readonly type: 'Restart' }>;
export type Taken = TakenBy<MultiPaxosState, Message, Input>;
type Course = CourseOf<MultiPaxosState, Message, Input>;

function take(c: MultiPaxosConfig, i: string, input: Input): Course {
  return takeIfEnabled((state, taken: Input) => protocol.step(c, i, state, taken), input);
}

/** What an event leads to without snapshots. */
function plainly(c: MultiPaxosConfig, i: string, event: MultiPaxosEvent): Course {
  return ({ state, send, taken }) => {
    const more = stepPlainly(c, i, state, event);
    return { state: more.state, send: [...send, ...more.send], taken: [...taken, ...more.taken] };
  };
}

function receive(c: MultiPaxosConfig, i: string, m: Message): Course {
  if (delivered(c, m).length === 0 || m.to !== i) return (run) => run;
  if (m.type !== 'Snapshot') {
    const others = plainly(c, i, { type: 'Receive', m });
    return isQuestion(m) ? inTurn(take(c, i, { type: 'SendSnapshot', m }), others) : others;
  }
  // Whoever was about to lead begins again at once: the others have refused to promise for slots that it knows from now on.
  return (run) => {
    const again: Course = run.state.phase === 'prepare' ? plainly(c, i, { type: 'ElectionTimeout' }) : (installed) => installed;
    return andThen(take(c, i, { type: 'InstallSnapshot', m }), again)(run);
  };
}

/** What a replica does when something happens to it. */
export function step(c: MultiPaxosConfig, i: string, state: MultiPaxosState, event: Event): Taken {
  const course = (): Course => {
    if (event.type === 'Receive') return receive(c, i, event.m);
    return event.type === 'TakeSnapshot' ? take(c, i, event) : plainly(c, i, event);
  };
  return course()({ state, send: none(), taken: none() });
}

export function plan(c: MultiPaxosConfig, i: string, state: MultiPaxosState, event: Event): readonly Input[] {
  return step(c, i, state, event).taken;
}

export const multiPaxosStep: Assembly<MultiPaxosModelConfig, MultiPaxosState, Event, Message, MultiPaxosDurable, StepAction> = {
  protocol: {
    ...plainProtocol,
    step: (c, i, s, event) => unlessRefused(step(c, i, s, event)),
  },
  network: 'set',
  processes: (c) => c.replicas,
  actions: (c) => [...plainStep.actions(c), ...c.replicas.map((i) => ({ type: 'TakeSnapshot', i }) as const)],
  deliveries: received,
  move: moveOf,
};

export function multiPaxosStepObserver(
  c: MultiPaxosModelConfig,
): Observer<System<MultiPaxosState, Message>, StepAction, MultiPaxosHistory> {
  return observerOfEvents(
    () => initHistory(c),
    remember,
    (i, state, event: Event) => plan(c, i, state, event),
    (i, state, input) => protocol.step(c, i, state, input),
  );
}
