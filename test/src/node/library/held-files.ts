import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { vi } from 'vitest';

type Functions = Record<string, (...args: unknown[]) => unknown>;

/** A call that `fails` has no effect. A call that `loses its answer` fails after its effect. */
export type Fate = 'succeeds' | 'fails' | 'loses its answer';

export interface HeldCall {
  readonly name: string;
  /** Whether the call lists, creates, deletes or renames files. */
  readonly isOnNames: boolean;
  /** @param code the error's code, if the call fails */
  finish(fate: Fate, code: string): void;
}

const SYNCS = ['fsync', 'fdatasync'];

/**
 * A shared data directory whose file calls wait until the test finishes them, and then take effect
 * at once. Each user reaches the data directory through its own link, and makes one call at a time.
 */
export class HeldFiles {
  readonly folder: string;
  readonly calls: Map<string, HeldCall> = new Map();
  private readonly links: string;
  private readonly descriptors: Map<unknown, string> = new Map();

  /** `vi.restoreAllMocks` and `syncBuiltinESMExports` undo its changes to `fs`. */
  constructor(root: string, users: readonly string[]) {
    this.folder = join(root, 'share');
    this.links = join(root, 'links');
    fs.mkdirSync(this.folder);
    fs.mkdirSync(this.links);
    for (const user of users) fs.symlinkSync(this.folder, join(this.links, user));
    for (const name of ['readdir', 'writeFile', 'rm', 'rename']) this.holdPromises(name);
    for (const name of ['open', 'writeFile', 'close', ...SYNCS]) this.holdCallbacks(name);
    syncBuiltinESMExports();
  }

  pathFor(user: string, file: string): string {
    return join(this.links, user, file);
  }

  private userOf(target: unknown): string | undefined {
    if (typeof target !== 'string') return this.descriptors.get(target);
    const link = [target, dirname(target)].find((path) => dirname(path) === this.links);
    return link && basename(link);
  }

  private holdPromises(name: string): void {
    const owner = fs.promises as unknown as Functions;
    const real = owner[name];
    vi.spyOn(owner, name).mockImplementation((...args) => {
      const user = this.userOf(args[0]);
      return user === undefined ? real?.(...args) : this.hold(user, name, args);
    });
  }

  private holdCallbacks(name: string): void {
    const owner = fs as unknown as Functions;
    const real = owner[name];
    vi.spyOn(owner, name).mockImplementation((...args) => {
      const user = this.userOf(args[0]);
      if (user === undefined) return real?.(...args);
      const done = args.pop() as Functions[string];
      return void this.hold(user, name, args).then((result) => done(null, result), done);
    });
  }

  private async hold(user: string, name: string, args: readonly unknown[]): Promise<unknown> {
    const isOnNames = typeof args[0] === 'string' && name !== 'open';
    const [fate, code] = await new Promise<[Fate, string]>((resume) =>
      this.calls.set(user, { name, isOnNames, finish: (...outcome) => resume(outcome) }),
    );
    this.calls.delete(user);
    // A failed `close` still releases its descriptor, and a failed `open` returns none.
    const hasEffect =
      name === 'close' || fate === 'succeeds' || (fate === 'loses its answer' && name !== 'open');
    const result = hasEffect ? this.perform(user, name, args) : undefined;
    if (fate !== 'succeeds') throw Object.assign(new Error(code), { code });
    return result;
  }

  private perform(user: string, name: string, args: readonly unknown[]): unknown {
    if (SYNCS.includes(name)) return undefined;
    const result = (fs as unknown as Functions)[`${name}Sync`]?.(...args);
    if (name === 'open') this.descriptors.set(result, user);
    if (name === 'close') this.descriptors.delete(args[0]);
    return result;
  }
}
