import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  backupOf,
  type Head,
  headLine,
  type Row,
  readBackup,
  readHead,
} from '../../../../../src/node/store/backup/backup.ts';
import { rowsOf } from '../../../../../src/node/store/backup/rows.ts';
import { Store } from '../../../../../src/node/store/kv/data/store.ts';
import '../../../../seed.ts';

const HEAD: Head = { keys: 3, protocol: 'raft', groups: 1, time: '2026-12-21T17:00:00.000Z' };
const ROWS: readonly Row[] = [
  { key: 'visits', value: '12' },
  { key: '\xc3\xa9', value: '\0\xff', expires: 1_800_000_000_000 },
  { key: '\xff', value: '' },
];

const written = (rows: readonly Row[] = ROWS): Buffer =>
  Buffer.concat([...backupOf({ ...HEAD, keys: rows.length }, rows)]);

/** Reads the rows of a backup that arrives in chunks of `size` bytes. */
async function rowsIn(bytes: Buffer, size = bytes.length): Promise<readonly Row[]> {
  async function* pieces(): AsyncGenerator<Buffer> {
    for (let n = 0; n < bytes.length; n += size) yield bytes.subarray(n, n + size);
  }
  const rows: Row[] = [];
  await readBackup(pieces(), (more) => void rows.push(...more));
  return rows;
}

/** Builds a backup with a valid checksum from raw lines, independently of the product. */
function signed(lines: readonly string[], keys: number): Buffer {
  const text = lines.map((line) => `${line}\n`).join('');
  return Buffer.from(
    `${text}{"end":true,"keys":${keys},"sha256":"${createHash('sha256').update(text).digest('hex')}"}\n`,
  );
}

describe('a backup', () => {
  it('a backup consists of plain JSON lines and a final SHA-256 checksum', () => {
    const lines = written().toString().trimEnd().split('\n');
    expect(lines.slice(0, -1)).toEqual([
      '{"format":"lockstep-backup","version":1,"keys":3,"protocol":"raft","groups":1,"time":"2026-12-21T17:00:00.000Z"}',
      '{"key":"visits","value":"12"}',
      '{"key":"é","valueBase64":"AP8=","expires":1800000000000}',
      '{"keyBase64":"/w==","value":""}',
    ]);
    expect(written()).toEqual(signed(lines.slice(0, -1), 3));
  });

  it('any keys and values survive a backup, however the stream is split', async () => {
    const bytes = fc.uint8Array({ maxLength: 20 }).map((x) => Buffer.from(x).toString('latin1'));
    const text = fc.string({ unit: 'grapheme' }).map((x) => Buffer.from(x).toString('latin1'));
    const either = fc.oneof(bytes, text);
    const row = fc.oneof(
      fc.record({ key: either, value: either }),
      fc.record({ key: either, value: either, expires: fc.nat() }),
    );
    await fc.assert(
      fc.asyncProperty(fc.array(row), fc.integer({ min: 1, max: 400 }), async (rows, size) => {
        expect(await rowsIn(written(rows), size)).toEqual(rows);
      }),
    );
    const long = [{ key: 'a', value: '\u0001'.repeat(1_048_576) }, ...ROWS];
    expect(await rowsIn(written(long), 65_536)).toEqual(long);
  });

  it('a backup is rejected if it is truncated or altered at any byte', async () => {
    const whole = written();
    for (let length = 0; length < whole.length; length++)
      await expect(rowsIn(whole.subarray(0, length))).rejects.toThrow('it is');
    for (let n = 0; n < whole.length; n++) {
      const changed = Buffer.from(whole);
      changed[n] = (changed[n] ?? 0) ^ 1;
      await expect(rowsIn(changed), `byte ${n}`).rejects.toThrow(/^it |^its |^something /);
    }
    await expect(rowsIn(Buffer.concat([whole, whole]))).rejects.toThrow(
      'there is data after its end',
    );
  });

  it('a backup with an invalid row, an invalid header or a newer format is rejected', async () => {
    const head = headLine(HEAD).trimEnd();
    expect(await rowsIn(signed([head, '{"key":"a","value":"1"}'], 1))).toEqual([
      { key: 'a', value: '1' },
    ]);
    for (const row of [
      '{"key":"a","value":"1","type":"list"}',
      '{"key":"a"}',
      '{"key":"a","valueBase64":"?"}',
      '[]',
      '{"key":1,"value":"1"}',
    ])
      await expect(rowsIn(signed([head, row], 1)), row).rejects.toThrow(
        'it is damaged after 0 keys',
      );
    const later = head.replace('"version":1', '"version":3');
    await expect(rowsIn(signed([later], 0))).rejects.toThrow(
      'written by a newer version of lockstep (it has format 3, but this version reads up to 2)',
    );
    for (const text of ['', 'a\n', '{}\n', '{"format":"lockstep-backup"}\n'])
      await expect(rowsIn(Buffer.from(text))).rejects.toThrow('not a lockstep backup');
  });

  it('the number of keys in a backup can be read from its header alone', async () => {
    async function* begun(): AsyncGenerator<Buffer> {
      yield written().subarray(0, 200);
      throw new Error('more was read');
    }
    expect(await readHead(begun())).toEqual(HEAD);
  });
});

it('writing a backup yields control regularly, even while it skips many expired keys', async () => {
  let store = Store.EMPTY.set('live', '1');
  for (let n = 0; n < 10_000; n++) store = store.set(`k${n}`, '', 5);
  const pieces = [...backupOf({ ...HEAD, keys: 1 }, rowsOf([store.at(5)]))];
  const head = 1;
  const end = 1;
  expect(pieces.length - head - end).toBeGreaterThanOrEqual(2);
  expect(await rowsIn(Buffer.concat(pieces))).toEqual([{ key: 'live', value: '1' }]);
});
