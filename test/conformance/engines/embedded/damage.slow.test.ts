/** A damaged file of a search leads to a refusal or to the right result, and to nothing else. */
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import fc from 'fast-check';
import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  type CheckResult,
  checkModel,
  Heap,
  TlaError,
} from '../../../../conformance/checker/published.ts';
import { THRESHOLDS } from '../../../../conformance/checker/values/thresholds.ts';
import type { ParallelOptions } from '../../../../conformance/engines/embedded/check.ts';
import { ENTRY, readHead } from '../../../../conformance/engines/embedded/checkpoint-head.ts';
import { WorkQueue } from '../../../../conformance/engines/embedded/queue.ts';
import { counts, loaded } from './support.ts';

const SEED = Number(process.env.SEED ?? 1);

const SPEC = String.raw`EXTENDS Naturals, Sequences, TLC
CONSTANTS P, N
VARIABLES at, seen
Init == at = [p \in P |-> <<>>] /\ seen = {}
Next == \E p \in P, v \in 1..2 :
  /\ Len(at[p]) < N
  /\ at' = [at EXCEPT ![p] = Append(@, v)]
  /\ seen' = seen \cup {ToString(at[p])}
Spec == Init /\ [][Next]_<<at, seen>> /\ WF_at(Next)
NotAllTwos == \E p \in P : at[p] # [i \in 1..N |-> 2]
Returns == []<>(seen = {})
Swaps == Permutations(P)`;

interface Search {
  readonly name: string;
  readonly config: string;
  readonly options: ParallelOptions;
}

const ON_DISK: Search = { name: 'states on disk', config: '', options: { workers: 1, memory: 1 } };
const SEARCHES: readonly Search[] = [
  ON_DISK,
  { name: 'a violation', config: 'INVARIANT NotAllTwos', options: { workers: 1 } },
  { name: 'symmetry', config: 'SYMMETRY Swaps', options: { workers: 1, memory: 1 } },
  { name: 'two workers', config: '', options: { workers: 2, memory: 1 } },
];

const root = mkdtempSync(join(tmpdir(), 'damage-test-'));
const newFolder = (): string => mkdtempSync(join(root, 'folder-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

// With this clock, the search reports after every block, however fast the host is.
beforeEach(() => {
  let now = 0;
  vi.spyOn(performance, 'now').mockImplementation(() => (now += 100));
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

/** Small blocks send the states and the queue of this small model to disk. */
function load(config: string): ReturnType<typeof loaded> {
  const heap = new Heap(undefined, { ...THRESHOLDS, queueBlock: 64, fingerprintChunk: 32 });
  return loaded(
    SPEC,
    `SPECIFICATION Spec CHECK_DEADLOCK FALSE CONSTANTS P = {p, q} N = 4 ${config}`,
    heap,
  );
}

function run({ config, options }: Search, more: ParallelOptions = {}): CheckResult {
  return load(config).run({ ...options, audit: 'off', checkpointEvery: Infinity, ...more });
}

/** Saves a search that has found this many states, and returns the folder. */
function saved(search: Search, states: number): string {
  // The helper of a parallel search may finish it before this thread can interrupt it.
  for (;;) {
    const checkpoint = newFolder();
    const enough = new Error('enough');
    try {
      run(search, {
        checkpoint,
        onProgress({ distinct }) {
          if (distinct >= states) throw enough;
        },
      });
    } catch (error) {
      if (error !== enough) throw error;
    }
    if (existsSync(join(checkpoint, ENTRY)) || search.options.workers === 1) return checkpoint;
  }
}

function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    statSync(join(folder, name)).isFile(),
  );
}

/** A description, and the new contents of a file, or `undefined` to delete it. */
type Damage = readonly [string, Buffer | undefined];

function positionsIn({ length }: Buffer, numRuns: number): readonly number[] {
  if (length === 0) return [];
  return [0, length - 1, ...fc.sample(fc.noBias(fc.nat(length - 1)), { seed: SEED, numRuns })];
}

function losses(bytes: Buffer): readonly Damage[] {
  // Twelve bytes are a whole number of words, and of states.
  const lengths = new Set(positionsIn(bytes, 2).flatMap((at) => [at, at - (at % 12)]));
  return [
    ['deleted', undefined],
    ...[...lengths].map((n): Damage => [`cut at ${n}`, bytes.subarray(0, n)]),
  ];
}

function changes(bytes: Buffer, count: number): readonly Damage[] {
  return [
    ['zeroed', Buffer.alloc(bytes.length)],
    ['doubled', Buffer.concat([bytes, bytes])],
    ...positionsIn(bytes, count).map(
      (at): Damage => [
        `changed at ${at}`,
        Buffer.from(bytes).fill(bytes.readUInt8(at) ^ 1, at, at + 1),
      ],
    ),
  ];
}

function swaps(paths: readonly string[]): readonly Damage[] {
  return paths.filter(existsSync).map((path) => [`replaced by ${path}`, readFileSync(path)]);
}

function apply(path: string, [, contents]: Damage): void {
  if (contents === undefined) rmSync(path);
  else writeFileSync(path, contents);
}

function outcomeOf(search: () => CheckResult): unknown {
  try {
    return counts(search());
  } catch (error) {
    const isRefusal =
      error instanceof TlaError &&
      error.errorClass === 'usage' &&
      /is damaged|is no checkpoint|is for another model/.test(error.message);
    if (isRefusal) return 'refused';
    throw error;
  }
}

function resumeCopy(search: Search, folder: string, edit: (copy: string) => void): unknown {
  const checkpoint = newFolder();
  cpSync(folder, checkpoint, { recursive: true });
  edit(checkpoint);
  const outcome = outcomeOf(() => run(search, { checkpoint, resume: true }));
  rmSync(checkpoint, { recursive: true, force: true });
  return outcome;
}

/** The intact checkpoint must give the right result, and each damaged copy must be refused. */
function expectRefusals(
  search: Search,
  folder: string,
  damagesOf: (file: string, bytes: Buffer) => readonly Damage[],
): void {
  const right = counts(checkModel(load(search.config).model));
  expect(resumeCopy(search, folder, () => {})).toEqual(right);
  for (const file of filesIn(folder)) {
    // A search may append to the parents after it has been saved.
    const length = basename(file) === 'parents' ? readHead(folder).states.base * 12 : undefined;
    const bytes = readFileSync(join(folder, file)).subarray(0, length);
    for (const damage of damagesOf(file, bytes)) {
      const [description, contents] = damage;
      if (contents?.equals(bytes)) continue;
      // The states end with unused places, whose loss only a checksum can expose.
      const mayBeHarmless =
        contents?.subarray(0, length).equals(bytes) ||
        (basename(file) === 'states' && readHead(folder).files === undefined);
      const outcome = resumeCopy(search, folder, (copy) => apply(join(copy, file), damage));
      expect(
        mayBeHarmless ? ['refused', right] : ['refused'],
        `${file} ${description}`,
      ).toContainEqual(outcome);
    }
  }
}

function editHead(folder: string, fields: object): void {
  const path = join(folder, ENTRY);
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), ...fields }));
}

const OLD_HEAD = { format: 2, files: undefined, checksum: undefined };

function inOldFormat(folder: string): string {
  editHead(folder, OLD_HEAD);
  truncateSync(join(folder, 'a/control'), 32);
  return folder;
}

describe('a checkpoint', () => {
  it.each(SEARCHES)(
    'is refused if any file is deleted, emptied, shortened, changed or swapped ($name)',
    (search) => {
      const folder = saved(search, 120);
      const otherModel = { ...ON_DISK, config: 'CONSTRAINT NotAllTwos' };
      const others = [saved(search, 40), saved(search, 300), saved(otherModel, 200)];
      const files = filesIn(folder);
      expect(files.includes(join('a', 'parents'))).toBe(search.options.memory === 1);
      expectRefusals(search, folder, (file, bytes) => [
        ...losses(bytes),
        ...changes(bytes, file === ENTRY ? 40 : 3),
        ...swaps(others.map((other) => join(other, file))),
        ...swaps([join(folder, files.at(files.indexOf(file) - 1) ?? '')]),
      ]);
    },
  );

  it.each([{ format: 1 }, { format: 2 }, { checksum: undefined }, { files: undefined }, OLD_HEAD])(
    'cannot pass for an old checkpoint (%o)',
    (fields) => {
      expect(resumeCopy(ON_DISK, saved(ON_DISK, 120), (copy) => editHead(copy, fields))).toBe(
        'refused',
      );
    },
  );

  it.each([1, 2])(
    'is neither written nor read with temporal properties (%i workers)',
    (workers) => {
      const search = {
        name: 'liveness',
        config: 'PROPERTY Returns',
        options: { workers, memory: 1 },
      };
      const checkpoint = saved(ON_DISK, 120);
      for (const file of filesIn(checkpoint)) truncateSync(join(checkpoint, file));
      const result = run(search, { checkpoint, resume: true, checkpointEvery: 0 });
      expect(result).toMatchObject({ verdict: 'liveness', distinct: 31 * 31, memory: { disk: 0 } });
      expect(readFileSync(join(checkpoint, ENTRY), 'utf8')).toBe('');
    },
  );
});

describe('a checkpoint without checksums', () => {
  it.each(SEARCHES.slice(0, 3))(
    'is refused if a file is deleted, emptied, shortened or from a later checkpoint ($name)',
    (search) => {
      const later = inOldFormat(saved(search, 300));
      expectRefusals(search, inOldFormat(saved(search, 120)), (file, bytes) => [
        ...losses(bytes),
        ...swaps([join(later, file)]),
      ]);
    },
  );

  it('is refused if a word of a queued state has changed', () => {
    expectRefusals(ON_DISK, inOldFormat(saved(ON_DISK, 120)), (file, bytes) =>
      basename(file) === 'waiting'
        ? [['with another last value', Buffer.from(bytes).fill(1, bytes.length - 4)]]
        : [],
    );
  });
});

describe('a running search', () => {
  it.each(['waiting', 'parents', 'fingerprints'])(
    'gives no wrong result if its file of %s is damaged',
    (kind) => {
      const temporary = newFolder();
      vi.stubEnv('TMPDIR', temporary);
      const right = counts(run(ON_DISK));
      const damaged = (states: number, choose: (bytes: Buffer) => Damage | undefined): unknown => {
        let isDone = false;
        const onProgress: ParallelOptions['onProgress'] = ({ distinct }) => {
          if (isDone || distinct < states) return;
          const file = filesIn(temporary).find((name) => basename(name).startsWith(kind));
          const path = join(temporary, file ?? expect.unreachable());
          apply(path, choose(readFileSync(path)) ?? expect.unreachable());
          isDone = true;
        };
        return outcomeOf(() => run(ON_DISK, { onProgress }));
      };
      // The early files of fingerprints are merged, and the late files last until the verdict.
      for (const states of [200, 900])
        expect(damaged(states, (bytes) => ['zeroed', Buffer.alloc(bytes.length)])).toBe('refused');
      const property = fc.property(fc.integer({ min: 200, max: 900 }), fc.nat(), (states, n) => {
        const outcome = damaged(states, (bytes) => {
          const all = [...losses(bytes), ...changes(bytes, 5)];
          return all[n % all.length];
        });
        expect(['refused', right]).toContainEqual(outcome);
      });
      fc.assert(property, { seed: SEED, numRuns: 15 });
    },
  );

  it('gives no verdict if the queue loses a state', () => {
    vi.spyOn(WorkQueue.prototype, 'push').mockImplementationOnce(() => {});
    expect(() => run(ON_DISK)).toThrow('did not expand each state');
  });
});
