/**
 * Checks the Apalache runs in the manifests. Their modules must define the operators that they
 * name, and each inductive invariant needs three passing runs and one failing run. The quick runs
 * are also executed.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Source } from '../../conformance/checker/published.ts';
import { loadModule } from '../../conformance/checker/semantics/modules.ts';
import { type ApalacheEntry, apalacheOf, folders, root } from '../../scripts/models/manifest.ts';
import { Folder } from '../conformance/cli/support.ts';
import { recordedApalache } from '../conformance/engines/apalache/recorded.ts';
import { realApalache } from '../conformance/engines/real.ts';

const FIELDS = ['module', 'name', 'args', 'result', 'cpuSeconds', 'note'];
const OPTIONS = ['cinit', 'init', 'next', 'length', 'inv', 'features', 'noDeadlock'];

function source(folder: string, name: string): Source | undefined {
  const found = [folder, 'consensus'].find((place) =>
    readdirSync(join(root, place)).includes(`${name}.tla`),
  );
  if (found === undefined) return undefined;
  const path = join(root, found, `${name}.tla`);
  return { path, text: readFileSync(path, 'utf8') };
}

/** The operators in `wanted` that a module neither defines nor inherits. */
async function undefinedIn(
  folder: string,
  name: string,
  wanted: readonly string[],
): Promise<readonly string[]> {
  const module = source(folder, name);
  if (module === undefined) return wanted;
  const resolved = loadModule(module, (imported) => source(folder, imported));
  return wanted.filter((operator) => resolved.lookup(operator) === undefined);
}

/** Runs that need more CPU seconds have no recording. */
const RECORDED_SECONDS = 20;

/**
 * Runs that need more CPU seconds are left out. To include them, with a real Apalache:
 * APALACHE_SECONDS=1000 npm run test:slow -- spec/apalache --testTimeout 0
 */
const PATIENCE = Number(process.env.APALACHE_SECONDS ?? RECORDED_SECONDS);

const withRuns = folders.filter((folder) => apalacheOf(folder).length > 0);

describe.each(withRuns)('spec/%s under Apalache', (folder) => {
  const runs = apalacheOf(folder);
  const modules = readdirSync(join(root, folder)).flatMap(
    (file) => /^(AP\w+)\.tla$/.exec(file)?.[1] ?? [],
  );

  it('every Apalache module has a run in the manifest, and run names are unique', () => {
    expect([...new Set(runs.map((run) => run.module))].sort()).toEqual(modules.sort());
    expect(new Set(runs.map((run) => run.name)).size).toBe(runs.length);
  });

  it.each(runs.map((run) => [run.name, run] as const))(
    'the Apalache run %s uses only known options and operators that its module defines',
    async (_, run) => {
      const { cinit, init, next, inv } = run.args;
      expect(await undefinedIn(folder, run.module, [cinit, init, next, ...inv])).toEqual([]);
      expect(Object.keys(run).filter((field) => !FIELDS.includes(field))).toEqual([]);
      expect(Object.keys(run.args).filter((option) => !OPTIONS.includes(option))).toEqual([]);
      expect(run.cpuSeconds).toBeGreaterThan(0);
    },
  );

  const quick = runs.filter((run) => run.cpuSeconds <= PATIENCE);
  it.for(quick.map((run) => [run.name, run] as const))(
    'the Apalache run "%s" gives the result that the manifest expects',
    async ([, run], ctx) => {
      if (run.cpuSeconds <= RECORDED_SECONDS) recordedApalache();
      else realApalache(ctx);
      const { module, args, result } = run;
      const ran = await new Folder(root).run([
        ...[
          'check',
          `${folder}/${module}.tla`,
          '--engine',
          'apalache',
          '--json',
          '--length',
          String(args.length),
        ],
        ...[
          '--cinit',
          args.cinit,
          '--init',
          args.init,
          '--next',
          args.next,
          '--inv',
          args.inv.join(','),
        ],
        ...(args.features === undefined ? [] : ['--features', args.features.join(',')]),
        // Lockstep cannot run all of these models, for example if a constant has several values.
        ...['--accept', 'unconfirmed=apalache'],
        ...(args.noDeadlock === true ? ['--no-deadlock'] : ['--accept', 'unchecked=deadlock']),
      ]);
      const {
        verdict,
        property,
        bound,
      }: Partial<Record<'verdict' | 'property' | 'bound', unknown>> = JSON.parse(ran.out);
      expect([ran.err, verdict]).toEqual(['', result]);
      if (result === 'ok') expect(bound).toBe(args.length);
      else expect(args.inv).toContain(property);
    },
  );
});

const TEMPLATES = '../conformance/workflows/init/templates';

it.for([
  [`${TEMPLATES}/pool/spec/Pool.tla`],
  [`${TEMPLATES}/counter/spec/Counter.tla`],
  [`${TEMPLATES}/bounded-queue/spec/BoundedQueue.tla`],
  [`${TEMPLATES}/replay/spec/Election.tla`],
  [`${TEMPLATES}/two-phase-commit/spec/TwoPhaseCommit.tla`],
  ['storage/MCPageStore.tla'],
  [
    'multi-paxos/MCMultiPaxos.tla',
    '--config',
    'multi-paxos/models/MCMultiPaxos_small.cfg',
    '--inv',
    'Agreement',
  ],
])('Apalache finds no error in the first two steps of the model %s', async (args) => {
  recordedApalache();
  const { out } = await new Folder(root).run([
    'check',
    ...args,
    '--engine',
    'apalache',
    '--length',
    '2',
    '--json',
  ]);
  // What Apalache leaves unchecked makes the verdict incomplete.
  expect(JSON.parse(out)).toMatchObject({
    message: expect.stringMatching(/^no violation/),
    bound: 2,
  });
});

describe('an inductive invariant', () => {
  const all = withRuns.flatMap((folder) => apalacheOf(folder));
  const modules = [
    ...new Set(all.filter((run) => run.args.inv.includes('IndInv')).map((run) => run.module)),
  ];

  it.each(modules)(
    'manifest.json lists Apalache runs for both the base case and the inductive step of the invariant in module %s',
    (module) => {
      const runs = all.filter((run) => run.module === module);
      const steps = ({ args }: ApalacheEntry): boolean => args.init !== 'Init' && args.length === 1;
      const ok = runs.filter((run) => run.result === 'ok');
      expect(
        ok.some(
          ({ args }) => args.init === 'Init' && args.length === 0 && args.inv.includes('IndInv'),
        ),
      ).toBe(true);
      expect(ok.some((run) => steps(run) && run.args.inv.includes('IndInv'))).toBe(true);
      expect(ok.some(({ args }) => args.init !== 'Init' && !args.inv.includes('IndInv'))).toBe(
        true,
      );
      expect(runs.some((run) => steps(run) && run.result === 'safety')).toBe(true);
    },
  );

  it('Voting, Paxos and the Raft core each have an inductive invariant', () => {
    expect(modules.sort()).toEqual(['APPaxos', 'APRaftCore', 'APVoting']);
  });
});
