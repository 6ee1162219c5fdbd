/** Plants a violation of each rule of .dependency-cruiser.cjs in a temporary tree. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const root = fileURLToPath(new URL('..', import.meta.url));
const config = join(root, '.dependency-cruiser.cjs');

type Planted = readonly [rule: string, from: string, to: string];

/** Lets each folder import the next one, and the last folder a file of the parent. */
function backwards(rule: string, parent: string, names: string): readonly Planted[] {
  return names
    .split(' ')
    .map((name, i, all) => [
      `${rule}-${name}`,
      `${parent}/${name}/back.ts`,
      `../${all[i + 1] ?? '.'}/index.ts`,
    ]);
}

const planted: readonly Planted[] = [
  ...backwards(
    'order',
    'conformance',
    'checker support traces engines runner mutation bindings explorer clusters workflows cli',
  ),
  ...backwards(
    'checker',
    'conformance/checker',
    'common values syntax modules semantics compile vacuity reference audit causes explore',
  ),
  ...backwards(
    'compiler',
    'conformance/checker/compile',
    'analysis runtime generator passes collections natives expressions actions program',
  ),
  ['no-circular', 'src/core/round.ts', './trip.ts'],
  ['fast-tests-need-only-node', 'test/a.test.ts', './conformance/engines/real.ts'],
  ['test-files-stand-alone', 'test/b.test.ts', './c.test.ts'],
  ['not-resolvable', 'conformance/runner/lost.ts', 'nowhere'],
  ['src-knows-no-checker', 'src/node/a.ts', '../../conformance/traces/index.ts'],
  ['protocol-imports-core-only', 'src/core/a.ts', '../paxos/index.ts'],
  ['protocol-imports-core-only', 'src/raft/a.ts', '../paxos/index.ts'],
  ['protocol-imports-core-only', 'src/paxos/a.ts', '../system/index.ts'],
  ['pure-below-node', 'src/system/b.ts', '../node/index.ts'],
  ['pure-below-node', 'src/core/b.ts', 'picocolors'],
  ['pure-below-node', 'src/paxos/c.ts', 'node:fs'],
  ['applications-stay-apart', 'src/node/server/a.ts', '../store/index.ts'],
  ['applications-stay-apart', 'src/node/library/a.ts', '../store/index.ts'],
  ['parts-of-the-world', 'src/node/server/disk/a.ts', '../tcp/index.ts'],
  ['immer-once', 'src/paxos/b.ts', 'immer'],
  ['engines-know-no-code', 'conformance/checker/explore/a.ts', '../../../src/core/index.ts'],
  ['by-the-entry-point', 'conformance/runner/b.ts', '../checker/compile/index.ts'],
  ['comparison-knows-no-kind', 'conformance/runner/compare/a.ts', '../pure/sides.ts'],
  ['replay-knows-no-kind', 'conformance/runner/replay/index.ts', '../declared/sides.ts'],
  ['bindings-use-the-package', 'conformance/bindings/raft/a.ts', '../../runner/index.ts'],
  ['bindings-use-the-package', 'conformance/bindings/raft/b.ts', './mutants.ts'],
  ['bindings-stand-alone', 'conformance/bindings/raft/c.ts', '../paxos/binding.ts'],
  ['centre-needs-no-store', 'conformance/bindings/a.ts', '../../src/node/store/index.ts'],
  ['reference-is-independent', 'conformance/checker/reference/a.ts', '../values/index.ts'],
  ['reference-is-independent', 'conformance/checker/reference/b.ts', '../semantics/a.ts'],
  ['overrides-are-applied-once', 'conformance/checker/compile/c.ts', '../semantics/overrides.ts'],
  ['errors-first', 'conformance/checker/common/errors.ts', './cast.ts'],
  ['grammar-in-tests-only', 'conformance/checker/syntax/b.ts', 'web-tree-sitter'],
  ['checks-know-no-protocol', 'conformance/runner/a.ts', '../../src/paxos/index.ts'],
  ['browser-code-needs-no-node', 'conformance/runner/index.ts', './files.ts'],
  ['no-test-imports', 'conformance/runner/c.ts', '../../test/index.ts'],
  ['page-asks-its-session', 'conformance/explorer/page/a.ts', '../../traces/index.ts'],
  ['page-is-an-end', 'conformance/explorer/d.ts', './page/index.ts'],
  ['no-dev-dependency', 'conformance/runner/d.ts', 'yaml'],
  ['typescript-loads-lazily', 'conformance/mutation/a.ts', 'typescript'],
];

/** Imports that come close to a rule, but break none. */
const allowed: readonly (readonly [from: string, to: string])[] = [
  ['src/paxos/ok.ts', '../core/index.ts'],
  ['src/core/immer.ts', 'immer'],
  ['src/paxos/match.ts', 'ts-pattern'],
  ['conformance/checker/explore/ok.ts', '../compile/index.ts'],
  ['conformance/runner/entry.ts', '../support/index-node.ts'],
  ['conformance/runner/files.ts', 'node:fs'],
  ['conformance/runner/ok.ts', '../../src/core/index.ts'],
  ['conformance/bindings/ok.ts', '../../src/paxos/index.ts'],
  ['conformance/bindings/raft/entry.ts', '../../index.ts'],
  ['conformance/bindings/raft/shared.ts', '../common/models.ts'],
  ['conformance/bindings/raft/mutants.ts', '../../mutation/index.ts'],
  ['test/ok.ts', '../conformance/checker/values/index.ts'],
];

interface Violation {
  readonly from: string;
  readonly rule: { readonly name: string };
}

let tree = '';
let found: readonly Violation[] = [];

function write(path: string, text: string): void {
  mkdirSync(dirname(join(tree, path)), { recursive: true });
  writeFileSync(join(tree, path), text);
}

/**
 * The rules are read with the config's own paths, so the planted tree has the repository's shape.
 */
beforeAll(() => {
  tree = mkdtempSync(join(tmpdir(), 'lockstep-layers-'));
  const imports = [...planted.map(([, from, to]) => [from, to] as const), ...allowed];
  for (const [from, to] of imports)
    if (to.startsWith('.')) write(join(dirname(from), to), 'export const x = 1;\n');
  write('src/core/trip.ts', "export * from './round.ts';\n");
  for (const [from, to] of imports) write(from, `export * from '${to}';\n`);
  for (const file of ['tsconfig.json', 'package.json'])
    symlinkSync(join(root, file), join(tree, file));
  symlinkSync(join(root, 'node_modules'), join(tree, 'node_modules'));
  const cruiser = join(root, 'node_modules/dependency-cruiser/bin/dependency-cruise.mjs');
  const args = [cruiser, 'src', 'conformance', 'test', '--config', config, '--output-type', 'json'];
  const { stdout } = spawnSync(process.execPath, args, {
    cwd: tree,
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  found = JSON.parse(stdout).summary.violations;
});

afterAll(() => rmSync(tree, { recursive: true, force: true }));

describe('the import rules', () => {
  it('every import rule has a test case that violates it', () => {
    const names: readonly string[] = createRequire(import.meta.url)(config).forbidden.map(
      (rule: { readonly name: string }) => rule.name,
    );
    expect([...new Set(planted.map(([rule]) => rule))].sort()).toEqual([...names].sort());
  });

  it.each(planted)(
    'the layering check reports a forbidden import and names the broken rule (rule "%s": %s imports %s)',
    (rule, from) => {
      expect(
        found
          .filter((violation) => violation.from === from)
          .map((violation) => violation.rule.name),
      ).toContain(rule);
    },
  );

  it.each(allowed)(
    'the layering check accepts an import that the architecture allows (for example, %s imports %s)',
    (from) => {
      expect(found.filter((violation) => violation.from === from)).toEqual([]);
    },
  );
});
