/** A recording is found only by the exact input of its run, and holds nothing of this machine. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { linesRead, recordingName } from './recording.ts';
import { temporaryFolder } from './support.ts';

const FILES: Readonly<Record<string, string>> = {
  'Top.tla': 'EXTENDS Integers,\n  Middle \\* not EXTENDS Other',
  'Middle.tla': 'B == INSTANCE Base',
  'Base.tla': 'A == 1',
  'Other.tla': 'A == 1',
  'model.cfg': 'INIT Init',
};

/** The name of a run in a new folder. @param changed the file that gets another line */
function nameOf(changed?: string, length = 2): string {
  const folder = temporaryFolder();
  for (const [name, text] of Object.entries(FILES))
    writeFileSync(join(folder, name), name === changed ? `${text}\n` : text);
  return recordingName([
    'check',
    `--length=${length}`,
    `--run-dir=${folder}`,
    `--config=${join(folder, 'model.cfg')}`,
    join(folder, 'Top.tla'),
  ]);
}

it.each(['Top.tla', 'Middle.tla', 'Base.tla', 'model.cfg'])(
  'a change to %s needs another recording',
  (file) => {
    expect(nameOf(file)).not.toBe(nameOf());
  },
);

it('another option needs another recording', () => {
  expect(nameOf(undefined, 3)).not.toBe(nameOf());
});

it('the folder and the modules that are not imported do not matter', () => {
  expect(nameOf('Other.tla')).toBe(nameOf());
});

it('a recording keeps results and errors, without times and folders', () => {
  const stdout = [
    'PASS #0: SanyParser      I@12:34:56.789',
    'Parsing file /tmp/run-1/Top.tla',
    'Cannot read /tmp/run-1/Top.tla',
    'at A /\\ B      E@12:34:56.789',
    'EXITCODE: ERROR (255)',
  ];
  expect(linesRead(stdout)).toEqual([
    'Cannot read Top.tla',
    'at A /\\ B E@00:00:00.000',
    'EXITCODE: ERROR (255)',
  ]);
});
