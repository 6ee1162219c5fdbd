/** Tests the virtual disk of spec/storage/Disk.tla: crashes, fsync and the kernel's write-back. */
import { describe, expect, it } from 'vitest';
import {
  clean,
  type Disk,
  fsync,
  fsyncFails,
  kernelWrites,
  powerFails,
  rots,
  write,
} from '../../../src/storage/index.ts';
import { deepFreeze } from '../freeze.ts';

const fresh: Disk<string> = deepFreeze(clean({ 1: 'a', 2: 'b', 3: 'c' }));
const written: Disk<string> = deepFreeze(write(fresh, { 2: 'B', 1: 'A' }));

describe('a write', () => {
  it('a write is readable immediately, but is durable only after fsync', () => {
    expect(written).toEqual({ cache: { 1: 'A', 2: 'B', 3: 'c' }, disk: fresh.disk, dirty: [1, 2] });
    expect(fsync(written)).toEqual({ cache: written.cache, disk: written.cache, dirty: [] });
  });

  it('a block that is written twice is listed as dirty once', () => {
    expect(write(written, { 2: 'BB' }).dirty).toEqual([1, 2]);
  });
});

describe('a crash', () => {
  it.each([
    [[], [], { 1: 'a', 2: 'b', 3: 'c' }],
    [[2], [], { 1: 'a', 2: 'B', 3: 'c' }],
    [[1], [2], { 1: 'A', 2: '?', 3: 'c' }],
    [[1, 2], [], { 1: 'A', 2: 'B', 3: 'c' }],
  ])(
    'after a power failure, the page cache holds only what reached the disk (blocks saved: %j, blocks torn: %j)',
    (kept, torn, left) => {
      expect(powerFails(written, { kept, torn }, '?')).toEqual({
        cache: left,
        disk: left,
        dirty: [],
      });
    },
  );

  it.each([
    ['a clean block kept', { kept: [3], torn: [] }],
    ['a clean block torn', { kept: [], torn: [3] }],
    ['a block kept and torn', { kept: [1], torn: [1] }],
  ])('the disk model refuses an impossible outcome of a crash or failed fsync (%s)', (_, left) => {
    expect(powerFails(written, left, '?')).toBeUndefined();
    expect(fsyncFails(written, left, '?')).toBeUndefined();
  });
});

describe('an fsync that fails', () => {
  it('in the disk model, a failed fsync marks all blocks clean, so the next fsync writes nothing', () => {
    const failed = fsyncFails(written, { kept: [1], torn: [] }, '?');
    expect(failed).toEqual({ cache: written.cache, disk: { 1: 'A', 2: 'b', 3: 'c' }, dirty: [] });
    if (failed !== undefined) expect(fsync(failed).disk).toEqual(failed.disk);
  });
});

describe('the kernel', () => {
  it('the kernel can write back a dirty block, but not a clean block', () => {
    expect(kernelWrites(written, 2)).toEqual({
      cache: written.cache,
      disk: { 1: 'a', 2: 'B', 3: 'c' },
      dirty: [1],
    });
    expect(kernelWrites(written, 3)).toBeUndefined();
  });
});

describe('damaged and missing blocks', () => {
  it("in the disk model, bit rot corrupts a block both on disk and in the operating system's page cache", () => {
    expect(rots(fresh, 2, '?')).toEqual(clean({ 1: 'a', 2: '?', 3: 'c' }));
  });

  it('the disk model throws if a simulated crash refers to a block that does not exist', () => {
    expect(() => powerFails({ ...fresh, dirty: [4] }, { kept: [4], torn: [] }, '?')).toThrow(
      'there is no block 4',
    );
  });
});
