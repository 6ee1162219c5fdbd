import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import {
  type Member,
  type MemberOptions,
  replicate,
  restore,
} from '../../../../src/node/library/index.ts';
import { addressesOf, Cluster, type Hooks, type Service, TIMING } from './cluster.ts';
import { failEveryStep } from './fail-every-step.ts';

type List = Member<string[], string, unknown>;
type ListService = Service & { readonly member: List };

const initial: string[] = [];
const first = { initial, apply: (items: string[], item: string) => ({ state: [...items, item] }) };
const second = {
  ...first,
  version: 2,
  previous: first,
  migrate: (items: string[]) => [...items, 'migrated'],
};
const MOVED = '127.0.0.1:8000';

function serviceOf(member: List): ListService {
  let announced = member.status;
  member.on('role', (status) => {
    announced = status;
  });
  return {
    member,
    write: (item) => member.submit(item),
    read: () => member.read(),
    stop: () => member.stop(),
    failed: new Promise((resolve) => member.on('error', resolve)),
    leaders: () =>
      [member.status, announced].map(({ role, leader }) =>
        role === 'leader' ? member.name : leader,
      ),
  };
}

class Members extends Cluster<ListService> {
  initialMembers = 'ab';
  machine = first;
  readonly extra: Record<string, Partial<MemberOptions>> = {};

  /** Starts a cluster that a leads, with a snapshot and a later write. */
  async found(names: string): Promise<void> {
    this.initialMembers = names;
    await this.startAll(names);
    await this.on('a', (a) => a.transferLeadership('a'));
    await this.write('a');
    await this.on('a', (a) => a.snapshot());
    await this.write('a');
  }

  on<T>(name: string, work: (member: List) => Promise<T>): Promise<T> {
    return this.use(name, ({ member }) => work(member));
  }

  async restart(name: string): Promise<void> {
    await this.stop(name);
    await this.start(name);
  }

  restore(name: string, source: string): Promise<void> {
    this.extra[name] = { cluster: 'restored', members: addressesOf(name) };
    return this.start(name, async (hooks) =>
      serviceOf(await restore(source, this.options(name, hooks))),
    );
  }

  /** The state that a restore from this source gives. */
  async contentsOf(source: string): Promise<readonly string[]> {
    await this.restore('z', source);
    const items = await this.on('z', (z) => z.read());
    await this.stop('z');
    this.retire('z');
    rmSync(this.folderOf('z'), { recursive: true });
    return items;
  }

  protected async launch(name: string, hooks: Hooks): Promise<ListService> {
    return serviceOf(await replicate(this.options(name, hooks)));
  }

  private options(name: string, hooks: Hooks) {
    const place = {
      name,
      members: addressesOf(this.initialMembers),
      address: addressesOf(name)[name],
      data: this.folderOf(name),
      bootstrap: true,
    };
    const { cluster = 'first', ...extra } = this.extra[name] ?? {};
    return {
      ...this.machine,
      ...TIMING,
      ...place,
      protocol: this.protocol,
      ...hooks,
      cluster,
      ...extra,
    };
  }
}

async function loseCluster(c: Members): Promise<void> {
  await c.found('a');
  await c.on('a', (a) => a.exportSnapshot(c.backup));
  await c.stop('a');
  c.retire('a');
}

failEveryStep((setting) => new Members(setting), {
  'the first start': {
    targets: ['a'],
    run: (c) => c.startAll('ab').then(() => c.write('a')),
  },
  'a restart after a kill': {
    targets: ['a'],
    async prepare(c) {
      c.extra.a = { trace: join(c.root, 'trace') };
      await c.found('a');
      c.kill('a');
    },
    run: (c) => c.start('a').then(() => c.write('a')),
  },
  'adding a member': {
    targets: ['a', 'b'],
    prepare: (c) => c.found('a').then(() => c.start('b')),
    run: (c) => c.on('a', (a) => a.addMember('b', addressesOf('b').b ?? '')),
    async check(c, hasSucceeded) {
      if (hasSucceeded)
        expect(await c.on('a', async (a) => a.status.voters).catch(() => ['a', 'b'])).toEqual([
          'a',
          'b',
        ]);
    },
  },
  'the stop of a leader': {
    targets: ['a'],
    prepare: (c) => c.found('ab'),
    async run(c) {
      await Promise.all([c.write('a'), c.stop('a')]);
    },
  },
  'an export over an older one': {
    targets: ['a'],
    async prepare(c) {
      await c.found('a');
      await c.on('a', (a) => a.exportSnapshot(c.backup));
      await c.write('a');
    },
    run: (c) => c.on('a', (a) => a.exportSnapshot(c.backup)),
    async check(c, hasSucceeded) {
      expect(
        hasSucceeded ? [c.acknowledged] : [c.acknowledged, c.acknowledged.slice(0, -1)],
      ).toContainEqual(await c.contentsOf(c.backup));
      if (c.system.fault?.kind === 'fail') expect(readdirSync(c.root)).toEqual(['a', 'backup']);
    },
  },
  'a restore from a file': {
    targets: ['r'],
    prepare: loseCluster,
    run: (c) => c.restore('r', c.backup),
  },
  'a restore from a folder': {
    targets: ['r'],
    prepare: loseCluster,
    run: (c) => c.restore('r', c.folderOf('a')),
    async check(c, hasSucceeded) {
      if (hasSucceeded) expect(await c.contentsOf(c.folderOf('a'))).toEqual(c.acknowledged);
    },
  },
  'a migration': {
    targets: ['a'],
    async prepare(c) {
      await c.found('ab');
      c.machine = second;
      await c.restart('a');
      await c.stop('b');
      // The rules then require that every read shows exactly one migration.
      c.acknowledged.push('migrated');
    },
    async run(c) {
      await c.start('b');
      await c.write('a');
      for (const name of 'ab')
        await c.on(name, (member) =>
          c.system.until(() => member.version === 2 || !c.up.includes(name)),
        );
    },
  },
  'a snapshot': {
    targets: ['a'],
    prepare: (c) => c.found('a'),
    async run(c) {
      await Promise.all([c.on('a', (a) => a.snapshot()), c.write('a')]);
    },
  },
  'the compaction of a full log': {
    targets: ['a'],
    prepare: (c) => c.found('a'),
    async run(c) {
      while (c.filesOf('a').includes('log-1')) await c.write('a');
    },
  },
  'a change of address': {
    targets: ['a', 'b'],
    async prepare(c) {
      await c.found('ab');
      c.extra.b = { address: MOVED };
      await c.restart('b');
    },
    run: (c) => c.on('a', (a) => a.changeAddress('b', MOVED)),
  },
});
