import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ATOM, layoutOf } from '../../../../conformance/checker/compile/runtime/layout.ts';
import { checkModel } from '../../../../conformance/checker/published.ts';
import type { ParallelOptions } from '../../../../conformance/engines/embedded/check.ts';
import { headText, readHead } from '../../../../conformance/engines/embedded/checkpoint-head.ts';
import { unpack } from '../../../compat/stored/pack.ts';
import { counts, loaded, CFG as SMALL, VALUES } from './support.ts';

/** Large enough to be interrupted. */
const CFG = SMALL.replace('N = 5', 'N = 6');

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'checkpoint-test-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

class Enough extends Error {}

/**
 * The search reports progress by the clock, so a fast host could finish between two reports. With
 * this clock, a report is due after every block of states.
 */
function reportEveryBlock(): void {
  let now = performance.now();
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => {
    now += 1000;
    return now;
  });
  onTestFinished(() => clock.mockRestore());
}

/** Interrupts the search once it has found this many states. */
function interrupted(states: number, options: ParallelOptions): void {
  const onProgress: ParallelOptions['onProgress'] = (p) => {
    if (p.distinct >= states) throw new Enough();
  };
  expect(() => loaded(VALUES, CFG).run({ ...options, onProgress })).toThrow(Enough);
}

describe('checkpoints', () => {
  it.each([
    { workers: 1, memory: 2 ** 30 },
    { workers: 2, memory: 1 },
  ])(
    'a search that is resumed twice from checkpoints has the same state counts as an uninterrupted search (options %o)',
    (way) => {
      const expected = counts(checkModel(loaded(VALUES, CFG).model));
      const checkpoint = join(folder, 'saved');
      reportEveryBlock();
      interrupted(1, { ...way, checkpoint });
      interrupted(30_000, { ...way, checkpoint, resume: true });
      expect(existsSync(join(checkpoint, 'checkpoint.json'))).toBe(true);
      const saved: { readonly tally: { readonly distinct: number } } = JSON.parse(
        readFileSync(join(checkpoint, 'checkpoint.json'), 'utf8'),
      );
      expect(saved.tally.distinct).toBeGreaterThanOrEqual(30_000);
      const result = loaded(VALUES, CFG).run({ ...way, checkpoint, resume: true });
      expect(counts(result)).toEqual(expected);
      // A finished search deletes its checkpoint.
      expect(existsSync(checkpoint)).toBe(false);
    },
  );

  it('a killed search resumes from its last periodic checkpoint with correct counts', () => {
    const checkpoint = join(folder, 'saved');
    const copy = join(folder, 'copy');
    loaded(VALUES, CFG).run({
      workers: 2,
      memory: 1,
      checkpoint,
      checkpointEvery: 0,
      onProgress() {
        // Copies the files that a kill would leave at this moment.
        if (existsSync(join(checkpoint, 'checkpoint.json'))) {
          rmSync(copy, { recursive: true, force: true });
          cpSync(checkpoint, copy, { recursive: true });
        }
      },
    });
    const result = loaded(VALUES, CFG).run({ workers: 2, checkpoint: copy, resume: true });
    expect(counts(result)).toEqual(counts(checkModel(loaded(VALUES, CFG).model)));
  });

  it('a resumed search builds a full trace through states found before the checkpoint', () => {
    const cfg = CFG.replace('INVARIANT Short', 'INVARIANT Few');
    const checkpoint = join(folder, 'saved');
    reportEveryBlock();
    let n = 0;
    const onProgress = (): void => {
      n += 1;
      if (n === 2) throw new Enough();
    };
    const way = { workers: 1, memory: 1, checkpoint };
    expect(() => loaded(VALUES, cfg).run({ ...way, onProgress })).toThrow(Enough);
    const m = loaded(VALUES, cfg);
    const result = m.run({ ...way, resume: true });
    const alone = checkModel(loaded(VALUES, cfg).model);
    expect([result.verdict, result.property, result.depth]).toEqual(['safety', 'Few', alone.depth]);
    expect(
      result.trace?.states.map((s) => s.values.map((v) => m.model.heap.toText(v))),
    ).toHaveLength(alone.trace?.states.length ?? 0);
    expect(m.model.heap.toText(result.trace?.states[0]?.values[0] ?? -1)).toBe('<<>>');
  });

  it('the checker refuses to resume from a faulty checkpoint that stores only two elements of a 1,500-element sequence', () => {
    const checkpoint = join(folder, 'saved');
    const spec = `EXTENDS Naturals\nVARIABLES row, n\nInit == row = [i \\in 1..1500 |-> 0] /\\ n = 0\nNext == n' = (n + 1) % 9 /\\ UNCHANGED row`;
    const cfg = 'INIT Init\nNEXT Next';
    const first = loaded(spec, cfg);
    const { heap } = first.model;
    const slots = {
      k: 'fn',
      size: 2,
      dom: heap.interval(1, 1500),
      keys: [heap.int(1), heap.int(1500)],
      elem: ATOM,
    } as const;
    const onProgress = (): never => {
      throw new Enough();
    };
    expect(() => first.run({ workers: 1, checkpoint, onProgress })).toThrow(Enough);
    const file = join(checkpoint, 'checkpoint.json');
    const saved = readFileSync(file, 'utf8');
    writeFileSync(file, headText({ ...readHead(checkpoint), layout: layoutOf([slots, ATOM]) }));
    expect(() => loaded(spec, cfg).run({ workers: 1, checkpoint, resume: true })).toThrow(
      /only two elements of each sequence/,
    );
    writeFileSync(file, saved);
    expect(loaded(spec, cfg).run({ workers: 1, checkpoint, resume: true })).toMatchObject({
      verdict: 'ok',
      distinct: 9,
    });
  });

  // Release 13ecaca0 wrote these checkpoints and gave these counts.
  it.each([
    ['sym', { generated: 384, distinct: 63, depth: 14 }],
    ['view', { generated: 84, distinct: 27, depth: 7 }],
    ['both', { generated: 57, distinct: 18, depth: 8 }],
  ])(
    'a search with SYMMETRY or VIEW ends with the correct state counts after its checkpoint is upgraded from format 1 to the current format (%s)',
    (name, expected) => {
      unpack(
        readFileSync(new URL('../../../fixtures/reduced-checkpoints.gz', import.meta.url)),
        folder,
      );
      const text = (file: string): string => readFileSync(join(folder, file), 'utf8');
      const run = (options: ParallelOptions) =>
        loaded(text('module.txt'), text(`${name}.cfg`)).run({
          checkpoint: join(folder, name),
          resume: true,
          ...options,
        });
      const onProgress = (): never => {
        throw new Enough();
      };
      expect(JSON.parse(text(`${name}/checkpoint.json`))).toMatchObject({ format: 1 });
      expect(() => run({ workers: 1, onProgress })).toThrow(Enough);
      expect(JSON.parse(text(`${name}/checkpoint.json`))).toMatchObject({ format: 3 });
      expect(run({ workers: 1 })).toMatchObject({ verdict: 'ok', ...expected });
    },
  );

  it('the built-in checker refuses to resume from a checkpoint that is missing, corrupt or made for another model', () => {
    const checkpoint = join(folder, 'saved');
    interrupted(1, { workers: 1, checkpoint });
    expect(() => loaded(VALUES, CFG).run({ workers: 1, checkpoint })).toThrow(
      /saved already has a checkpoint: continue it \(--resume\)/,
    );
    const other = SMALL;
    expect(() => loaded(VALUES, other).run({ workers: 1, checkpoint, resume: true })).toThrow(
      /is for another model/,
    );
    expect(() =>
      loaded(VALUES, CFG).run({ workers: 1, checkpoint, resume: true, checkDeadlock: true }),
    ).toThrow(/or for this one with other/);
    expect(() => loaded(VALUES, CFG).run({ workers: 1, checkpoint: folder, resume: true })).toThrow(
      /There is no checkpoint in/,
    );
    writeFileSync(join(checkpoint, 'checkpoint.json'), '{"format": 0}');
    expect(() => loaded(VALUES, CFG).run({ workers: 1, checkpoint, resume: true })).toThrow(
      /cannot be read/,
    );
  });
});
