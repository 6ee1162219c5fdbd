import { expect, it } from 'vitest';
import {
  type LoggerLine,
  loggerLines,
} from '../../../../../conformance/runner/validate/text/logger-lines.ts';

const EVENT = { level: 30, args: { text: 'a "}" NaN \\' }, action: 'Ask' };
const TEXT = JSON.stringify(EVENT);
const TIME = '2024-05-06T07:08:09.5Z';

function read(text: string, notes: string[] = []): readonly LoggerLine[] {
  const source = {
    name: 'a.log',
    lines: text.split('\n'),
    onNote: (note: string) => notes.push(note),
  };
  return [...loggerLines(source, (part) => /\b(action|status)["']?\s*[:=]/.test(part))];
}

const docker = (log: string, stream = 'stdout'): string =>
  JSON.stringify({ log, stream, time: TIME });

it.each([
  '',
  'web-1  | ',
  '[pod/a/b] ',
  'May  6 07:08:09 host app[1]: ',
  'INFO:status:',
  '{main} {} ',
  '{"pod":"a"} ',
  'it\'s "{ x ',
])('reads an event after the prefix %j', (prefix) =>
  expect(read(`\n${prefix}${TEXT}\n`)).toEqual([{ line: 2, data: EVENT, prefix }]),
);

it('removes colour codes', () => {
  expect(read(`\u001b[1;36mweb |\u001b[0m ${TEXT}\u001b[0m`)).toEqual([
    { line: 1, data: EVENT, prefix: 'web | ' },
  ]);
});

it.each([
  [
    'Docker',
    [docker(TEXT.slice(0, 9)), docker('oops\n', 'stderr'), docker(`${TEXT.slice(9)}\r\n`)],
  ],
  [
    'CRI',
    [
      `${TIME} stdout P ${TEXT.slice(0, 9)}`,
      `${TIME} stderr F oops`,
      `${TIME} stdout F ${TEXT.slice(9)}`,
    ],
  ],
])('joins the pieces of a line that %s has split, and notes a missing piece', (_, lines) => {
  expect(read(lines.join('\n'))).toEqual([
    { line: 2, data: undefined, prefix: `${TIME} oops` },
    { line: 1, data: EVENT, prefix: `${TIME} ` },
  ]);
  const notes: string[] = [];
  expect(read(`${lines[0]}\n`, notes)).toEqual([]);
  expect(notes).toEqual([expect.stringContaining('a.log:1: this line is skipped')]);
});

it('does not unwrap an event with a variable named log', () => {
  const data = { log: 'x\n', stream: 'stdout', time: TIME, action: 'Ask' };
  expect(read(JSON.stringify(data))[0]?.data).toEqual(data);
});

it('reads NaN and Infinity as strings', () => {
  const [line] = read(`{"x": [NaN, Infinity, -Infinity], ${TEXT.slice(1)}`);
  expect(line?.data).toEqual({ x: ['NaN', 'Infinity', '-Infinity'], ...EVENT });
});

it.each([
  ['prose', 'status: starting\nGET /users/{id}\ngot {"a":1} from b'],
  [
    'unrelated pretty-printed JSON',
    JSON.stringify({ port: 1, tls: { on: true }, more: {} }, null, 2),
  ],
  [
    'a Node.js stack',
    `Error: no\n    at f (/a.js:1:2) {\n  status: 500,\n  body: '${TEXT}',\n  more: { a: 1 }\n}\nstatus: down`,
  ],
  ['a Go stack', 'goroutine 1 [running]:\npanic({0x4a, 0x5b})\n\t/a/main.go:8 +0x1d'],
  ['a Java stack', 'java.lang.IllegalStateException: Job{id=1}\n\tat a.B.c(B.java:3)'],
  [
    'a Python stack',
    'Traceback (most recent call last):\n  File "a.py", line 3, in f\n    x[k] = {"action": "Ask"}\nKeyError: 1',
  ],
])('%s is plain text', (_, text) => {
  const lines = text.split('\n');
  for (const prefix of ['', 'web-1  | ']) {
    const log = [...lines, TEXT].map((line) => prefix + line).join('\n');
    expect(read(log).map(({ data }) => data)).toEqual([...lines.map(() => undefined), EVENT]);
  }
});

it.each([
  [TEXT + TEXT, 'several objects'],
  [`${TEXT} {"a":1}`, 'several objects'],
  [`${TEXT} done`, 'text follows'],
  [`[${TEXT}]`, 'text follows'],
  ['{"action":Ask}', 'syntax is invalid'],
  ['ion":"Ask","args":{"n":1}}', 'only the end'],
  ['action=Ask {"n":1}', 'outside the object'],
  [JSON.stringify({ text: '}', ...EVENT }, null, 2), 'pretty-printing'],
  ["{\n  action: 'Ask'\n}", 'pretty-printing'],
  ["{'action': 'Ask'}", 'Python dict'],
  [JSON.stringify(TEXT), 'another notation'],
  ['{"action":"\udc80"}', 'UTF-8'],
])('refuses %j', (text, cause) => {
  for (const prefix of ['', 'web | '])
    expect(() => read(`${text.replace(/^/gm, prefix)}\n`)).toThrow(cause);
});

it('notes an event that is cut off at the end of the file, and refuses it elsewhere', () => {
  for (let length = 1; length < TEXT.length; length++) {
    const torn = `web | ${TEXT.slice(0, length)}`;
    const notes: string[] = [];
    expect(read(torn, notes)).toEqual([]);
    expect(notes).toHaveLength(1);
    if (length > 1)
      for (const rest of ['\n', `\n${TEXT}`, `${TEXT}\n`])
        expect(() => read(torn + rest)).toThrow('a.log:1:');
  }
});

it('tests each character of a long line for an event only once', () => {
  const text = '{a} {"b":1} '.repeat(1000) + TEXT;
  let tested = 0;
  const [line] = loggerLines({ name: 'a.log', lines: [text] }, (part) => {
    tested += part.length;
    return false;
  });
  expect(line?.data).toEqual(EVENT);
  expect(tested).toBeLessThan(text.length);
});
