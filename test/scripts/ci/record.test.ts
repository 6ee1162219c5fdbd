/** The record of passed checks, and which results may enter it. */
import { readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { PassRecord } from '../../../scripts/ci/record.ts';
import { passedUnits } from '../../../scripts/ci/results.ts';
import { Folder } from '../../conformance/cli/support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

const result = { passed: 3, skipped: ['no Apalache'] };

it('the record ignores an entry that is truncated, edited or copied from another digest', () => {
  const record = new PassRecord(folder.path);
  record.add('a', result);
  expect(record.find('a')).toEqual(result);
  const entry = readFileSync(join(folder.path, 'results/a'), 'utf8');
  for (const [digest, text] of Object.entries({
    a: entry.replace('"passed":3', '"passed":4'),
    b: entry,
    c: entry.slice(0, 70),
    d: '',
  })) {
    folder.write({ [`results/${digest}`]: text });
    expect(record.find(digest)).toBeUndefined();
  }
});

it('a full record drops the entry that was used least recently', () => {
  const record = new PassRecord(folder.path);
  for (const [time, digest] of ['a', 'b', 'c'].entries()) {
    record.add(digest, result);
    utimesSync(join(folder.path, 'results', digest), time, time);
  }
  record.find('a');
  record.prune({ results: 2 });
  expect(['a', 'b', 'c'].filter((digest) => record.find(digest) !== undefined)).toEqual(['a', 'c']);
});

const SET_UP = ['install', 'select', 'build', 'page'].map((name) => `${name}\tpassed\n`).join('');
const passed = { status: 'passed' };
const skipped = (why?: string): object => ({ status: 'skipped', meta: { skipped: why } });

function recorded(
  steps: string,
  errors: string,
  files: Readonly<Record<string, readonly [string, ...object[]]>>,
): readonly string[] {
  const testResults = Object.entries(files).map(([name, [status, ...tests]]) => ({
    name: `/clone/${name}`,
    status,
    assertionResults: tests,
  }));
  folder.write({ steps, 'slow.errors': errors, 'slow.json': JSON.stringify({ testResults }) });
  return [...passedUnits('/clone', folder.path).keys()].filter((name) =>
    /^(test\/|package|guards)/.test(name),
  );
}

it('only the steps and files that passed completely are recorded, even if others failed', () => {
  const files = {
    'test/passed': ['passed', passed],
    'test/lacks-a-program': ['passed', passed, skipped('no Apalache')],
    'test/lacks-tlc': ['passed', passed, skipped('no TLC')],
    'test/cancelled': ['passed', passed, skipped()],
    'test/unfinished': ['passed', passed, { status: 'pending' }],
    'test/empty': ['passed'],
    'test/failed-hook': ['failed', passed],
  } as const;
  const steps = `${SET_UP}package\tpassed\nguards\tstopped\nslow-tests\tfailed\n`;
  expect(recorded(steps, '0', files)).toEqual(['package', 'test/passed', 'test/lacks-a-program']);
});

it('no test is recorded after an unhandled error, an unexplained failure of vitest, or a failed build', () => {
  const files = { 'test/a': ['passed', passed] } as const;
  expect(recorded(`${SET_UP}slow-tests\tpassed\n`, '0', files)).toEqual(['test/a']);
  expect(
    recorded(`${SET_UP}slow-tests\tfailed\n`, '1', { ...files, 'test/b': ['failed'] }),
  ).toEqual([]);
  expect(recorded(`${SET_UP}slow-tests\tfailed\n`, '0', files)).toEqual([]);
  expect(
    recorded(`${SET_UP.replace('build\tpassed', 'build\tfailed')}slow-tests\tpassed\n`, '0', files),
  ).toEqual([]);
});
