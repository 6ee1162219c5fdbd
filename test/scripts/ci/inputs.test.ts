/** Guards the rules by which CI reuses checks. A missing input would let a failing check pass. */
import { readdirSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { type Checkout, readCheckout } from '../../../scripts/ci/checkout.ts';
import { digestsOf, STEPS } from '../../../scripts/ci/digests.ts';
import { areaOf, Inputs } from '../../../scripts/ci/inputs.ts';
import { AREAS, type Area, PROTOCOLS, RULES } from '../../../scripts/ci/rules.ts';
import { VARIABLES } from '../../../scripts/ci/tools.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const checkout = readCheckout(root);
const paths = [...checkout.files.keys()];

function edited(texts: Readonly<Record<string, string>>): Checkout {
  return { ...checkout, files: new Map([...checkout.files, ...Object.entries(texts)]), read: (path) => texts[path] ?? checkout.read(path) };
}

describe('the rules', () => {
  it('every area contains a file, and every rule matches a check', () => {
    const areas = new Set(paths.map(areaOf));
    const hasFiles = (area: Area): boolean => areas.has(area) || PROTOCOLS.some((name) => name === area && areas.has(`spec/${name}`));
    expect(AREAS.map(([area]) => area).filter((area) => !hasFiles(area))).toEqual([]);
    const ofProtocol = new RegExp(`^test/(src|spec)/(${PROTOCOLS.join('|')})/$`);
    const units = [...STEPS, ...paths.filter((path) => path.endsWith('.slow.test.ts'))];
    const starts = RULES.flatMap((rule) => rule.units).filter((start) => !ofProtocol.test(start));
    expect(starts.filter((start) => !units.some((unit) => unit.startsWith(start)))).toEqual([]);
  });

  it('a folder of spec/ that is in no area imports no protocol, except for the Raft kit, whose tests name Raft', () => {
    const others = readdirSync(`${root}/spec`).filter((folder) => areaOf(`spec/${folder}/manifest.json`) === undefined);
    expect(others).toEqual(['consensus', 'raft-kit']);
    expect(JSON.parse(checkout.read('spec/consensus/manifest.json')).library).toBeUndefined();
    expect(JSON.parse(checkout.read('spec/raft-kit/manifest.json')).library).toEqual(['../consensus', '../raft']);
  });

  it("no protocol's code imports another protocol, except for the protocols that a server runs", () => {
    const inputs = new Inputs(checkout);
    const isInput = inputs.of('simulate');
    const imported = paths
      .filter((path) => /^(src|conformance\/bindings)\/.*\.ts$/.test(path))
      .flatMap((path) =>
        [...checkout.read(path).matchAll(/ from '(\.\.\/[^']+)'/g)].map(([, to = '']) => ({
          path,
          to: posix.join(posix.dirname(path), to),
        })),
      )
      .filter(({ path, to }) => PROTOCOLS.some((name) => name === areaOf(to)) && areaOf(path) !== areaOf(to));
    expect(imported.filter(({ path, to }) => areaOf(path) !== 'servers' || !isInput(to))).toEqual([]);
  });

  it('every environment variable that a test reads is an input, or is known not to matter', () => {
    // The first two name programs, whose versions are inputs. The tests set the last two themselves.
    const others = ['CHROMIUM_PATH', 'TLA2TOOLS_JAR', 'PATH', 'INIT_CWD', 'RUNNER_TEMP', 'TERM', 'FORBID', 'INPUT_TOKEN'];
    const code = paths.filter((path) => /^test\/.*\.(ts|mjs)$/.test(path)).map(checkout.read);
    const names = code.flatMap((text) => [...text.matchAll(/process\.env(?:\.|\[')([A-Z]\w+)/g)].map(([, name = '']) => name));
    expect(names.filter((name) => !VARIABLES.test(name) && !others.includes(name))).toEqual([]);
  });
});

describe('the inputs of a slow test', () => {
  const unit = 'test/conformance/checker/new.slow.test.ts';
  const helper = 'test/conformance/checker/new-helper.ts';

  it.each([
    ["read('spec/raft/Raft.tla')", 'spec/raft/models/new.cfg'],
    ["run(['conform', 'paxos'])", 'src/paxos/actions.ts'],
    ["run(['conform', 'storage/page-store'])", 'src/storage/index.ts'],
    ["run(['simulate'])", 'src/raft/actions.ts'],
    ["run(['cluster'])", 'src/node/server/requests/group.ts'],
    ["run(['validate', 'logs'])", 'spec/pull-raft/TracePullRaft.tla'],
    ["run(['explore'])", 'conformance/explorer/page/main.tsx'],
    ["read('docs/cli.md')", 'docs/cli.md'],
    ["write('EXTENDS Naturals, PullRaft')", 'spec/pull-raft/PullLog.tla'],
    ["read('spec/progress/manifest.json')", 'spec/paxos/Paxos.tla'],
    ["readdirSync(join(root, 'spec'))", 'spec/store/Keys.tla'],
    ["import { bindings } from '../../../conformance/bindings/index.ts';", 'src/multi-paxos/actions.ts'],
    ["import { membersBinding } from '../../../conformance/bindings/index.ts';", 'src/multi-paxos/actions.ts'],
    ["import '../../tidy.test.ts';", 'test/tidy.test.ts'],
  ])('a test whose helper contains %s depends on %s', (code, input) => {
    const withHelper = (text: string): boolean =>
      new Inputs(edited({ [unit]: "import { help } from './new-helper.ts';", [helper]: text })).of(unit)(input);
    expect([withHelper(''), withHelper(code)]).toEqual([false, true]);
  });

  it('a test that matches no rule depends on every file', () => {
    const isInput = new Inputs(checkout).of('test/new/new.slow.test.ts');
    expect(paths.filter((path) => !isInput(path))).toEqual([]);
  });
});

describe('the digests', () => {
  const before = digestsOf(checkout, {});
  const selected = (after: Checkout, tools: Readonly<Record<string, string>> = {}): readonly string[] =>
    [...digestsOf(after, tools).units].flatMap(([unit, digest]) => (before.units.get(unit) === digest ? [] : [unit]));

  it('a file that is in no area, or another tool, selects every check', () => {
    expect(selected(edited({ 'new/file': '' }))).toEqual([...before.units.keys()]);
    expect(selected(checkout, { node: 'v1' })).toEqual([...before.units.keys()]);
  });

  it('a change to Paxos selects its own tests, but no simulation and no test of the servers', () => {
    const units = selected(edited({ 'src/paxos/actions.ts': '' }));
    expect(units).toEqual(expect.arrayContaining(['package', 'guards', 'test/src/paxos/exploration.slow.test.ts']));
    expect(units.filter((unit) => /^(simulate|test\/src\/(node|raft)\/)/.test(unit))).toEqual([]);
  });

  it('a new commit of the same working tree selects only the package check', () => {
    expect(selected({ ...checkout, committed: new Map() })).toEqual(['package']);
  });
});
