/**
 * `lockstep validate` with logs as servers write them: one file each, with their own values and
 * other field names.
 */
import { afterAll, expect, it } from 'vitest';
import { Folder } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const CONFIG = 'INIT Init NEXT Next CONSTANTS Node = {a, b} Value <- Nat';
folder.write({
  'M.tla': `---- MODULE M ----
EXTENDS Integers
CONSTANTS Node, Value
VARIABLES leads, sent, msgs
Init == leads = [i \\in Node |-> FALSE] /\\ sent = [i \\in Node |-> [j \\in Node |-> {}]] /\\ msgs = {}
Promote(i) == (\\A k \\in Node : ~leads[k]) /\\ leads' = [leads EXCEPT ![i] = TRUE] /\\ UNCHANGED <<sent, msgs>>
Demote(i) == leads[i] /\\ leads' = [leads EXCEPT ![i] = FALSE] /\\ UNCHANGED <<sent, msgs>>
Write(i, j, v) == sent' = [sent EXCEPT ![i][j] = @ \\cup {v}] /\\ UNCHANGED <<leads, msgs>>
Send(i) == \\E n \\in 1 .. 9 : n # 5 /\\ msgs' = msgs \\cup {[from |-> i, n |-> n]} /\\ UNCHANGED <<leads, sent>>
Receive(i) == \\E msg \\in msgs : msgs' = msgs \\ {msg} /\\ UNCHANGED <<leads, sent>>
Next == \\E i \\in Node : Promote(i) \\/ Demote(i) \\/ Send(i) \\/ Receive(i) \\/ \\E j \\in Node, v \\in Value : Write(i, j, v)
NoOne == \\A m \\in msgs : m.n # 1
====`,
  'M.cfg': CONFIG,
  'Inv.cfg': `${CONFIG} INVARIANT NoOne`,
});

async function expectResult(
  logs: readonly (readonly object[])[],
  options: string,
  code: number,
  text: string,
) {
  const files = Object.fromEntries(
    logs.map((lines, n) => [`${n}.log`, lines.map((line) => `${JSON.stringify(line)}\n`).join('')]),
  );
  folder.write(files);
  const ran = await folder.run([
    'validate',
    ...Object.keys(files),
    '--spec',
    'M.tla',
    '--workers',
    '1',
    ...options.split(' ').filter(Boolean),
  ]);
  expect({ code: ran.code, text: ran.out + ran.err }).toEqual({
    code,
    text: expect.stringContaining(text),
  });
}

const promote = { action: 'Promote', i: 'a' };
const write = { action: 'Write', i: 'a', j: 'b', v: 70_000 };
const send = { action: 'Send', i: 'a' };
const receive = { action: 'Receive', i: 'b' };

it.each<[string, readonly object[], string, number, string]>([
  [
    "the server's own part",
    [{ ...promote, leads: true }],
    '',
    0,
    'Variables shown in part: leads.',
  ],
  [
    "a value that fits only another server's part",
    [{ ...promote, leads: false }],
    '',
    20,
    'disagrees on leads["a"]',
  ],
  ['a named part', [{ ...write, 'sent[i][j]': [70_000], 'sent[b][a]': [] }], '', 0, ''],
  [
    'a wrong mapped part',
    [{ ...write, sent: [] }],
    '--field sent[i][j]=sent',
    20,
    'specification: {70000}',
  ],
  ['a part without its index', [{ ...promote, 'sent[i][j]': [] }], '', 21, 'but has no field j'],
  [
    'an argument outside an infinite set',
    [{ ...write, v: -1 }],
    '',
    20,
    'false here: v \\in Value',
  ],
  ['a choice that a guard forbids', [{ ...send, n: 5 }], '', 20, 'false here: n # 5'],
  [
    'a choice outside its set',
    [{ ...send, n: 10 }],
    '',
    20,
    'the value that Send chooses, add --ignore Send:n',
  ],
  ['a chosen record in part', [send, { ...receive, msg: { n: 2 } }], '', 0, ''],
  [
    'a message that was not sent',
    [send, { ...receive, msg: { from: 'b' } }],
    '',
    20,
    'false here: msg \\in msgs',
  ],
  [
    "a logger's field with a bound name",
    [send, { ...receive, msg: 'hello' }],
    '',
    21,
    '--ignore Receive:msg\n',
  ],
  [
    'the action in another field',
    [promote, { event: { type: 'promote' } }],
    '',
    21,
    '--skip event.type=promote\n',
  ],
  [
    'an argument in another field',
    [promote, { action: 'Demote', node: 'b' }],
    '',
    21,
    'the field node (0.log:2), in a line without i',
  ],
  [
    'an argument in a list',
    [
      { action: 'Promote', args: ['b'] },
      { action: 'Demote', args: ['a'] },
    ],
    '',
    21,
    '--ignore args\n',
  ],
  [
    'an impossible argument in an object',
    [{ action: 'Promote', params: { i: 'z' } }],
    '',
    21,
    '--ignore params\n',
  ],
  [
    'a field that fits as an argument',
    [{ action: 'Promote', node: 'b' }],
    '',
    21,
    '--ignore node\n',
  ],
  [
    'an ignored argument',
    [{ action: 'Promote', node: 'b' }],
    '--ignore node',
    0,
    'Parameters that no line showed: i of Promote.',
  ],
  [
    'an argument that is only read as an index',
    [{ action: 'Promote', node: 'a', leads: false }],
    '--field leads[node]=leads',
    21,
    'the field node (0.log:1), in a line without i',
  ],
  [
    'an argument under two names',
    [promote, { action: 'Demote', node: 'b' }],
    '--field i=i|node',
    20,
    'false here: leads[i]',
  ],
  [
    'a mapped action in another field',
    [promote, { event: 'won' }],
    '--action won=Promote',
    21,
    'which names an action',
  ],
  [
    'an action in a namespace',
    [promote, { event: 'lease.promote' }],
    '',
    21,
    'which names an action',
  ],
  [
    'an event inside a string',
    [promote, { message: JSON.stringify(promote) }],
    '',
    21,
    'which names an action',
  ],
  ['a choice in an object', [{ ...send, params: { n: 10 } }], '', 21, '--ignore params\n'],
  [
    'a word in a field with the name of a chosen number',
    [{ ...send, n: 'first' }],
    '',
    20,
    'add --ignore Send:n',
  ],
  [
    'a mapped choice of another kind',
    [send, { ...receive, id: 1 }],
    '--field msg=id',
    20,
    'false here: msg \\in msgs',
  ],
  [
    'a part without its server',
    [{ action: 'Init', leads: false }],
    '',
    20,
    "add --field 'leads[FIELD]=leads'",
  ],
  [
    'other messages',
    [{ action: 'listening' }, promote],
    '--skip listening',
    0,
    'the message "listening"',
  ],
  [
    'a misspelt action among them',
    [{ action: 'listening' }, promote, { action: 'promoted' }],
    '--skip listening',
    21,
    'which may mean Promote',
  ],
  ['too many states', [send, send], '--max-states 10', 0, ''],
  [
    'too many states for its invariant',
    [send, send],
    '--max-states 10 --config Inv.cfg',
    21,
    'which differ in msgs',
  ],
  [
    'one accepted behaviour',
    [send, send],
    '--one-behaviour --config Inv.cfg',
    0,
    'in one behaviour, but not in others',
  ],
  [
    'a certain violation',
    [{ ...send, n: 1 }],
    '--one-behaviour --config Inv.cfg',
    12,
    'invariant NoOne',
  ],
])('a log with %s', (_, log, options, code, text) => expectResult([log], options, code, text));

const first = [
  { ...promote, time: '2026-05-01T09:00:01Z' },
  { action: 'Demote', i: 'a', time: '2026-05-01T09:00:02.005Z' },
];
const second = { action: 'Promote', i: 'b', time: '2026-05-01T11:00:02.000+02:00' };

it.each<[object, string, number, string]>([
  [second, '', 21, '0.log and 1.log as one run'],
  [second, '--separate', 0, 'in 2 separate runs'],
  [second, '--separate --skew 5', 1, 'cannot be used with'],
  [second, '--merge', 20, 'explains 1.log:1'],
  [second, '--skew 4', 20, 'explains 1.log:1'],
  [second, '--skew 5', 0, 'at most 5 ms apart'],
  [second, '--skew 5s', 1, '--skew takes milliseconds'],
  [second, '--merge ./1.log', 1, 'is named twice'],
  [promote, '--merge', 1, '1.log:1: the files cannot be merged'],
  [{ text: 'hello' }, '--merge --skip text=hello', 0, 'no step was taken in 1.log'],
  [{ text: 'will promote b' }, '--merge', 21, '(1.log:1), which names an action'],
  [{ ...second, time: '2026-05-01T11:00:02+02:00' }, '--merge', 0, 'which is up to 1 s'],
  [{ ...second, time: '2026-05-01 11:00:02.000' }, '--merge', 21, '--zone 1.log=+02:00'],
  [{ ...second, time: '2026-05-01 11:00:02.000' }, '--zone Europe/Berlin', 20, '09:00:02.000Z'],
  [{ ...second, time: '2026-05-01 09:00:03.000' }, '--merge', 21, 'have no zone'],
  [{ ...second, time: '2026-05-01 09:00:03.000' }, '--zone UTC', 0, ''],
  [{ ...second, time: '2026-10-25 02:30:00' }, '--zone Europe/Berlin', 21, 'skips or repeats'],
  [{ ...second, time: '09:00:03' }, '--merge', 21, 'cannot be compared'],
  [second, '--zone UTC', 1, 'all times already have a zone'],
  [second, '--zone CET', 1, '--zone takes UTC, an offset'],
  [second, '--server node', 1, '--server node names no server here'],
  [second, '--server i', 20, 'explains 1.log:1'],
])('a second file with %j and "%s" exits with %i', (line, options, code, text) =>
  expectResult([first, [line]], options, code, text),
);

it('times without a zone need one, even if the servers begin together', async () => {
  const log = [{ time: '2026-05-01 09:00:00', action: 'Send', i: 'b' }];
  await expectResult([log, log], '--merge', 21, 'add --zone UTC');
  await expectResult([log, log], '--zone UTC', 0, '2 lines');
  await expectResult([log], '--merge', 0, '1 line');
});
