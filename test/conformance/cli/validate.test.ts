/**
 * `lockstep validate`, on the specification and the logs that docs/reference/trace-logs.md shows.
 */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Folder } from './support.ts';

const blocks = (language: string): readonly string[] => {
  const text = readFileSync(
    new URL('../../../docs/reference/trace-logs.md', import.meta.url),
    'utf8',
  );
  return [...text.matchAll(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'gms'))].map(
    (match) => match[1] ?? '',
  );
};

const folder = new Folder();
const [a = '', b = ''] = blocks('json');
const twoGroups = (log: string): string => {
  const [first = '', ...events] = log.trimEnd().split('\n');
  const header = first.replace(/"groups":\[(.*)\]/, '"groups":[$1,$1]');
  return `${[header, ...events, ...events.map((line) => line.replace('{', '{"g":1,'))].join('\n')}\n`;
};

beforeAll(() => {
  const [ring = '', trace = ''] = blocks('tla');
  folder.write({
    'Ring.tla': ring,
    'TraceRing.tla': trace,
    'TraceRing.cfg': blocks('cfg')[0] ?? '',
  });
  const [, , talk = ''] = blocks('json');
  folder.write({
    'TraceTalk.tla': blocks('tla')[2] ?? '',
    'notes/README': 'The logs are elsewhere.',
    'TraceTalk.cfg': blocks('cfg')[1] ?? '',
  });
  folder.write({
    'talk/good.ndjson': talk,
    'talk/bad.ndjson': talk.replace('"from":"a","number":1', '"from":"a","number":2'),
  });
  folder.write({ 'talk/odd.ndjson': `${talk}{"who":3}\n`, 'talk/torn.ndjson': `${talk}{"who"` });
  folder.write({
    'good/a.ndjson': a,
    'good/b.ndjson': b,
    'two/a.ndjson': twoGroups(a),
    'two/b.ndjson': twoGroups(b),
  });
  folder.write({
    'bad/a.ndjson': a,
    'bad/b.ndjson': b.replace('"seen":{"count":2}', '"seen":{"count":3}'),
  });
  folder.write({
    'empty/a.ndjson': '',
    'silent/a.ndjson': a.split('\n')[0] ?? '',
    'other/a.ndjson': a,
    'other/c.ndjson': a,
  });
  folder.write({
    'torn/a.ndjson': `${a}{"action":"Send","j"`,
    'torn/b.ndjson': b,
    'cut/a.ndjson': a,
    'cut/b.ndjson': b.split('\n').slice(0, 3).join('\n'),
    'binary/a.ndjson': a,
    'binary/b.ndjson': '\u0000\u0001\n\uffff\n',
    'line/b.ndjson': '\u0000\u0001',
    'broken/a.ndjson': a.replace('"seen":{"count":1}}', ''),
    'idle/a.ndjson': a.replace('"Restart"', '"Restart","taken":false'),
  });
});

afterAll(() => folder.remove());

const validate = (...args: readonly string[]): ReturnType<Folder['run']> =>
  folder.run(['validate', ...args, '--spec', 'TraceRing.tla', '--workers', '1']);

describe('lockstep validate', () => {
  it('validate accepts the example logs of docs/reference/trace-logs.md', async () => {
    const { code, out } = await validate('good');
    expect({ code, out }).toMatchObject({ code: 0 });
    expect(out).toMatch(/TraceRing\.tla\nCompared +6 actions of a, b\n.*\nEXPLAINED/s);
  });

  it('validate reports the first invalid log line with the logged and the expected value', async () => {
    const { code, out } = await validate('bad/a.ndjson', 'bad/b.ndjson', '--json');
    expect(code).toBe(20);
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'unexplained',
      events: 4,
      at: {
        file: 'bad/b.ndjson',
        line: 4,
        process: 'b',
        action: 'Send(b, "a")',
        differences: [{ variable: 'count', log: 3, spec: '2' }],
      },
    });
    const text = await validate('bad');
    expect(text.out).toContain('bad/b.ndjson:4: Send(b, "a")');
    expect(text.out).toMatch(/count\n +log: +3\n +specification: 2/);
  });

  it('the github reporter annotates the invalid log line', async () => {
    const { code, out } = await validate('bad', '--reporter', 'github');
    expect(code).toBe(20);
    expect(out).toMatch(/^::error .*file=bad\/b\.ndjson,line=4/m);
  });

  it('validate checks each replication group in a log separately', async () => {
    const { code, out } = await validate('two', '--json');
    expect({ code, out }).toMatchObject({ code: 0 });
    expect(JSON.parse(out)).toMatchObject({
      events: 12,
      groups: [
        { group: 0, events: 6 },
        { group: 1, events: 6 },
      ],
    });
  });

  it('validate ignores a truncated last line', async () => {
    expect(await validate('torn')).toMatchObject({ code: 0 });
  });

  it('validate --from accepts a log in a custom format, using a TLA+ module that interprets its lines', async () => {
    const { code, out } = await folder.run([
      'validate',
      '--from',
      'TraceTalk.tla',
      'talk/good.ndjson',
    ]);
    expect({ code, out }).toMatchObject({ code: 0 });
    expect(out).toMatch(/TraceTalk\.tla\nCompared +3 actions of a, b\n.*\nEXPLAINED/s);
    expect(
      await folder.run(['validate', '--from', 'TraceTalk.tla', 'talk/torn.ndjson']),
    ).toMatchObject({ code: 0 });
  });

  it('in a custom-format log, `validate` reports the line where a server receives a message that nobody sent', async () => {
    const { code, out } = await folder.run([
      'validate',
      '--from',
      'TraceTalk.tla',
      'talk/bad.ndjson',
    ]);
    expect(code).toBe(20);
    expect(out).toContain(
      'talk/bad.ndjson:3: Receive(b, "a")\n  no server sent this message: {"from":"a","n":2}; a similar one with n 1 was sent',
    );
  });

  it("`validate` exits with code 21 and quotes the log line if the user's TLA+ module for a custom log format cannot interpret it", async () => {
    const { code, out } = await folder.run([
      'validate',
      '--from',
      'TraceTalk.tla',
      'talk/odd.ndjson',
    ]);
    expect(code).toBe(21);
    expect(out).toContain(
      'talk/odd.ndjson:5 has the event {"who":3}, which TraceTalk.tla does not understand',
    );
  });

  it("`validate` prints a note if the user's parser for a custom log format skips a line", async () => {
    const { out } = await folder.run([
      'validate',
      '--from',
      'TraceTalk.tla',
      'talk/good.ndjson',
      '--json',
    ]);
    expect(JSON.parse(out).notes).toEqual(['talk/good.ndjson:1: TraceTalk.tla skips this line']);
  });

  it.each([
    ['an unknown format', ['--from', 'nix', 'talk/good.ndjson'], /nix\.tla cannot be read/],
    [
      'a module without TraceNames',
      ['--from', 'TraceRing.tla', 'talk/good.ndjson'],
      /does not define TraceNames/,
    ],
    ['several logs', ['--from', 'etcd', 'talk'], /one log, to which all servers write/],
  ])(
    '`validate` exits with code 1 and an explanation if --from, the option for custom log formats, is misused (given %s)',
    async (_, args, message) => {
      const { code, out, err } = await folder.run(['validate', ...args]);
      expect(code).toBe(1);
      expect(out + err).toMatch(message);
    },
  );

  it.each(['empty', 'silent'])(
    '`validate` exits with code 21 instead of passing if the logs contain no events (case: %s)',
    async (name) => {
      const { code, out } = await validate(name);
      expect({ code, out }).toMatchObject({ code: 21 });
      expect(out).toContain('INCOMPLETE');
    },
  );

  it.each([
    [
      'is missing',
      'good/a.ndjson',
      /a\.ndjson:4 handles a message that no server sent in these logs, but there is no log of b/,
    ],
    [
      'ends early',
      'cut',
      /a\.ndjson:4 handles .* but cut\/b\.ndjson ends before b could have sent it/,
    ],
  ])(
    "`validate` is inconclusive if it lacks the sender's log entry for a received message (the sender's log %s)",
    async (_, name, message) => {
      const { code, out } = await validate(name);
      expect({ code, out }).toMatchObject({ code: 21, out: expect.stringMatching(message) });
    },
  );

  it.each([
    ['two logs of one process', ['other'], /are both from a/],
    [
      'invalid JSON in the middle of a log',
      ['broken'],
      /broken\/a\.ndjson:3: this line is not a JSON/,
    ],
    [
      'a first action that was not taken',
      ['idle'],
      /idle\/a\.ndjson:2: the first line after a start/,
    ],
    ['a binary file', ['binary'], /binary\/b\.ndjson is not a trace log/],
    [
      'a file with nothing but the beginning of a line',
      ['line'],
      /line\/b\.ndjson is not a trace log/,
    ],
    ['a missing file', ['none.ndjson'], /none\.ndjson cannot be read/],
    ['a folder without logs', ['notes'], /has no files/],
  ])(
    '`validate` exits with code 1 and an explanation if the trace logs are missing or malformed (case: %s)',
    async (_, args, message) => {
      const { code, err } = await validate(...args);
      expect(code).toBe(1);
      expect(err).toMatch(message);
    },
  );
});
