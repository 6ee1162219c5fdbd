import { type User, userOf } from '../../access/users.ts';
import { NEVER, type Store } from '../../kv/data/store.ts';
import { keyStore } from '../../kv/key-store.ts';
import {
  type Expected,
  isRead,
  type KeyResponse,
  keysOf,
  type StoreKeyOp,
} from '../../kv/operations.ts';
import { denied } from '../access.ts';
import { clientCommands, plainCommands } from '../client-commands.ts';
import { keyCommands } from '../key-commands.ts';
import { fits, misfit, type Plan } from '../plan.ts';
import * as reply from '../replies.ts';
import type { ScriptTransaction } from '../script-transaction.ts';
import { BRACKETS } from '../transaction.ts';

/** The permissions of a script. */
export interface Bounds {
  /** If it is `undefined`, everything is allowed. */
  readonly user: User | undefined;
  readonly isReadOnly: boolean;
}

export function boundsOf({ rights }: ScriptTransaction, isReadOnly: boolean): Bounds {
  return { user: rights && userOf('', rights), isReadOnly };
}

const DENIED = {
  command: "The user executing the script can't run this command or subcommand",
  key: "The user executing the script can't access at least one of the keys mentioned in the command arguments",
} as const;

/** The commands that name no keys, with the range of their argument count. */
const OTHERS: ReadonlyMap<string, readonly [least: number, most: number]> = new Map([
  ...[...clientCommands].map(([name, [least, most]]) => [name, [least, most]] as const),
  ...BRACKETS.map(
    (name) =>
      [
        name,
        name === 'watch' ? ([1, Number.POSITIVE_INFINITY] as const) : ([0, 0] as const),
      ] as const,
  ),
]);

/**
 * Builds the plan for a script's command, or returns Redis's error message. The checks are in
 * Redis's order.
 */
function planOf(request: readonly string[], { user, isReadOnly }: Bounds): Plan | string {
  const [word = '', ...args] = request;
  const name = word.toLowerCase();
  const ofKeys = keyCommands.get(name);
  const plain = plainCommands.get(name);
  const [least, most] = OTHERS.get(name) ?? [];
  const wrong = ofKeys && fits(ofKeys, args) ? misfit(ofKeys, args) : undefined;
  if ((ofKeys === undefined && least === undefined) || wrong === 'name')
    return 'Unknown Redis command called from script';
  const isWhole =
    ofKeys === undefined
      ? args.length >= (least ?? 0) && args.length <= (most ?? 0)
      : fits(ofKeys, args);
  if (!isWhole || wrong === 'words')
    return 'Wrong number of args calling Redis command from script';
  if (plain === undefined && (ofKeys === undefined || ofKeys.waits === true))
    return 'This Redis command is not allowed from script';
  const no = user && denied(request, user);
  if (no !== undefined) return DENIED[no];
  if (isReadOnly && ofKeys?.writes === true)
    return 'Write commands are not allowed from read-only scripts.';
  const plan = ofKeys?.plan(args) ?? plain?.[2](args) ?? '';
  return typeof plan === 'object' && plan.blocking !== undefined
    ? `${word} command is not allowed with BLOCK option from scripts`
    : plan;
}

/** A command names a key of another group. */
export class Elsewhere extends Error {
  readonly key: string;

  constructor(key: string) {
    super('the keys are not all in one group');
    this.key = key;
  }
}

/**
 * Runs the commands of scripts on a snapshot of the store, and records which keys they read and how
 * they changed them.
 */
export class DryRun {
  private readonly before: Store;
  private readonly isOwn: (key: string) => boolean;
  private store: Store;
  private readonly used: Set<string> = new Set();
  private readonly written: StoreKeyOp[] = [];
  /** The keys that held a structure. Their changes are written by repeating the operations. */
  private readonly structured: Set<string> = new Set();

  /** @param isOwn whether a key belongs to this store's group */
  constructor(store: Store, isOwn: (key: string) => boolean) {
    [this.before, this.store, this.isOwn] = [store, store, isOwn];
  }

  /** Returns a function that undoes everything after this call. */
  begin(): () => void {
    const { store, used, written, structured } = this;
    const uses = used.size;
    const writes = written.length;
    const structures = structured.size;
    return () => {
      this.store = store;
      written.length = writes;
      for (const key of [...used].slice(uses)) used.delete(key);
      for (const key of [...structured].slice(structures)) structured.delete(key);
    };
  }

  /** @throws Elsewhere */
  holds(expected: readonly Expected[]): boolean {
    for (const { key } of expected) this.use(key);
    return expected.every(({ key, mark }) => this.store.mark(key) === mark);
  }

  /** Executes a command, and returns its reply. @throws Elsewhere */
  call(words: readonly string[], version: reply.Version, bounds: Bounds): string {
    const plan = planOf(words, bounds);
    return typeof plan === 'string'
      ? reply.error('ERR', plan)
      : plan.answer(this.execute(plan.ops), version);
  }

  /**
   * Returns the original marks of all keys used. The dry run is valid only while they are
   * unchanged.
   */
  expected(): readonly Expected[] {
    return [...this.used].map((key) => ({ key, mark: this.before.mark(key) }));
  }

  /** Returns operations that reproduce the changes. */
  changes(): readonly StoreKeyOp[] {
    const texts = [...this.used]
      .filter((key) => !this.structured.has(key))
      .flatMap((key) => this.changeOf(key));
    return [
      ...texts,
      ...this.written.filter((op) => keysOf(op).some((key) => this.structured.has(key))),
    ];
  }

  /** Executes operations atomically. @throws Elsewhere */
  execute(ops: readonly StoreKeyOp[]): readonly KeyResponse[] {
    const [first] = ops;
    if (first === undefined) return [];
    for (const op of ops) if (op.type !== 'time') for (const key of keysOf(op)) this.use(key);
    const { store } = this;
    const { value, response } = keyStore.machine.execute(
      store,
      ops.length === 1 ? first : { type: 'transaction', ops },
      store.now,
    );
    this.store = value;
    for (const op of ops) if (!isRead(op)) this.keep(op);
    if (response.type === 'transaction') return response.responses;
    return response.type === 'pipeline' ? [] : ops.map(() => response);
  }

  private use(key: string): void {
    if (!this.isOwn(key)) throw new Elsewhere(key);
    this.used.add(key);
  }

  /**
   * Records a write with absolute times, so that it has the same effect when it is executed later.
   */
  private keep(op: StoreKeyOp): void {
    const { now } = this.store;
    if ('words' in op) {
      this.written.push({ ...op, now });
      for (const key of keysOf(op)) this.structured.add(key);
    } else {
      const isRelative =
        (op.type === 'put' || op.type === 'expire') &&
        typeof op.due === 'object' &&
        op.due !== null &&
        'after' in op.due;
      this.written.push(isRelative ? { ...op, due: { at: now + op.due.after } } : op);
      if (typeof this.before.value(op.key) === 'object') this.structured.add(op.key);
    }
  }

  private changeOf(key: string): readonly StoreKeyOp[] {
    const old = this.before.value(key);
    const value = this.store.value(key);
    const oldDue = this.before.due(key);
    const due = this.store.due(key) ?? NEVER;
    if (value === undefined) return old === undefined ? [] : [{ type: 'delete', key }];
    if (value === old)
      return due === oldDue
        ? []
        : [{ type: 'expire', key, due: due === NEVER ? null : { at: due } }];
    if (typeof value !== 'string') return [];
    if (due === NEVER) return [{ type: 'set', key, value }];
    return [{ type: 'put', key, value, due: due === oldDue ? 'kept' : { at: due } }];
  }
}
