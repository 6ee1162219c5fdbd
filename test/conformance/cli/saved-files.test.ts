/** Commands read files in common encodings and layouts, and from pipes. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { contents } from '../../../conformance/clusters/backup/file.ts';
import { findTraces } from '../../../conformance/engines/trace-files.ts';
import { openTraces } from '../../../conformance/traces/open.ts';
import { backupOf, type Row, readBackup } from '../../../src/node/store/backup/backup.ts';
import { LOCKSTEP } from '../../processes.ts';
import { SAVED } from '../support/text/saved.ts';
import { Folder, spec } from './support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

const save = (name: string, bytes: Uint8Array): void =>
  writeFileSync(join(folder.path, name), bytes);
const latin = (text: string): Buffer => Buffer.from(text, 'latin1');

folder.write(
  spec(
    'TraceLamp',
    `CONSTANT Header
Init == x = "aus"
Next == UNCHANGED x
TraceStep(i, line) == CASE line.action = "Start" -> Next [] line.action = "Set" -> x' = line.to
TraceSeen(i) == [x |-> x]`,
  ),
);
const header = (process: string): string =>
  `{"trace":1,"protocol":"lamp","process":"${process}","groups":[{"a":1,"b":2}]}\n`;
const START = '{"action":"Start","seen":{"x":"aus"}}\n';
const SET = '{"action":"Set","to":"grün","seen":{"x":"grün"}}\n';
const LOG = header('p') + START + SET;

async function validated(
  log: string | Uint8Array,
  ...more: readonly string[]
): Promise<Record<string, unknown>> {
  save('p.ndjson', Buffer.from(log));
  const { code, out } = await folder.run([
    'validate',
    'p.ndjson',
    ...more,
    '--spec',
    'TraceLamp.tla',
    '--workers',
    '1',
    '--json',
  ]);
  return { code, ...JSON.parse(out) };
}

describe('a log', () => {
  it.each(SAVED)(
    'validate reads all events of a trace log whatever its text encoding (saved as %s)',
    async (_, saved) => {
      expect(await validated(saved(LOG))).toMatchObject({ code: 0, events: 2 });
    },
  );

  it('validate accepts a trace log whose JSON header has any key order and spacing', async () => {
    folder.write({
      'q.ndjson':
        ' { "groups": [{"b": 2, "a": 1}], "process": "q", "protocol": "lamp", "trace": 1 }\n',
    });
    expect(await validated(LOG, 'q.ndjson')).toMatchObject({ code: 0, processes: ['p', 'q'] });
  });

  it.each<[string, string | Uint8Array, string]>([
    [
      'a malformed last line',
      `${LOG}{"action":"Set",}\n`,
      'p.ndjson:4: this line is not a JSON object',
    ],
    [
      'a malformed last line without a newline',
      `${LOG}{"action":"Set",}`,
      'p.ndjson:4: this line is not a JSON object',
    ],
    [
      'a last line that has its newline but no closing brace',
      `${LOG}{"action":"Set"\n`,
      'p.ndjson:4: this line is not a JSON object',
    ],
    [
      'a malformed line before a restart',
      `${LOG}{"action":Set}\n${LOG}`,
      'p.ndjson:4: this line is not a JSON object',
    ],
    [
      'two lines run together',
      `${LOG}${SET.trim()}${SET.trim()}`,
      'p.ndjson:4: this line is not a JSON object',
    ],
    [
      'a line of a group that does not exist',
      `${LOG}{"g":1,"turn":1,"action":"Set"}\n`,
      'p.ndjson:4: "g" is 1',
    ],
    ['a group as a string', `${LOG}{"g":"0","action":"Set"}\n`, 'p.ndjson:4: "g" is "0"'],
    ['the log of another process', LOG + header('q'), 'p.ndjson:4: a log of q begins'],
    [
      'Windows-1252 encoding',
      latin(LOG),
      'p.ndjson:3: this line contains bytes that are not UTF-8',
    ],
    ['gzip compression', gzipSync(LOG), 'p.ndjson is compressed'],
  ])(
    '`validate` rejects a malformed trace log with exit code 1 and names the problem (a log with %s)',
    async (_, log, message) => {
      expect(await validated(log)).toMatchObject({
        code: 1,
        error: { message: expect.stringContaining(message) },
      });
    },
  );

  it.each<[string, string | Uint8Array]>([
    ['at the end', `${LOG}{"action":"Set","to":"}`],
    ['within a character', Buffer.from(`${LOG}{"to":"ü`).subarray(0, -1)],
    ['before a restart', `${LOG}{"action":"Se\n${header('p')}${START.replace('aus', 'grün')}`],
  ])(
    'validate skips, with a note, a log line that a crash cut short (position: %s)',
    async (_, log) => {
      expect(await validated(log)).toMatchObject({
        code: 0,
        notes: [expect.stringMatching(/^p\.ndjson:4: .*skipped/)],
      });
      expect((await folder.run(['validate', 'p.ndjson', '--spec', 'TraceLamp.tla'])).out).toMatch(
        /^Note: p\.ndjson:4: /m,
      );
    },
  );

  it('`validate` gives no pass while a rotated log file such as q.ndjson.1 is not read', async () => {
    folder.write({ 'logs/p.ndjson': LOG, 'logs/q.ndjson.1': header('q'), 'logs/README': '' });
    const { out } = await folder.run(['validate', 'logs', '--spec', 'TraceLamp.tla', '--json']);
    expect(JSON.parse(out)).toMatchObject({
      verdict: 'incomplete',
      gaps: [{ kind: 'file', name: 'logs/q.ndjson.1' }],
    });
  });

  it.each(['', ',"taken":false', ',"m":{"from":"q"}'])(
    '`validate` exits with code 21 instead of passing if a log line names an action that the specification lacks (extra fields: %s)',
    async (more) => {
      expect(await validated(`${LOG}{"action":"Dim"${more}}\n`)).toMatchObject({
        code: 21,
        message: expect.stringContaining('p.ndjson:4 has the event "Dim"'),
        unknown: { file: 'p.ndjson', line: 4, event: 'Dim' },
      });
    },
  );
});

describe('bytes that are not UTF-8', () => {
  const checked = async (body: string, config?: string): ReturnType<Folder['run']> => {
    for (const [name, text] of Object.entries(spec('Old', `${body}\nNext == UNCHANGED x`, config)))
      save(name, latin(text));
    return folder.run(['check', 'Old.tla']);
  };

  it('check accepts invalid UTF-8 inside TLA+ comments', async () => {
    expect(
      await checked('Init == x = "a" \\* größer\n(* é *)', 'INIT Init \\* ß\nNEXT Next'),
    ).toMatchObject({ code: 0 });
  });

  it.each([
    ['a string', 'Init == x = "é"', undefined, /Old\.tla:4:13: .*not UTF-8/],
    ['a module', 'Init ==\u00a0x = 1', undefined, /Old\.tla:4:8: .*not UTF-8/],
    [
      'a configuration',
      'CONSTANT C\nInit == x = C',
      'INIT Init NEXT Next\nCONSTANT C = "é"',
      /Old\.cfg:2:14: .*not UTF-8/,
    ],
    [
      'JSON',
      'J == INSTANCE Json\nInit == x = J!JsonDeserialize("old.json")',
      undefined,
      /old\.json cannot be read: line 2 .*not UTF-8/,
    ],
  ])(
    '`check` rejects an input file with invalid UTF-8 and gives the location of the bad bytes (bytes in %s)',
    async (_, body, config, message) => {
      save('old.json', latin('[\n"é"]'));
      const { code, out, err } = await checked(body, config);
      expect(code).not.toBe(0);
      expect(out + err).toMatch(message);
    },
  );

  it.each(['{"x":1}\n{"x":"\udce9"}', 'State 1: <Initial predicate>\nx = "\udce9"\n'])(
    'reading a trace that contains invalid UTF-8 fails with the line number: %j',
    (text) => {
      expect(() => openTraces(text, 't')).toThrow(/^t:2:\d+: .*not UTF-8/);
    },
  );
});

describe('a trace in JSON', () => {
  const padding = 'x'.repeat(300_000);
  it.each([
    ['ITF with another key first', `{"note":"${padding}","states":[{"x":1}],"vars":["x"]}`, ['x']],
    [
      'a dump of TLC with "vars" first',
      '{"vars":["x"],"counterexample":{"action":[],"state":[[1,{"x":1}]]}}',
      ['x'],
    ],
    ['lines with a variable named states', '{"states":1}\n{"states":2}\n', ['states']],
    ['lines that jq has indented', '{\n  "x": 1\n}\n{\n  "x": 2\n}\n', ['x']],
  ])('a JSON file is recognised as a trace despite an unusual layout (%s)', (_, text, vars) => {
    expect(openTraces(text, 't').map((trace) => trace.vars)).toEqual([vars]);
    folder.write({ 'traces/settings.json': '{"name":"x"}' });
    save('traces/t.json', Buffer.from(`\ufeff${text}`, 'utf16le'));
    expect(findTraces(folder.path, ['traces'])).toMatchObject({
      files: ['traces/t.json'],
      leftOut: [{ path: 'traces/settings.json' }],
    });
  });
});

describe('a backup', () => {
  const rows: readonly Row[] = [{ key: 'k', value: Buffer.from('é\r\n').toString('latin1') }];
  const text = Buffer.concat([
    ...backupOf({ keys: 1, protocol: 'raft', groups: 1, time: 'now' }, rows),
  ]).toString();
  const restored = async (bytes: Uint8Array): Promise<readonly Row[]> => {
    save('backup', bytes);
    const found: Row[] = [];
    await readBackup(
      contents(join(folder.path, 'backup'), () => {}),
      (some) => void found.push(...some),
    );
    return found;
  };

  it.each(SAVED)(
    'restore reads all rows of a backup whatever its text encoding (saved as %s)',
    async (_, saved) => {
      for (const bytes of [saved(text), gzipSync(saved(text)), saved(text.trimEnd())])
        expect(await restored(bytes)).toEqual(rows);
    },
  );

  it.each<[Uint8Array, RegExp]>([
    [latin(text), /line 2 .*not UTF-8/],
    [Buffer.from(text.replace('"k"', '"j"')), /checksum/],
    [Buffer.from(text.slice(0, -9)), /truncated/],
  ])(
    'restore rejects a backup with invalid UTF-8, a wrong checksum or a truncated end',
    async (bytes, message) => {
      await expect(restored(bytes)).rejects.toThrow(message);
    },
  );
});

describe('a pipe', () => {
  const shell = (line: string, input = ''): unknown =>
    JSON.parse(
      execFileSync('bash', ['-c', `"$@" ${line} --json`, 'bash', process.execPath, ...LOCKSTEP], {
        cwd: folder.path,
        input,
        encoding: 'utf8',
      }),
    );

  it('validate reads a large log from a pipe with two threads', () => {
    const long = SET.replaceAll('grün', 'grün'.repeat(5000)).repeat(30);
    folder.write({
      'two.ndjson': LOG.replace('}]', '},{}]') + long + START.replace('{', '{"g":1,'),
    });
    expect(
      shell(
        'validate <(cat two.ndjson) --spec <(cat TraceLamp.tla) --config TraceLamp.cfg --workers 2',
      ),
    ).toMatchObject({
      events: 33,
    });
  });

  it.each([['check', '--engine', 'tlc'], ['crosscheck']])(
    'lockstep %s rejects a specification that comes from a pipe, because an external checker must read it as a file',
    async (...command) => {
      const { code, err } = await folder.run([
        ...command,
        '/dev/null',
        '--config',
        'TraceLamp.cfg',
      ]);
      expect({ code, err }).toMatchObject({ code: 1, err: expect.stringContaining('is a pipe') });
    },
  );

  it('check reads the specification and the configuration from pipes', () => {
    folder.write(spec('Piped', "Init == x = 0\nNext == x' = (x + 1) % 3"));
    expect(
      shell('check <(cat Piped.tla) --config /dev/stdin', folder.read('Piped.cfg')),
    ).toMatchObject({ verdict: 'ok', distinct: 3 });
  });
});
