/** Vacuity warnings with several threads, and across checkpoints. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ParallelOptions } from '../../../../conformance/engines/embedded/check.ts';
import { headText, readHead } from '../../../../conformance/engines/embedded/checkpoint-head.ts';
import { loaded } from './support.ts';

/** Each `Rare` premise holds in one state, which any thread may find. */
const SPEC = String.raw`EXTENDS Naturals
VARIABLES x, y
Init == x = 0 /\ y = 0
Next == \E dx, dy \in 0..3 : x' = (x + dx) % 100 /\ y' = (y + dy) % 100
First == x + y = 0 => x = 0
Never == x = 100 => y = 0
Rare == ${Array.from({ length: 20 }, (_, i) => String.raw`(x = ${99 - i} /\ y = ${4 * i + 1} => y > 0)`).join(' /\\ ')}`;
const CFG = 'INIT Init\nNEXT Next\nINVARIANT First Never Rare';

function warnings(options: ParallelOptions): readonly string[] | undefined {
  return loaded(SPEC, CFG)
    .run({ ...options, vacuity: true })
    .vacuity?.map(({ property, kind }) => `${property} ${kind}`);
}

/** The folder of a search that was interrupted at its start. */
function interrupted(): string {
  const folder = mkdtempSync(join(tmpdir(), 'vacuity-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const onProgress = (): void => {
    throw new Error('enough');
  };
  expect(() => warnings({ workers: 1, checkpoint: folder, onProgress })).toThrow('enough');
  return folder;
}

describe('vacuity warnings', () => {
  it('a parallel search does not warn that P => Q is vacuously true if any of its threads finds a state where P holds', () => {
    expect(warnings({ workers: 2, memory: 1 })).toEqual(['Never premise']);
  });

  it('a resumed search does not report P => Q as vacuously true if P held only before the checkpoint', () => {
    expect(warnings({ workers: 1, checkpoint: interrupted(), resume: true })).toEqual([
      'Never premise',
    ]);
  });

  it('if a checkpoint does not record whether P ever held, the resumed search cannot say if P => Q is vacuously true', () => {
    const checkpoint = interrupted();
    const file = join(checkpoint, 'checkpoint.json');
    writeFileSync(file, headText({ ...readHead(checkpoint), witnesses: undefined }));
    expect(warnings({ workers: 1, checkpoint, resume: true })).toEqual([
      'First undecided',
      'Never undecided',
    ]);
  });
});
