/** Compares go.etcd.io/raft with spec/raft/RaftEtcd.tla, as spec/raft/etcd.md describes. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { afterAll, describe, expect, it, type TestContext } from 'vitest';
import { packageRoot } from '../../../../conformance/runner/project/folder.ts';
import { Folder } from '../../cli/support.ts';
import { realToolchain } from '../../engines/real.ts';
import { runIn } from './toolchains.ts';

interface Report {
  readonly models: readonly {
    readonly verdict: string;
    readonly live: {
      readonly deviations: Readonly<Record<string, number>>;
      readonly neverTaken: readonly string[];
    };
  }[];
}

const root = packageRoot();
const adapter = join(root, 'conformance/bindings/etcd');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const binding: { readonly deviations: readonly string[]; readonly models: readonly object[] } =
  JSON.parse(read('conformance/bindings/etcd/binding.json'));

it('the specification, the binding and the manual list the same ways in which etcd deviates from Raft', () => {
  const [, disjunction = ''] =
    /^Deviation ==\n([\s\S]*?)\n\n/m.exec(read('spec/raft/RaftEtcd.tla')) ?? [];
  const specified = [...disjunction.matchAll(/: (\w+)\(/g)].map(([, name]) => name);
  expect(specified).toContain('RefuseVote');
  expect(binding.deviations).toEqual(specified);
  const page = read('spec/raft/etcd.md');
  expect(specified.filter((name) => !new RegExp(`^\\| [^|]*\`${name}\``, 'm').test(page))).toEqual(
    [],
  );
});

it("etcd's Raft library passes the conformance check on every model in its binding", async (ctx) => {
  realToolchain(ctx, 'go');
  const { code, out, err } = await new Folder(root).run([
    'conform',
    join(adapter, 'binding.json'),
    '--workers',
    '1',
    '--json',
  ]);
  expect(code, err).toBe(0);
  const { models }: Report = JSON.parse(out);
  expect(models.map(({ verdict }) => verdict)).toEqual(binding.models.map(() => 'identical'));
  expect(
    binding.deviations.filter(
      (name) => !models.some(({ live }) => (live.deviations[name] ?? 0) > 0),
    ),
  ).toEqual([]);
  expect(
    models[0]?.live.neverTaken.filter((name) =>
      models.every(({ live }) => live.neverTaken.includes(name)),
    ),
  ).toEqual([]);
});

describe('a bug in a copy of etcd', () => {
  const folder = new Folder();
  afterAll(() => folder.remove());

  /** Replaces a piece of etcd's source, and runs one model. */
  function conform(
    ctx: TestContext,
    model: string,
    file: string,
    right: string,
    wrong: string,
  ): ReturnType<Folder['run']> {
    realToolchain(ctx, 'go');
    const { Dir: source }: { readonly Dir: string } = JSON.parse(
      runIn(adapter, ['go', 'mod', 'download', '-json', 'go.etcd.io/raft/v3']).out,
    );
    const original = readFileSync(join(source, file), 'utf8');
    expect(original).toContain(right);
    // The files are written anew, because those in the module cache are read-only.
    const sources = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((name) =>
      /\.go$|^go\.(mod|sum)$/.test(name),
    );
    folder.write({
      ...Object.fromEntries(
        sources.map((name) => [`raft/${name}`, readFileSync(join(source, name), 'utf8')]),
      ),
      [`raft/${file}`]: original.replace(right, wrong),
      'go.work': `go 1.26\nuse ${JSON.stringify(adapter)}\nreplace go.etcd.io/raft/v3 => ./raft\n`,
      'binding.json': JSON.stringify({
        ...binding,
        spec: relative(folder.path, join(root, 'spec/raft/MCRaftEtcd.tla')),
        source: relative(folder.path, join(adapter, 'steps.go')),
        command: ['go', 'run', 'lockstep/etcd'],
      }),
    });
    return folder.run(['conform', 'binding.json', '--model', model, '--workers', '1']);
  }

  it('the conformance check detects a planted etcd bug where the leader commits an entry of an old term', async (ctx) => {
    const { code, out } = await conform(
      ctx,
      'terms',
      'log.go',
      'at.index > l.committed && l.matchTerm(at)',
      'at.index > l.committed',
    );
    expect(code, out).toBe(20);
    expect(out).toContain('Committable(i) # {}');
  });

  it('the conformance check detects a planted etcd bug where the leader does not resend a lost request', async (ctx) => {
    const { code, out } = await conform(
      ctx,
      'learner',
      'raft.go',
      'pr.MsgAppFlowPaused = false',
      '',
    );
    expect(code, out).toBe(20);
    expect(out).toContain('HandleHeartbeatResponse(s1, s2)');
  });
});
