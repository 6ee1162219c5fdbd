import { expect, it } from 'vitest';
import { Chunks } from '../../../../../src/node/server/snapshots/chunks.ts';
import { load } from '../../../../../src/node/server/snapshots/loader.ts';
import type { Manifest } from '../../../../../src/node/server/snapshots/manifest.ts';
import { ChunkWriter } from '../../../../../src/node/server/snapshots/writer.ts';
import type { ChunkStore } from '../../../../../src/node/server/world/world.ts';

/** A clock that only the work under test advances, and the steps that wait for their turn. */
function slowMachine() {
  const machine = { time: 0, waiting: [] as { delay: number; run: () => void }[] };
  const after = (delay: number, run: () => void) => {
    machine.waiting.push({ delay, run });
    return () => {};
  };
  const world = { now: () => machine.time, after, soon: (run: () => void) => after(0, run) };
  return { machine, parts: { world, guard: (run: () => void) => run(), chunks: {} as Chunks } };
}

it.each([
  ['from its base', undefined, [30, 30, 30, 30, 30, 0]],
  ['to catch up', 0, [...Array(10).fill(15), 0]],
])(
  'a server yields to the event loop while it replays slow commands that are stored in a snapshot (loading %s)',
  (_, known, expected) => {
    const { machine, parts } = slowMachine();
    const manifest = {
      index: 9,
      base: { count: 0, chunks: [] },
      commands: [],
      tail: [{ value: 'ten commands', from: 0 }],
    };
    const events: string[] = [];
    const restorer = {
      addBase: () => {},
      *addCommands() {
        for (let n = 0; n < 10; n++) {
          machine.time += 15;
          yield undefined;
        }
        return 10;
      },
      finish: (index: number) => events.push(`finished at ${index}`),
    };
    load(parts, manifest as unknown as Manifest, known, restorer, () => events.push('done'));
    const steps: number[] = [];
    for (const { run } of machine.waiting) {
      const began = machine.time;
      run();
      steps.push(machine.time - began);
    }
    expect(steps).toEqual(expected);
    expect(events).toEqual(['finished at 9', 'done']);
  },
);

it('a rate-limited snapshot writer skips its next pause when it is told to speed up', () => {
  const { machine, parts } = slowMachine();
  function* lines() {
    for (;;) {
      machine.time += 12;
      yield 'x'.repeat(2 ** 16);
    }
  }
  const writer = new ChunkWriter({ ...parts, wake: () => {}, chunkLength: 2 ** 30 }, lines());
  writer.hurry(2 ** 22);
  machine.waiting[0]?.run();
  expect(machine.waiting.map(({ delay }) => delay)).toEqual([36, 0]);
});

it.each([[['']], [['a', '', 'b', '']], [['é€', '😀']]])(
  'lines of text, including empty and non-ASCII lines, are read back unchanged from a snapshot chunk (%j)',
  (lines) => {
    const files = new Map();
    const store: ChunkStore = {
      names: () => [],
      write: (name, bytes, done) => done(void files.set(name, bytes)),
      read: (name, done) => done(files.get(name)),
      remove: () => {},
      // The text does not begin at the start of its buffer.
      compress: (text, done) => done(Buffer.concat([Buffer.from('\n'), text])),
      expand: (bytes, done) => done(bytes.subarray(1)),
    };
    const chunks = new Chunks(store, 0, (run) => run());
    const found: string[] = [];
    chunks.write(Buffer.from(lines.join('\n')), 0, ({ name }) =>
      chunks.lines(name, (all) => found.push(...all)),
    );
    expect(found).toEqual(lines);
  },
);

// The CRC-32 check value, and the start of what `printf 123456789 | sha256sum` prints.
const DIGITS = Buffer.from('123456789');
const HASH = '0-15e2b0d3c33891ebb0f1ef609ec41942';
const CRC = '-cbf43926';

function chunksWith(file: Uint8Array) {
  const store = {
    names: () => [],
    read: (_, done) => done(file),
    write: (_, __, done) => done(undefined),
  } as Partial<ChunkStore>;
  return new Chunks(store as ChunkStore, 0, (run) => run());
}

it.each([HASH + CRC, HASH])(
  'a snapshot chunk is rejected if its bytes do not match the checksum in its file name (%s)',
  (name) => {
    const other = Buffer.from('123456780');
    const found: Uint8Array[] = [];
    chunksWith(DIGITS).bytes(name, (bytes) => found.push(bytes));
    expect(found).toEqual([DIGITS]);
    expect(() => chunksWith(other).bytes(name, () => {})).toThrow('has changed on the disk');
    expect([DIGITS, other].map((bytes) => chunksWith(bytes).accept(name, bytes, () => {}))).toEqual(
      [true, false],
    );
  },
);

it('a snapshot chunk from another server is rejected unless both its hash and its CRC-32 match', () => {
  for (const name of [`0-${'0'.repeat(32)}${CRC}`, `${HASH}-00000000`])
    expect(chunksWith(DIGITS).accept(name, DIGITS, () => {})).toBe(false);
});
