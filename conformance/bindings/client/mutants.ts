/** Bugs that client sessions had or could have in real systems, as edits to src/client. */

import { invariants, stepProperties } from '../../../src/client/index.ts';
import { boundByModels, type FaultList, type Mutant, propertiesOf } from '../../mutation/index.ts';
import { bugStories } from '../common/stories.ts';
import { clientBinding, clientConfig } from './binding.ts';

const ACTIONS = 'src/client/actions.ts';
const SESSIONS = 'src/client/sessions.ts';
const PROTOCOL = 'src/client/protocol.ts';

const bugStory = bugStories('client', 'ClientSessions');

const ofTheServers: readonly Mutant[] = [
  {
    id: 'C1',
    title: "deduplication in the leader's memory only",
    why: 'Only the leader keeps its answers. The others run the same commands but keep nothing, so the next leader does not recognize a retry.',
    breaks: 'AtMostOnceApplied',
    file: ACTIONS,
    in: 'Apply',
    find: 'except(s.machine, server, machine)',
    replace:
      'except(s.machine, server, server === s.leader ? machine : { ...machine, sessions: Object.fromEntries(Object.entries(machine.sessions).map(([k, x]) => [k, { ...x, lowest: 0, responses: none() }])) })',
    story: bugStory('LeaderMemory'),
  },
  {
    id: 'C2',
    title: 'sessions expire by the local clock',
    why: 'A server uses its own clock instead of the time in the entry. Here the clocks of followers are one ahead.',
    breaks: 'SessionAgreement',
    file: ACTIONS,
    in: 'Apply',
    find: 'ApplyEntry(c, at(s.machine, server), entry, index)',
    replace:
      'ApplyEntry(c, at(s.machine, server), server === s.leader ? entry : { ...entry, time: entry.time + 1 }, index)',
    story: bugStory('SessionAgreement'),
  },
  {
    id: 'C3',
    title: 'an unknown session created on the fly',
    why: 'A command without a session gets a new one, and runs. But its old session may have run it before it expired.',
    breaks: 'AtMostOnceApplied',
    file: SESSIONS,
    in: 'ApplyCommand',
    find: 'Unknown(m, e)',
    replace:
      'Execute(c, withSession(m, e.client, { id: e.session, lowest: 0, responses: none(), active: m.time }), e)',
    model: 'both',
    story: bugStory('OnTheFly'),
  },
  {
    id: 'C4',
    title: 'a read without confirming leadership',
    why: 'A former leader still answers reads from its own state, while another one leads and has answered commands.',
    breaks: 'Linearizable',
    file: ACTIONS,
    in: 'Confirmed',
    find: 's.leader',
    replace: 's.leader || Object.hasOwn(s.applied, server)',
    story: bugStory('Linearizable'),
  },
  {
    id: 'C5',
    title: 'the leader looks in its table only',
    why: 'An unapplied command of the log is in no table, so the leader appends a retry again. A state machine that relies on the leader runs both.',
    breaks: 'AtMostOnceApplied',
    file: SESSIONS,
    in: 'IsDuplicate',
    find: 'IsPending(unapplied, request) || TableReplies',
    replace: 'TableReplies',
    model: 'refuses_small',
    story: bugStory('TableOnly'),
  },
  {
    id: 'C6',
    title: 'a duplicate answered with what the machine would say now',
    why: 'The session knows that the command has run, but not the answer, and asks the current state machine.',
    breaks: 'SameSerialSameResponse',
    file: SESSIONS,
    in: 'ApplyCommand',
    find: 'Repeat(m, e)',
    replace:
      '{ ...Repeat(m, e), reply: answer(e.client, e.serial, c.machine.execute(m.value, e.op).response) }',
    story: bugStory('SameSerialSameResponse'),
  },
  {
    id: 'C7',
    title: 'a session forgets what its client still waits for',
    why: 'The session forgets everything below its newest command, although the client still waits for lower ones. A lower one that arrives later counts as done, and is never answered.',
    breaks: 'EventualReply',
    file: SESSIONS,
    in: 'Renewed',
    find: 'e.lowest',
    replace: 'e.serial',
    model: 'pipelined',
  },
  {
    id: 'C8',
    title: 'what a session has forgotten taken for new',
    why: 'The answer to a command was discarded because the client has it. A delayed copy of the request finds no answer, and runs again.',
    breaks: 'AtMostOnceApplied',
    file: SESSIONS,
    in: 'WasExecuted',
    find: 'n < x.lowest || Kept(x, n) !== undefined',
    replace: 'Kept(x, n) !== undefined',
    model: 'pipelined',
    story: bugStory('DiscardedIsNew'),
  },
  {
    id: 'C9',
    title: 'a snapshot without the sessions',
    why: 'A server that is behind gets the value, but not the sessions that say which commands have run.',
    breaks: 'AtMostOnceApplied',
    file: ACTIONS,
    in: 'InstallSnapshot',
    find: 'at(s.machine, from)',
    replace: '{ ...at(s.machine, from), sessions: at(s.machine, server).sessions }',
    story: bugStory('SnapshotWithoutSessions'),
  },
  {
    id: 'C10',
    title: 'a session has the same number when it is registered again',
    why: 'Registrations have no unique number. So an old request revives an expired session, and old commands pass for new ones.',
    breaks: 'AtMostOnceApplied',
    file: SESSIONS,
    in: 'SessionId',
    find: 'return i;',
    replace: 'return Math.min(i, 1);',
    model: 'both',
    story: bugStory('NoEpoch'),
  },
  {
    id: 'C11',
    title: 'an answer before the entry is committed',
    why: 'The leader answers as soon as it has appended the entry. Then it is deposed, and the entry is lost.',
    breaks: 'AnsweredIsApplied',
    file: ACTIONS,
    in: 'AppendEntry',
    find: 'none()',
    replace:
      "m.type === 'RegisterRequest' ? none() : [answer(m.client, m.serial, c.machine.execute(at(s.machine, s.leader).value, m.op).response)]",
    story: bugStory('AnsweredIsApplied'),
  },
  {
    id: 'C12',
    title: 'a read before all that is committed is applied',
    why: 'The leader knows that it leads, but its state machine lags behind what earlier leaders have committed and answered.',
    breaks: 'Linearizable',
    file: ACTIONS,
    in: 'KnownCommitted',
    find: 'server === s.leader ? s.log.length : at(s.applied, server)',
    replace: 'at(s.applied, server)',
    story: bugStory('LaggingRead'),
  },
  {
    id: 'C13',
    title: 'time goes back with the clock of a new leader',
    why: "The clock of a new leader is behind the old one's. A server that adopts its time keeps sessions alive that would have expired.",
    breaks: 'time never goes back',
    file: SESSIONS,
    in: 'ApplyEntry',
    find: 'Math.max(m.time, e.time)',
    replace: 'e.time',
    model: 'both',
  },
];

const ofTheClient: readonly Mutant[] = [
  {
    id: 'C14',
    title: 'serial numbers not durable',
    why: 'A restarted client counts from 1 again, with its old name and session. So its new commands pass for old ones.',
    breaks: 'MonotonicSerial',
    file: PROTOCOL,
    in: 'durable',
    find: 's.next',
    replace: '1',
    model: 'both',
    story: bugStory('MonotonicSerial'),
  },
  {
    id: 'C15',
    title: 'asking again under a new session',
    why: 'When its session is gone, the client retries its commands under a new session, which cannot know that they have run.',
    breaks: 'AtMostOnceApplied',
    file: ACTIONS,
    in: 'ReceiveExpired',
    find: "session: NO_SESSION, outstanding: s.outstanding.filter((o) => o.kind === 'read')",
    replace: 'session: NO_SESSION',
    model: 'both',
    story: bugStory('AsksAgain'),
  },
  {
    id: 'C16',
    title: "the lowest outstanding number is the command's own",
    why: 'The client says that it waits for nothing below its new command, although earlier ones are unanswered.',
    breaks: 'EventualReply',
    file: ACTIONS,
    in: 'RequestFor',
    find: 'Lowest(s)',
    replace: 'serial',
    model: 'pipelined',
  },
  {
    id: 'C17',
    title: 'an answer that the client has already makes a new state',
    why: 'The client filters its list of unanswered commands even for an old answer. The list stays the same, so this is no bug, and the check must not report one.',
    breaks: 'nothing',
    file: ACTIONS,
    in: 'ReceiveAnswer',
    find: 'outstanding.length === s.outstanding.length ? s : { ...s, outstanding }',
    replace: '{ ...s, outstanding }',
    control: true,
    model: 'pipelined',
  },
  {
    id: 'C18',
    title: 'the lowest outstanding number found by counting',
    why: 'Reads use serial numbers too, so the result is too high after a read between two commands. The session then ignores the first command.',
    breaks: 'AwaitedIsNotDiscarded',
    file: ACTIONS,
    in: 'Lowest',
    find: "s.outstanding.find((o) => o.kind === 'command')?.serial ?? s.next",
    replace: "s.next - s.outstanding.filter((o) => o.kind === 'command').length",
    model: 'interleaved',
    story: bugStory('AwaitedIsNotDiscarded'),
  },
];

const ofTheApplication: readonly Mutant[] = [
  {
    id: 'C19',
    title: "a command runs at its entry's time instead of the log's",
    why: "The clock of a new leader is behind the old one's, so the application sees time go back.",
    breaks: 'time never goes back',
    file: SESSIONS,
    in: 'Execute',
    find: 'c.machine.execute(m.value, e.op, m.time)',
    replace: 'c.machine.execute(m.value, e.op, e.time)',
    model: 'renewal',
  },
  {
    id: 'C20',
    title: 'a retried command runs again',
    why: 'The state machine does not look for the serial number in the session, so a command that is in the log twice runs twice.',
    breaks: 'AtMostOnceApplied',
    file: SESSIONS,
    in: 'ApplyCommand',
    find: 'if (c.filters && WasExecuted(sessionOf(m, e.client), e.serial)) return Repeat(m, e);',
    replace: '',
  },
];

// The log may contain duplicates by design if the state machine filters them.
const { LogHasNoDuplicates: _, ...always } = invariants;

/** The mutants C1 to C20 of clients. C17 is the control. */
export const clientMutants: FaultList = {
  ...boundByModels(
    'client',
    (code?: typeof import('../../../src/client/index.ts')) =>
      clientBinding(code?.client, code?.actions),
    {
      properties: (constant) =>
        propertiesOf(clientConfig(constant), { invariants: always, stepProperties }),
    },
  ),
  entry: 'src/client/index.ts',
  mutants: [...ofTheServers, ...ofTheClient, ...ofTheApplication],
};
