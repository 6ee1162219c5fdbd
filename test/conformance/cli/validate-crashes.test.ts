/** `lockstep validate` with the logs of killed servers, and with folders of logs. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Folder } from './support.ts';

const SPEC = {
  'M.tla': `---- MODULE M ----
EXTENDS Integers, Sequences
CONSTANTS Node, Value
VARIABLES disk, isUp
Init == disk = [i \\in Node |-> <<>>] /\\ isUp = TRUE
Write(i, v) == isUp /\\ disk' = [disk EXCEPT ![i] = Append(@, v)] /\\ UNCHANGED isUp
Close == isUp /\\ isUp' = FALSE /\\ UNCHANGED disk
Restart(i) == UNCHANGED <<disk, isUp>>
Next == Close \\/ \\E i \\in Node : Restart(i) \\/ \\E v \\in Value : Write(i, v)
Short == \\A i \\in Node : Len(disk[i]) < 2
====`,
  'M.cfg': 'INIT Init NEXT Next CONSTANTS Node = {a, b} Value <- Nat',
  'Short.cfg': 'INIT Init NEXT Next CONSTANTS Node = {a, b} Value <- Nat INVARIANT Short',
};

async function validate(
  files: Record<string, string | Uint8Array>,
  line: string | readonly string[],
  link?: string,
) {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({ ...SPEC, ...files } as Record<string, string>);
  if (link !== undefined) symlinkSync('a.log', join(folder.path, link));
  const words = [
    'validate',
    ...(typeof line === 'string' ? line.split(' ') : line),
    '--spec',
    'M.tla',
    '--workers',
    '1',
  ];
  const { code, out, err } = await folder.run(words);
  return { code, text: (out + err).replace(/\s+/g, ' ') };
}

const result = (code: number, text = '') => ({ code, text: expect.stringContaining(text) });
const write = (v: number, i = 'a', time = 1) => JSON.stringify({ time, action: 'Write', i, v });
const restart = (disk: number[], i = 'a') =>
  JSON.stringify({ time: 9, action: 'Restart', i, disk });
const log = (...lines: string[]) => lines.map((line) => `${line}\n`).join('');

describe('a step whose line a crash has lost', () => {
  it.each<[string, string[], string, number, string?]>([
    ['is rejected by default', [write(1), restart([1, 7])], '', 20],
    ['may precede a restart', [write(1), restart([1, 7])], 'Restart=1', 0, '1 step before each'],
    ['may repeat a value', [write(1), restart([1, 1])], 'Restart=1', 0],
    ['is only one step', [write(1), restart([1, 7, 8])], 'Restart=1', 20],
    ['may be two if that is asked for', [write(1), restart([1, 7, 8])], 'Restart=2', 0],
    ['does not excuse a lost write', [write(1), write(2), restart([1])], 'Restart=2', 20],
    [
      'does not precede other lines',
      [JSON.stringify({ action: 'Write', i: 'a', v: 1, disk: [7, 1] })],
      'Restart=1',
      20,
    ],
    [
      "is not another server's",
      [JSON.stringify({ action: 'Restart', i: 'a', 'disk[b]': [7] })],
      'Restart=1',
      20,
    ],
    [
      'must satisfy the invariants',
      [write(1), restart([1, 7])],
      'Restart=1 --config Short.cfg',
      12,
    ],
    ['needs a known action', [write(1)], 'Restrat=1', 1, 'did you mean Restart'],
  ])('%s', async (_, lines, unlogged, code, text) => {
    const options = unlogged && ` --unlogged ${unlogged}`;
    expect(await validate({ log: log(...lines) }, `log${options}`)).toEqual(result(code, text));
  });

  it('is also allowed by the search of each server apart', async () => {
    const files = { a: log(write(1), restart([1, 7]), restart([1, 7, 8])), b: log(write(2, 'b')) };
    const line = 'a b --time time --unlogged Restart=1';
    expect(await validate(files, line)).toEqual(result(0));
    const lost = { ...files, b: log(write(2, 'b'), restart([], 'b')) };
    expect(await validate(lost, line)).toEqual(result(20, 'b:2: Restart'));
  });
});

describe('a missing step that another server has seen before the restart', () => {
  const MODEL = `---- MODULE M ----
CONSTANT Node
VARIABLES voted, won, sent
Init == voted = [i \\in Node |-> FALSE] /\\ won = voted /\\ sent = {}
Vote(i) == voted' = [voted EXCEPT ![i] = TRUE] /\\ sent' = sent \\cup {i} /\\ UNCHANGED won
Win(i) == "a" \\in sent /\\ "b" \\in sent /\\ won' = [won EXCEPT ![i] = TRUE] /\\ UNCHANGED <<voted, sent>>
Restart(i) == UNCHANGED <<voted, won, sent>>
Next == \\E i \\in Node : Vote(i) \\/ Win(i) \\/ Restart(i)
====`;
  const at = (time: number, action: string, i: string, more = {}) =>
    JSON.stringify({ time, action, i, ...more });
  const back = (i: string, more = {}) => at(90, 'Restart', i, { voted: true, won: false, ...more });
  const voted = [at(1, 'Vote', 'b')];

  it.each<[string, string[], string[], number, number?]>([
    ['explains that line', [back('a')], voted, 0],
    ['may be one of each killed server', [back('a')], [back('b')], 0],
    ['must show in the restart', [back('a', { voted: false })], voted, 20],
    ['counts towards the limit', [back('a', { won: true })], voted, 20],
    ['may be one of several', [back('a', { won: true })], voted, 0, 2],
    [
      'does not precede an earlier line of its server',
      [back('a', { time: 60, voted: false }), back('a')],
      voted,
      20,
    ],
  ])('%s', async (_, a, b, code, limit = 1) => {
    const files = {
      'M.tla': MODEL,
      'M.cfg': 'INIT Init NEXT Next CONSTANT Node = {"a", "b", "c"}',
      a: log(...a),
      b: log(...b),
      c: log(at(50, 'Win', 'c')),
    };
    const line = `a b c --time time --unlogged Restart=${limit}`;
    expect(await validate(files, line)).toEqual(result(code));
  });

  const withModel = (model: string, config: string, a: string[], b: string[], limit: number) =>
    validate(
      {
        'M.tla': `---- MODULE M ----\nEXTENDS Naturals\n${model}\n====`,
        'M.cfg': `INIT Init NEXT Next ${config}`,
        a: log(...a),
        b: log(...b),
      },
      `a b --time time --unlogged Restart=${limit}`,
    );

  it.each([
    [1, 20],
    [2, 0],
  ])(
    'may be a request, and another one the end of its exchange (limit %i)',
    async (limit, code) => {
      const model = `VARIABLES done, sent
Init == done = [i \\in {"a", "b"} |-> FALSE] /\\ sent = {}
Ask(i) == sent' = sent \\cup {"ask"} /\\ UNCHANGED done
Reply(i) == i = "b" /\\ "ask" \\in sent /\\ sent' = sent \\cup {"reply"} /\\ UNCHANGED done
End(i) == "reply" \\in sent /\\ done' = [done EXCEPT ![i] = TRUE] /\\ UNCHANGED sent
Restart(i) == UNCHANGED <<done, sent>>
Next == \\E i \\in {"a", "b"} : Ask(i) \\/ Reply(i) \\/ End(i) \\/ Restart(i)`;
      const a = [at(90, 'Restart', 'a', { done: true })];
      expect(await withModel(model, '', a, [at(50, 'Reply', 'b')], limit)).toEqual(result(code));
    },
  );

  it('leaves a violation undecided if it would avoid it', async () => {
    const model = `VARIABLE own
Init == own = [i \\in {"a", "b"} |-> FALSE]
Set(i, v) == own' = [own EXCEPT ![i] = v]
Restart(i) == UNCHANGED own
Next == \\E i \\in {"a", "b"} : Restart(i) \\/ \\E v \\in BOOLEAN : Set(i, v)
One == ~(own["a"] /\\ own["b"])`;
    const a = [at(1, 'Set', 'a', { v: true }), at(90, 'Restart', 'a', { own: false })];
    const b = [at(50, 'Set', 'b', { v: true })];
    expect(await withModel(model, 'INVARIANT One', a, b, 1)).toEqual(result(21, 'but not in all'));
  });

  it('does not let the search of each server apart blame that line', async () => {
    const files = {
      'M.tla': MODEL,
      'M.cfg': 'INIT Init NEXT Next CONSTANT Node = {"a", "b", "c"}',
      a: log(back('a')),
      b: log(...voted, back('b', { time: 200, voted: false })),
      c: log(at(50, 'Win', 'c')),
    };
    expect(await validate(files, 'a b c --time time --unlogged Restart=1')).toEqual(
      result(20, 'explains b:2'),
    );
  });
});

describe('a torn line', () => {
  const event = JSON.stringify({ action: 'Write', i: 'a', more: { text: 'x}' }, v: 7 });
  const line = 'log --unlogged Restart=1';

  it.each(['', '\n', 'starting\n', '{"msg":"starting"}\n'])(
    'is skipped before a restart, wherever it ends, if %j follows it',
    async (rest) => {
      const cuts = Array.from({ length: event.length - 1 }, (_, n) => event.slice(0, n + 1));
      const text = cuts.map((torn, n) => `${torn}${rest}${restart(Array(n + 1).fill(7))}\n`);
      expect(
        await validate({ log: text.join('') }, `${line} --skip starting --skip {starting --skip {`),
      ).toEqual(result(0, 'this line is skipped, because it was cut off'));
    },
  );

  it.each([`\n${write(2)}\n`, `${write(2)}\n`, '\n{"isUp":true}\n', `\n${event.slice(0, 20)}\n`])(
    'is refused before the other step %j',
    async (rest) => {
      const text = `${event.slice(0, 20)}${rest}${restart([2])}\n`;
      expect(await validate({ log: text }, line)).toEqual(result(1, 'log:1: this line is not'));
    },
  );

  it('may be one of several, if as many steps may be missing', async () => {
    const torn = event.slice(0, 20);
    const files = { log: log(torn, torn, restart([7])) };
    expect(await validate(files, line)).toEqual(result(1, 'allows 1 missing step'));
    expect(await validate(files, 'log --unlogged Restart=2')).toEqual(result(0));
    const atEnd = { log: log(write(1), torn, torn) };
    expect(await validate(atEnd, 'log --unlogged Restart=2')).toEqual(result(1, 'log:2'));
  });

  it('waits for the restart of its own server in a shared file', async () => {
    const lines = [`a | ${event.slice(0, 20)}`, `b | ${write(2, 'b')}`, `a | ${restart([7])}`];
    const shared = `${line} --server @first-word --time time`;
    expect(await validate({ log: log(...lines) }, shared)).toEqual(result(0));
    expect(await validate({ log: log(...lines) }, line)).toEqual(result(1, 'with --server'));
    const wrong = lines.with(1, `a | ${write(2)}`);
    expect(await validate({ log: log(...wrong) }, shared)).toEqual(result(1, 'no restart'));
  });
});

it('the verdict names an argument that no line showed', async () => {
  expect(await validate({ log: log('{"action":"Restart"}') }, 'log')).toEqual(
    result(0, 'i of Restart, so any argument was allowed'),
  );
});

it('long values are shown at their first difference', async () => {
  const values = Array.from({ length: 200 }, (_, n) => n);
  const lines = [...values.map((v) => write(v)), restart(values.with(150, 7))];
  expect(await validate({ log: log(...lines) }, 'log')).toEqual(
    result(20, 'first at disk["a"][151] log: 7 specification: 150'),
  );
});

describe('a folder', () => {
  const good = log(write(1));
  const bad = log(restart([5], 'b'));

  it.each(['b.json', 'b.jsonl', 'b.log', 'B.LOG', 'b.log.1', 'old/b.log'])(
    'has the log %s',
    async (name) => {
      const files = { 'run/a.ndjson': good, [`run/${name}`]: bad };
      expect(await validate(files, 'run --merge')).toEqual(result(20, name));
    },
  );

  it.each<[string, string | Uint8Array]>([
    ['b.txt', bad],
    ['b.log.gz', gzipSync(bad)],
  ])('gets no pass while %s is not read', async (name, content) => {
    const files = { 'run/a.log': good, [`run/${name}`]: content };
    expect(await validate(files, 'run --merge')).toEqual(result(21, `--exclude run/${name}`));
    expect(await validate(files, `run --merge --exclude run/${name}`)).toEqual(result(0));
  });

  it('gets no pass if a log is compressed under its plain name', async () => {
    const files = { 'run/a.log': good, 'run/b.log': gzipSync(bad) };
    expect(await validate(files, 'run --merge')).toEqual(result(1, 'is compressed'));
  });

  it('is refused if it is empty, even beside a log', async () => {
    const files = { 'a.log': good, 'run/.gitkeep': '' };
    expect(await validate(files, 'a.log run --merge')).toEqual(result(1, 'run has no files'));
  });

  it('has each log once, although a link leads to it', async () => {
    const files = { 'run/a.log': log(write(1), restart([1])) };
    expect(await validate(files, 'run --merge', 'run/current.log')).toEqual(result(0, '2 lines'));
  });

  it('may have the specification, and files and subfolders that are excluded', async () => {
    const files = {
      'a.log': good,
      'idle.ndjson': '',
      'package.json': '{"name":"x"}',
      'old/b.log': bad,
    };
    expect(await validate(files, '. --merge --exclude old')).toEqual(result(21, 'package.json:1'));
    const found = await validate(files, '. --merge --exclude old/ --exclude ./package.json');
    expect(found).toEqual(result(0, 'no step was taken in idle.ndjson'));
  });
});

describe('with the action in the prefix', () => {
  const write = (lead: string) => `${lead}Write {"i":"a","v":1}`;

  it.each<[string[], number]>([
    [['12:00:01\tINFO\tClose', write('12:00:02\tINFO\t')], 20],
    [['warn close', write('info ')], 20],
    [['pool Close', write('')], 21],
    [['INFO about to close', write('INFO ')], 21],
    [[write('INFO failed to ')], 21],
    [[write('INFO ')], 0],
  ])('%j exits with %i', async (lines, code) => {
    const found = await validate({ log: log(...lines) }, 'log --field action=@prefix');
    expect(found).toEqual(result(code));
  });

  it('a line of text with further words is an event once --action maps it', async () => {
    const line = 'log --field action=@prefix --ignore @lead';
    const files = { log: log(write('pool '), 'INFO pool Close', write('pool ')) };
    const mapped = await validate(files, [...line.split(' '), '--action', 'pool Close=Close']);
    expect(mapped).toEqual(result(20, 'explains log:3'));
  });
});

it('a time that goes back is a gap in a file that is checked in its own order', async () => {
  const files = { log: log(write(1, 'a', 5), write(1, 'b', 3)) };
  const untimed = { log: log('{"action":"Restart","i":"a"}') + files.log };
  expect(await validate(untimed, 'log')).toEqual(result(21, 'goes back at line 3'));
  expect(await validate(files, 'log')).toEqual(result(21, 'goes back at line 2'));
  expect(await validate(files, 'log --accept order=log')).toEqual(result(0));
  expect(await validate(files, 'log --merge')).toEqual(result(21, '2 ms older'));
  expect(await validate(files, 'log --skew 2')).toEqual(result(0, 'none were swapped'));
});

describe('in a merged run', () => {
  const at = (second: number, fields: object) =>
    JSON.stringify({ timestamp: `2026-06-01T09:00:0${second}.000Z`, ...fields });
  const late = { action: 'Write', i: 'b', v: 1 };

  it('a duration does not order lines that have a date', async () => {
    const files = {
      a: log(at(1, { time: 9, action: 'Close' })),
      b: log(at(2, { ...late, time: 3 })),
    };
    expect(await validate(files, 'a b --merge')).toEqual(result(20));
    expect(await validate(files, 'a b --time ts|timestamp')).toEqual(result(20));
  });

  it("a server's files are not interleaved", async () => {
    const files = { a: log(write(1), write(3)), b: log(write(2)) };
    expect(await validate(files, 'a b --server i')).toEqual(result(1, 'join these files'));
  });

  it('the first word may be an omitted argument', async () => {
    const files = {
      log: log(
        `a | ${at(1, { action: 'Write', v: 1 })}`,
        `b | ${at(2, { action: 'Restart', i: 'b', disk: [1] })}`,
      ),
    };
    const line = 'log --server @first-word';
    expect(await validate(files, line)).toEqual(result(21, 'the field @first-word (log:1)'));
    expect(await validate(files, `${line} --field i=i|@first-word`)).toEqual(result(20));
  });

  it('a stream that is far from the others is a gap', async () => {
    const files = { a: log(at(1, late)), b: log(at(2, late).replace('T09', 'T11')) };
    expect(await validate(files, 'a b --merge')).toEqual(result(21, 'far from all others'));
  });
});
