import { readdirSync } from 'node:fs';
import { Command } from 'commander';
import { expect } from 'vitest';
import { registerBackup, registerRestore } from '../../../../conformance/cli/commands/backup.ts';
import { contents } from '../../../../conformance/clusters/index.ts';
import { asGiven, propertiesOf } from '../../../../src/core/assert.ts';
import type { Result } from '../../../../src/node/server/contract/server.ts';
import { readBackup } from '../../../../src/node/store/backup/backup.ts';
import type { KvOp, KvResponse } from '../../../../src/node/store/kv/operations.ts';
import { startNode } from '../../../../src/node/store/start-node.ts';
import { addressesOf, Cluster, type Hooks, portOf, type Service, TIMING } from './cluster.ts';
import { failEveryStep } from './fail-every-step.ts';

/** More keys than any operation writes. */
const KEYS = Array.from({ length: 8 }, (_, n) => `item ${n + 1}`);
const httpPortOf = (name: string): number => portOf(name) + 1000;
const urlOf = (name: string): string => `127.0.0.1:${httpPortOf(name)}`;

/** Each node is a cluster of its own, with two groups. */
class Nodes extends Cluster<Service> {
  /** The keys that only the backup has. */
  saved: string[] = [];

  async command(...argv: readonly string[]): Promise<void> {
    const process = this.system.spawn('command');
    const ignore = (): void => {};
    const terminal = {
      columns: 100,
      colors: false,
      live: false,
      isRead: false,
      out: ignore,
      err: ignore,
      setOutputOnAbort: ignore,
    };
    const io = {
      ...terminal,
      cwd: this.root,
      interrupted: () => process.interruption.signal.aborted,
    };
    const program = new Command();
    for (const register of [registerBackup, registerRestore])
      register(program, { io, argv, exit: ignore, report: ignore });
    try {
      await process.call(() => program.parseAsync(argv, { from: 'user' }));
    } catch (error) {
      if (String(error).includes('does not answer: EIO'))
        this.system.problems.push(`the node is blamed for the command's disk: ${error}`);
      throw error;
    }
  }

  async fillAndBackUp(): Promise<void> {
    await this.start('a');
    await Promise.all([this.write('a'), this.write('a')]);
    await this.command('backup', urlOf('a'), '--out', 'backup');
  }

  protected async launch(self: string, hooks: Hooks): Promise<Service> {
    const place = {
      self,
      peers: addressesOf(self),
      data: this.folderOf(self),
      bootstrap: true,
      httpPort: httpPortOf(self),
      respPort: portOf(self) + 2000,
    };
    const { server, stop, failed } = await startNode({
      ...place,
      protocol: this.protocol,
      boundaries: ['item 2'],
      tuning: TIMING,
      ...hooks,
    });
    const submit = async (op: KvOp): Promise<KvResponse> => {
      const result = await new Promise<Result<KvResponse>>((resolve) => server.submit(op, resolve));
      if (result.type !== 'done') throw new Error(result.message);
      return result.response;
    };
    const valueOfKey = async (key: string): Promise<string | []> =>
      asGiven<string | null>(propertiesOf(await submit({ type: 'get', key })).value) ?? [];
    return {
      write: (key) => submit({ type: 'set', key, value: key }),
      read: async () => (await Promise.all(KEYS.map(valueOfKey))).flat(),
      stop,
      failed: failed.finally(stop),
      leaders: () => server.status().groups.map(({ leader }) => leader),
    };
  }
}

failEveryStep((setting) => new Nodes(setting), {
  'the start and stop of a node': {
    targets: ['a'],
    async run(c) {
      await c.start('a');
      await c.write('a');
      await c.stop('a');
    },
  },
  '`lockstep backup` over an older backup': {
    targets: ['a', 'command'],
    prepare: (c) => c.fillAndBackUp().then(() => c.write('a')),
    run: (c) => c.command('backup', urlOf('a'), '--out', 'backup'),
    async check(c, hasSucceeded) {
      const { keys } = await readBackup(
        contents(c.backup, () => {}),
        () => {},
      );
      expect(hasSucceeded ? [3] : [2, 3]).toContain(keys);
      if (c.system.fault?.kind === 'fail') expect(readdirSync(c.root)).toEqual(['a', 'backup']);
    },
  },
  '`lockstep restore`': {
    targets: ['r', 'command'],
    async prepare(c) {
      await c.fillAndBackUp();
      await c.stop('a');
      c.retire('a');
      c.saved = c.acknowledged.splice(0);
      await c.start('r');
    },
    async run(c) {
      // The command makes ordinary writes, so it promises nothing until it has succeeded.
      await c.command('restore', 'backup', urlOf('r'), '--overwrite');
      c.acknowledged.push(...c.saved.splice(0));
    },
  },
});
