/**
 * Client sessions. The model's state machine appends each command to a list and answers with its
 * position, so the story calls it an order.
 */
import type { Arrow, Board, Cell, Row } from '../api/story.ts';
import type { MessageScene, Value } from '../api/types.ts';
import { CLUSTER } from '../scenes/index.ts';
import { at, itemsOf, plainText } from '../scenes/table.ts';
import { fieldOf, type Run, type Story, variableOf } from './script.ts';

const COLUMNS: readonly string[] = ['s1', 'c1', 's2'];

const machineOf = (run: Run, server: string): Value | undefined =>
  variableOf(run.now, 'machine', server);
const ordersOf = (run: Run, server: string): readonly string[] =>
  itemsOf(at(machineOf(run, server), 'value')).map(plainText);
const leaderOf = (run: Run): string =>
  COLUMNS.find((name) => run.server(name).role === 'Leader') ?? '';

function draw(run: Run): Board {
  const row = (label: string, cell: (server: string) => Cell | undefined): Row => ({
    label,
    kind: 'entry',
    cells: COLUMNS.map((name) => (name === 'c1' ? undefined : cell(name))),
  });
  // The servers share one committed log, whose first entry opens the session.
  const command =
    (index: number) =>
    (server: string): Cell | undefined => {
      const entry = variableOf(run.now, 'log', String(index));
      const hasRun = ordersOf(run, server).length >= index - 1;
      const outcome = hasRun ? 'executed' : 'skipped';
      const note = index > (run.server(server).commitIndex ?? 0) ? 'in the log' : outcome;
      return (
        entry && {
          text: `buy #${plainText(at(entry, 'serial'))}`,
          term: hasRun ? 1 : undefined,
          note,
        }
      );
    };
  const stored = (server: string): Cell | undefined => {
    const [kept] = itemsOf(at(at(at(machineOf(run, server), 'sessions'), 'c1'), 'responses'));
    return (
      kept && {
        text: `order ${plainText(at(kept, 'response'))}`,
        term: 3,
        note: `answer to #${plainText(at(kept, 'serial'))}`,
      }
    );
  };
  const leader = leaderOf(run);
  return {
    columns: COLUMNS.map((name) => ({
      name,
      role: run.server(name).role.toLowerCase(),
      leads: name === leader,
    })),
    rows: [row('first try', command(2)), row('retry', command(3)), row('session', stored)],
    announced: {
      label: 'Placed',
      cells: ordersOf(run, leader).map((op, n, all) => ({
        text: `order ${n + 1}`,
        mark: all.indexOf(op) < n ? 'wrong' : 'decided',
      })),
    },
  };
}

function arrow(message: MessageScene, run: Run): Arrow {
  return message.to === CLUSTER
    ? { from: message.from, to: leaderOf(run), text: `buy #${fieldOf(message, 'serial')}` }
    : { from: leaderOf(run), to: message.to, text: `order ${fieldOf(message, 'response')}` };
}

async function* play(run: Run): AsyncIterable<string> {
  const commit = ['AppendEntry(c1, 0)', 'Commit'];
  const apply = ['Apply(s1)', 'Apply(s2)'];
  await run.take(
    'Register(c1)',
    ...commit,
    ...apply,
    'ReceiveSession(c1)',
    'SendCommand(c1)',
    ...commit,
  );
  run.show('CommandRequest', 'c1', CLUSTER);
  yield 'The client c1 has opened a session. It sends “buy” with the serial number #1, and the command enters the log.';

  await run.take(...apply);
  yield 'Each server runs the command, which places order 1. Each also stores the answer in the client’s session.';

  await run.take('Lose');
  run.show('Answer', CLUSTER, 'c1', 'lost');
  await run.take('Elect(s2, 0)');
  yield 'The answer is lost, and s2 takes over. The client cannot tell whether it has bought anything.';

  await run.take('Retry(c1, 1)', ...commit);
  run.show('CommandRequest', 'c1', CLUSTER);
  yield 'The client asks s2, with the same serial number. Now the command is in the log twice.';

  await run.take(...apply, 'ReceiveAnswer(c1)');
  run.show('Answer', CLUSTER, 'c1');
  yield ordersOf(run, 's2').length === 1
    ? 'The servers find #1 in the session and skip the command. s2 repeats the stored answer, so the client has bought once.'
    : 'The servers do not look for #1 in the session, and run the command again. The client has bought twice.';
}

export const retriedCommand: Story = {
  id: 'retried-command',
  title: 'The retried command',
  question: 'An answer is lost, and the client asks again. Why does it not buy twice?',
  rule: 'Servers skip a serial number that they have run',
  legend:
    'Every server runs the commands of the same log. A session is the servers’ memory of one client.',
  headings: ['A numbered command', 'The command runs', 'No answer', 'The retry', 'Once or twice?'],
  scripts: [
    {
      protocol: 'client',
      model: 'Retry_story',
      mutant: 'C20',
      guarantee: 'No command runs twice',
      draw,
      arrow,
      play,
    },
  ],
};
