/**
 * The result cache, which is the folder of `--cache`.
 *
 * Most commits affect few models, but a pass that is reused after a relevant edit is a false pass.
 * So nothing is ever invalidated. Each result is a file that is named after a hash of everything
 * that the result depends on. For one model of `conform pool.binding.ts`, that is:
 *
 *     the options of the run                            the caller of `entry`
 *     Lockstep's build, and Node's version              `buildInputs`
 *     Pool.cfg, Pool.tla and each lookup of a module    `modelInputs`
 *     the binding, pool.ts and all their imports        `codeInputs`
 *
 * After an edit to pool.ts, the hash names a file that does not exist, and the model runs again.
 * The inputs are found before the run, because watching a run would miss the files that it looked
 * for and did not find.
 *
 * Invariant: a result is found only if a run with the same options and inputs has stored it.
 *
 * - `Inputs` is a string if the inputs cannot be listed, for example because the code reads files
 *   or the clock. Then nothing is found or stored, and the string tells the user why.
 * - Nothing is stored if a file changed during the run, because the run may have read either text.
 * - An entry has a checksum over its key and contents, so a damaged or renamed file is a miss.
 *
 * A caller must pass every option that can change its result, and must not keep a result that
 * depends on the host, such as a timeout. The test for unlisted inputs is syntactic, so code that
 * hides its effects can get a stale pass. Anyone who can write to the folder can forge a pass.
 *
 * Tests: test/conformance/support/cache.test.ts covers the three rules.
 * test/conformance/cli/cache.slow.test.ts edits specifications and code in many ways, and requires
 * the same result with and without the cache.
 */
import { randomUUID } from 'node:crypto';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { sha256 } from './build-record.ts';
import { attempt } from './collections.ts';
import { lockstepCommand } from './command-line.ts';
import { reason } from './files.ts';
import { changeTime, fromJson, fromPortable, type Inputs, toPortable } from './inputs.ts';

/** The place of one result. */
export interface CacheEntry<T> {
  /** The stored result, if there is one. */
  readonly found?: (T & { readonly cached: true }) | undefined;
  /** Stores a result, which must be plain data. */
  keep(result: T): void;
}

/**
 * The size of the folder in bytes. A file counts as at least `MIN_BYTES`, which bounds the number
 * of files too.
 */
const MAX_BYTES = 2 ** 28;
const MIN_BYTES = 2 ** 14;

/**
 * Matches the entries, and the drafts of a process that was killed. Other files are never deleted.
 */
const OWN_FILE = /^[\da-f]{64}\.lockstep(\.[\da-f-]{36})?$/;

/**
 * Errors in reading are ignored, because a file may be missing, damaged, read-only, or deleted by
 * another process.
 */
export class ResultCache {
  readonly cwd: string;
  private readonly folder: string;
  private readonly onNote: (text: string) => void;
  private readonly notes: Set<string> = new Set();

  /** @param onNote receives each reason why a result is not stored, once */
  constructor(cwd: string, folder: string, onNote: (text: string) => void) {
    this.cwd = cwd;
    this.folder = resolve(cwd, folder);
    this.onNote = onNote;
  }

  note(why: string): void {
    if (!this.notes.has(why)) this.onNote(why);
    this.notes.add(why);
  }

  /**
   * @param options plain data that names the kind of result, and has every option that can change
   *   it
   */
  entry<T extends object>(options: unknown, ...inputs: readonly Inputs[]): CacheEntry<T> {
    const doubt = inputs.find((one) => typeof one === 'string');
    if (doubt !== undefined) return { keep: () => this.note(doubt) };

    const known = inputs.filter((one) => typeof one !== 'string');
    // Results contain commands for the user to run.
    const key = sha256(
      toPortable(this.cwd, [options, lockstepCommand(), known.map(({ hash }) => hash)]),
    );
    const file = join(this.folder, `${key}.lockstep`);

    const keep = (result: T): void => {
      const edited = known
        .flatMap(({ times }) => [...times])
        .find(([path, time]) => changeTime(path) !== time);
      if (edited === undefined) this.write(file, key, toPortable(this.cwd, result));
      else this.note(`${edited[0]} changed during the run`);
    };
    return { found: this.read<T>(file, key), keep };
  }

  private read<T extends object>(file: string, key: string): CacheEntry<T>['found'] {
    return attempt(() => {
      const [checksum, text = ''] = readFileSync(file, 'utf8').split('\n');
      if (checksum !== sha256(key + text)) return undefined;
      attempt(() => utimesSync(file, new Date(), new Date()));
      return { ...fromJson<T>(fromPortable(this.cwd, text)), cached: true };
    });
  }

  /** The rename is atomic, so other processes may use the folder at the same time. */
  private write(file: string, key: string, text: string): void {
    const draft = `${file}.${randomUUID()}`;
    try {
      mkdirSync(this.folder, { recursive: true });
      writeFileSync(draft, `${sha256(key + text)}\n${text}`);
      renameSync(draft, file);
    } catch (error) {
      attempt(() => rmSync(draft));
      this.note(`the folder ${this.folder} cannot be written: ${reason(error)}`);
    }
  }

  /** Deletes the entries that were used longest ago, until the others fit. */
  prune(maxBytes: number = MAX_BYTES): void {
    const files = (attempt(() => readdirSync(this.folder)) ?? [])
      .filter((name) => OWN_FILE.test(name))
      .map((name) => join(this.folder, name));
    const found = files.flatMap((file) => attempt(() => ({ file, stats: statSync(file) })) ?? []);

    let bytes = 0;
    for (const { file, stats } of found.sort((a, b) => b.stats.mtimeMs - a.stats.mtimeMs)) {
      bytes += Math.max(stats.size, MIN_BYTES);
      if (bytes > maxBytes) attempt(() => rmSync(file));
    }
  }
}
