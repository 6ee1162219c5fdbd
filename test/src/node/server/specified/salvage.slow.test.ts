import { expect, it } from 'vitest';
import { liveBinding } from '../../../../../conformance/runner/stateful/index.ts';
import { expectLockstep } from '../../../../../conformance/workflows/vitest/index.ts';
import { asGiven } from '../../../../../src/core/assert.ts';
import type { Application } from '../../../../../src/node/server/contract/application.ts';
import { replay } from '../../../../../src/node/server/recovery/salvage.ts';
import { encodeBatch, encodeEntry } from '../../../../../src/node/server/state/batch.ts';
import { Replicated } from '../../../../../src/node/server/state/state-machine.ts';
import { runAll } from '../../../../../src/node/server/world/steps.ts';

const GAP = -1;
const REGISTER = 0;

type Action = { readonly type: 'Commit' } | { readonly type: 'Receive'; readonly entry: number };
type Constants = { readonly MaxLength: number; readonly MayHaveGaps: boolean };

interface Survivor extends Constants {
  readonly log: number[];
  commit: number;
}

/** The state lists the commands that were executed. */
const app: Application<readonly number[], number, number> = {
  machine: {
    init: [],
    execute: (value, op) => ({ value: [...value, op], response: op }),
    query: () => 0,
  },
  isRead: () => false,
  key: () => '',
  decode: Number,
  decodeResponse: Number,
  save: (value) => value,
  load: (pieces) => pieces.map(Number),
};

function valueFor(entry: number): string | undefined {
  if (entry === GAP) return undefined;
  const command = {
    type: 'command',
    client: 'c',
    time: 0,
    session: 1,
    serial: entry,
    lowest: 1,
    op: entry,
  } as const;
  return encodeBatch([
    encodeEntry(entry === REGISTER ? { type: 'register', client: 'c', time: 0 } : command),
  ]);
}

function restored({ log, commit, MayHaveGaps }: Survivor): readonly number[] {
  const machine = new Replicated(app, 1000);
  const replica = {
    view: () => ({ commit, last: log.length }),
    value: (index: number) => valueFor(log[index - 1] ?? GAP),
  };
  runAll(replay(asGiven(replica), machine, MayHaveGaps));
  return machine.value();
}

const binding = liveBinding<Survivor, Action, Constants>({
  spec: 'spec/store/MCSalvage.tla',
  source: 'src/node/server/recovery/salvage.ts#replay',
  models: [
    { name: 'gaps', config: 'MCSalvage.cfg' },
    { name: 'raft', config: 'models/MCSalvage_raft.cfg' },
  ],
  create: ({ MaxLength, MayHaveGaps }) => ({ MaxLength, MayHaveGaps, log: [], commit: 0 }),
  handlers: {
    Commit(survivor) {
      if ((survivor.log[survivor.commit] ?? GAP) !== GAP) survivor.commit += 1;
    },
    Receive({ log, MaxLength, MayHaveGaps }, { entry }) {
      const isPossible = entry === GAP ? MayHaveGaps : entry === REGISTER || log.length > 0;
      if (isPossible && log.length < MaxLength) log.push(entry);
    },
  },
  read: (survivor) => ({
    log: survivor.log,
    commit: survivor.commit,
    restored: restored(survivor),
  }),
});

it("a restore from a survivor's log executes the same commands as Salvage.tla, for every log of the models", async () => {
  expect(await expectLockstep(binding)).toMatchObject({ proved: true });
});
