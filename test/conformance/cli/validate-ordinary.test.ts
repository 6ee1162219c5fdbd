/** `lockstep validate` with an ordinary log and an unchanged specification. */
import { afterAll, describe, expect, it } from 'vitest';
import { Folder, type Ran } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const LOCK = `VARIABLES owner, waiters
Init == owner = Nil /\\ waiters = {}
Ask(client) == client # owner /\\ waiters' = waiters \\cup {client} /\\ UNCHANGED owner
GrantLock(client) == owner = Nil /\\ owner' = client /\\ waiters' = waiters \\ {client}
Release(client) == owner = client /\\ owner' = Nil /\\ UNCHANGED waiters
Next == (\\E c \\in {a, b} : Ask(c) \\/ Release(c)) \\/ \\E c \\in waiters : GrantLock(c)`;

interface Case {
  readonly body?: string;
  readonly config?: string;
  /** The lines, or the text of the file. */
  readonly log: readonly object[] | string;
}

function validate(
  { body = LOCK, config = '', log }: Case,
  ...options: readonly string[]
): Promise<Ran> {
  folder.write({
    'M.tla': `---- MODULE M ----\nEXTENDS Integers, Sequences, TLC\nCONSTANTS a, b, Nil\n${body}\n====\n`,
    'M.cfg': `INIT Init NEXT Next CONSTANTS a = a b = b Nil = Nil ${config}`,
    'log.jsonl':
      typeof log === 'string' ? log : log.map((line) => `${JSON.stringify(line)}\n`).join(''),
  });
  return folder.run(['validate', 'log.jsonl', '--spec', 'M.tla', '--workers', '1', ...options]);
}

async function expectResult(ran: Promise<Ran>, code: number, text = ''): Promise<void> {
  const { out, err, ...rest } = await ran;
  expect({ code: rest.code, text: out + err }).toEqual({
    code,
    text: expect.stringContaining(text),
  });
}

const ask = { action: 'Ask', client: 'a' };
const grant = { action: 'GrantLock', client: 'a' };

describe('the report', () => {
  const good = [{ message: 'listening' }, { ...ask, ts: 1.7e18, trace: 'f00d' }, { owner: 'a' }];
  const bad = [...good, { action: 'Release', client: 'b' }];

  it('a pass names the skipped lines, and the variables and actions that the log lacks', async () => {
    const accepting = ['--skip', 'listening', '--ignore', 'trace'];
    const omitted = { skippedLines: 1, unseenVariables: ['waiters'], untakenActions: ['Release'] };
    expect(JSON.parse((await validate({ log: good }, ...accepting, '--json')).out)).toMatchObject({
      verdict: 'explained',
      events: 2,
      gaps: [
        { kind: 'field', name: 'trace', accepted: true },
        { kind: 'message', name: 'listening', accepted: true },
      ],
      groups: [omitted],
    });
    const text =
      'Skipped: 1 line without an event. Variables that no line showed: waiters. Actions that no line took: Release.';
    await expectResult(validate({ log: good }, ...accepting), 0, text);
    await expectResult(
      validate(
        { log: good },
        ...accepting,
        '--reporter',
        'github',
        '--reporter',
        'junit=j.xml',
        '--reporter',
        'sarif=s.json',
      ),
      0,
      text,
    );
    expect(folder.read('j.xml')).toContain(text);
    expect(JSON.parse(folder.read('s.json')).runs[0].results).toEqual([]);
  });

  it('every reporter shows the unexplained line and its false guard', async () => {
    const options = [
      '--reporter',
      'github',
      '--reporter',
      'sarif=s.json',
      '--reporter',
      'junit=j.xml',
      '--report',
      'page',
    ];
    const { code, out } = await validate({ log: bad }, ...options);
    expect({ code, out }).toEqual({
      code: 20,
      out: expect.stringMatching(/^::error file=log.jsonl,line=4,.*owner = client/m),
    });
    for (const file of ['j.xml', 's.json', 'page/index.html'])
      expect(folder.read(file)).toContain('false here: owner = client');
    const at = (startLine: number): object => ({
      locations: [
        { physicalLocation: { artifactLocation: { uri: 'log.jsonl' }, region: { startLine } } },
      ],
    });
    expect(JSON.parse(folder.read('s.json')).runs[0].results).toMatchObject([at(4), at(1)]);
  });

  it('each of several logs is a run of its own', async () => {
    folder.write({ 'other.jsonl': `${JSON.stringify(grant)}\n` });
    await expectResult(validate({ log: [ask] }, 'other.jsonl'), 20, 'explains other.jsonl:1');
  });

  it.each([
    [
      [ask, grant, { action: 'Ask', client: 'b' }, { action: 'GrantLock' }],
      'M.tla:7:22: false here: owner = Nil',
    ],
    [[ask, { ...grant, client: 'b' }], 'client\n    log:           "b"\n    specification: a'],
    [[{ ...ask, client: 'c' }], 'does not allow this action with these arguments'],
    [[ask, { ...grant, owner: 'b' }], 'owner\n    log:           "b"\n    specification: a'],
    [[{ owner: 'a' }], 'the closest one disagrees on owner'],
  ])('the reason for rejecting %j is given', (log, text) =>
    expectResult(validate({ log }), 20, text),
  );

  it('the false guard is the one for the logged argument, even if the argument depends on the state', async () => {
    const body =
      "VARIABLE s\nInit == s = {1, 2}\nDrop(n) == n > 1 /\\ s' = s \\ {n}\nNext == \\E n \\in s : Drop(n)";
    await expectResult(
      validate({ body, log: [{ action: 'Drop', n: 1 }] }),
      20,
      'false here: n > 1',
    );
  });
});

describe('names and fields', () => {
  it.each<[readonly object[], string, number, string]>([
    [[ask, { action: 'grant_lock' }], '', 0, 'GrantLock'],
    [
      [ask, { action: 'GrantLok' }],
      '',
      21,
      'the message "GrantLok" (log.jsonl:2), which may mean GrantLock',
    ],
    [[ask, { action: 7 }], '--action 7=GrantLock', 0, 'GrantLock'],
    [[ask, { action: 'ping' }], '--action ping=', 0, 'Skipped: 1 line'],
    [[{ action: 'ping', owner: 'b' }], '--action ping=', 20, 'owner'],
    [[ask, { ...grant, ownr: 'b' }], '', 21, '--ignore ownr\n'],
    [[{ ...ask, state: { owner: 'b' } }], '', 21, '--ignore state\n'],
    [
      [{ action: 'Ask', clint: 'c' }],
      '',
      21,
      'the field clint (log.jsonl:1), in a line without client',
    ],
    [[{ Action: 'Release', owner: null }], '', 21, '--ignore Action\n'],
    [[ask, { ...grant, ownr: 'b' }], '--ignore ownr', 0, 'the field ownr\n'],
    [[{ ...ask, owner: 'root' }], '--ignore owner', 0, 'the field owner\n'],
    [
      [{ e: { op: 'Ask', args: ['a'], id: 1 } }],
      '--field action=e.op --field client=e.args.0',
      21,
      '  --ignore e.id\n',
    ],
    [
      [{ e: { op: 'Ask', args: ['c'] } }],
      '--field action=e.op --field client=e.args.0',
      20,
      'Ask(client = "c")',
    ],
    [[ask], '--field owner=state.owner', 21, '--field names state.owner, but no line has'],
    [[ask], '--field ownr=o', 1, 'did you mean owner?'],
    [[ask], '--field owner', 1, 'Write --field NAME=PATH'],
    [[ask], '--field owner=x --field owner=y', 1, 'once for each name'],
    [[ask], '--action x=Aks', 1, 'did you mean Ask?'],
    [[{ action: 'init', owner: null }, ask], '', 0, '2 lines'],
    [[{ action: 'Init', waiters: ['a'] }], '--unlogged 1', 20, 'waiters'],
    [[{ action: 'Init' }], '', 21, 'nothing was compared'],
    [[{ message: 'listening', client: 'a' }], '', 21, 'nothing was compared'],
    [[{ ...ask, trace: 1, groups: [] }], '', 21, '--ignore trace --ignore groups'],
    [[grant], '', 20, ''],
    [[grant], '--unlogged 1', 0, 'up to 1 unlogged step may precede each line'],
    [
      [grant, grant],
      '--unlogged 1 --max-states 2',
      21,
      'more than 2 possible states, which differ in waiters',
    ],
  ])('the log %j with "%s" exits with %i', (log, options, code, text) =>
    expectResult(validate({ log }, ...options.split(' ').filter(Boolean)), code, text),
  );

  it.each<[string, unknown, readonly unknown[]]>([
    ['{a, b}', ['b', 'a'], [['a'], ['a', 'a'], ['a', 'b', 'b'], '{a, b}']],
    ['<<1, 2>>', [1, 2], [[2, 1], [1], ['1', '2'], { 1: 1 }]],
    ['<<1, 2>>', { 1: 1, 2: 2 }, [{ 0: 1, 1: 2 }]],
    ['[i \\in 0 .. 1 |-> i]', [0, 1], [[1, 0], [0]]],
    ['[i \\in {3, 5} |-> i]', { 5: 5, 3: 3 }, [[3, 5], { 3: 3 }]],
    ['[i \\in {a, b} |-> {}]', { a: [], b: [] }, [{}, { a: [] }, { a: [], b: { c: 1 } }]],
    [
      '{[p |-> 1, q |-> Nil]}',
      [{ q: null, p: 1 }],
      [[{ p: 1 }], [{ p: null, q: null }], [{ p: 1, q: 'Nil', r: 1 }]],
    ],
    ['<<>>', {}, [[null], '', 0]],
    ['FALSE', false, [0, 'FALSE', null]],
  ])('the value %s is written as %j', async (value, right, wrong) => {
    const body = `VARIABLE x\nInit == x = ${value}\nNext == UNCHANGED x`;
    await expectResult(validate({ body, log: [{ x: right }] }), 0);
    for (const x of wrong) await expectResult(validate({ body, log: [{ x }] }), 20);
  });
});

describe('the file', () => {
  const first = JSON.stringify(ask);
  const second = JSON.stringify(grant);

  it.each([
    [
      'a BOM, CRLF and blank lines',
      `\ufeff${first}\r\n\r\n${second}\r\n${second}\r\n`,
      20,
      'explains log.jsonl:4',
    ],
    [
      'a truncated last line',
      `${first}\n${second.slice(0, 12)}`,
      21,
      'the message "cut-off line" (log.jsonl:2)',
    ],
    [
      'a truncated line in the middle',
      `${second.slice(0, 12)}\n${first}\n`,
      1,
      'log.jsonl:1: this line is not a JSON object',
    ],
    ['a line of text', `starting\n${first}\n`, 21, '--skip starting\n'],
    ['text before an event', `${first}\nINFO ${second}\n`, 0, '2 lines'],
    [
      'the action before the JSON',
      `${first}\nINFO Release {"client":"b"}\n`,
      21,
      `--skip 'INFO Release client=b'`,
    ],
    ['an event in logfmt', `${first}\naction=Release client=b\n`, 21, 'which names an action'],
    ['no lines', '\n', 21, 'is empty'],
  ])('a log with %s', (_, log, code, text) => expectResult(validate({ log }), code, text));

  it.each([
    [
      '{"trace":"1","protocol":"raft","process":"a","groups":[{}]}',
      [],
      '"trace" must be the number 1, but it is "1"',
    ],
    ['{"trace":"f00d","action":"Ask"}', [], 'For an ordinary log, name the specification: --spec'],
    [
      '{"trace":1,"protocol":"raft","process":"a","groups":[{}]}',
      ['--unlogged', '1'],
      'need an ordinary log and --spec',
    ],
  ])('without --spec, the first line %s is refused', (line, options, text) => {
    folder.write({ 'one.jsonl': `${line}\n` });
    return expectResult(folder.run(['validate', 'one.jsonl', ...options]), 1, text);
  });
});

describe('the specification', () => {
  const COUNTER =
    "VARIABLES x, y\nInit == x = 0 /\\ y \\in {0, 1}\nAdd(n) == x' = x + n\nStay == UNCHANGED x\n";
  const add = (n: number, x: number): object => ({ action: 'Add', n, x });

  it.each([
    '(Add(x + 1) \\/ Stay) /\\ UNCHANGED y',
    "y' = y /\\ IF x < 5 THEN Add(x + 1) ELSE Stay",
    "y' = y /\\ CASE x > 5 -> Stay [] x = 0 -> Add(1) [] OTHER -> Add(2)",
    "LET Both(k) == Add(k) /\\ y' = y IN Both(x + 1) \\/ (Stay /\\ y' = y /\\ ~ENABLED Add(1))",
    '(\\E n \\in {x + 1} : Add(n) \\/ Stay) /\\ Keep(y)',
  ])('an action and its argument are found in %s', async (next) => {
    const body = `${COUNTER}Keep(v) == v' = v\nNext == ${next}`;
    await expectResult(
      validate({ body, log: [add(1, 1), add(2, 3)] }),
      0,
      'Actions that no line took: Stay.',
    );
    await expectResult(validate({ body, log: [add(1, 1), add(1, 3)] }), 20, 'explains log.jsonl:2');
    await expectResult(validate({ body, log: [add(1, 1), add(2, 1)] }), 20, 'explains log.jsonl:2');
  });

  it.each([
    ['Next == I!Up(1) \\/ I!Up(2)', { n: 1, x: 2 }, 20],
    ['Next == I!Up(1) \\/ I!Up(2)', { n: 2, x: 2 }, 0],
    ['Up(k) == I!Up(2 * k)\nNext == Up(1)', { k: 2, x: 2 }, 20],
    ['Up(k) == I!Up(2 * k)\nNext == Up(1)', { k: 1, x: 2 }, 0],
    ["Up == x' = 7\nNext == Up \\/ I!Up(1)", { x: 7 }, 0],
    ["Up == x' = 7\nNext == Up \\/ I!Up(1)", { n: 1, x: 7 }, 21],
  ])(
    'an action of an instance has its own name: with %j, Up with %j exits with %i',
    (next, line, code) => {
      folder.write({
        'Inner.tla':
          "---- MODULE Inner ----\nEXTENDS Integers\nVARIABLE v\nUp(n) == v' = v + n\n====\n",
      });
      const body = `VARIABLE x\nI == INSTANCE Inner WITH v <- x\nInit == x = 0\n${next}`;
      return expectResult(validate({ body, log: [{ action: 'Up', ...line }] }), code);
    },
  );

  it.each([
    ["y' = y /\\ (Add(1) \\/ \\A n \\in {2} : Add(n))", 'has the action "Add"'],
    ["y' = y /\\ Add(1 \\div x)", 'because the specification fails'],
    ["y' = y /\\ Add(RandomElement({1, 2}))", 'random operators'],
  ])('a line is not judged if the steps of %s cannot be listed', (next, text) =>
    expectResult(
      validate({ body: `${COUNTER}Next == ${next}`, log: [add(2, 2)] }, '--skip', 'Add'),
      21,
      text,
    ),
  );

  it.each<[string, string, readonly object[], number, string]>([
    ['x < 2', 'INVARIANT P', [add(1, 1), add(1, 2)], 12, 'log.jsonl:2, where invariant P'],
    [
      'x + y < 2',
      'INVARIANT P',
      [add(1, 1), add(-1, 0)],
      21,
      'log.jsonl:1 violates invariant P in some of the behaviours',
    ],
    [
      'x + y < 2',
      'INVARIANT P',
      [add(1, 1), add(-1, 0), { y: 0 }],
      0,
      'invariant P in the states of the logs',
    ],
    ['x + y < 2', 'INVARIANT P', [add(1, 1), add(-1, 0), { y: 1 }], 12, 'log.jsonl:3'],
    ['y = 0 /\\ [][TRUE]_x', 'PROPERTY P', [{ y: 1 }], 12, 'property P'],
    ["[][x' > x]_x", 'PROPERTY P', [add(1, 1), add(-1, 0)], 12, 'log.jsonl:2, where property P'],
    ['1 \\div (1 - x) > 0', 'INVARIANT P', [add(1, 1)], 21, 'invariant P could not be evaluated'],
    ['<>(x = 9)', 'PROPERTY P', [add(1, 1)], 21, '--accept unchecked=P\n'],
    ['x < 1', 'CONSTRAINT P', [add(1, 1), add(1, 2)], 0, 'Not applied   constraint P\n'],
  ])('P == %s with "%s" and the log %j exits with %i', (formula, config, log, code, text) =>
    expectResult(
      validate({
        body: `${COUNTER}Next == y' = y /\\ (Add(1) \\/ Add(-1))\nP == ${formula}`,
        config,
        log,
      }),
      code,
      text,
    ),
  );
});
