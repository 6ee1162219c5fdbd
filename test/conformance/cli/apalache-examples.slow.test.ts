/** The commands with Apalache, on the manual's pool, on MultiPaxos and on variants. */
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { root } from '../../../scripts/models/manifest.ts';
import { Project } from '../../docs/project.ts';
import { recordedApalache } from '../engines/apalache/recorded.ts';

let folder: Project;
beforeEach(() => {
  recordedApalache();
  folder = new Project();
  onTestFinished(() => folder.remove());
});

const APALACHE = ['--engine', 'apalache'];
const POOL = join(root, '../conformance/workflows/init/templates/pool/spec');

it("Apalache's counterexample for the pool has the configuration's model values", async () => {
  folder.write({
    'Idle.tla': '---- MODULE Idle ----\nEXTENDS Pool\nIsIdle == borrowers = {}\n====\n',
    'Idle.cfg': 'CONSTANTS Worker = {w1, w2, w3} Size = 2 INIT Init NEXT Next INVARIANT IsIdle',
  });
  const { code, out } = await folder.run(['check', 'Idle.tla', '--library', POOL, ...APALACHE]);
  expect(code).toBe(12);
  expect(out).toMatch(/borrowers.*\bw[123]\b/);
  expect(out).toMatch(/^Audited +the counterexample, by Lockstep's own checker$/m);
});

it("Apalache's traces of the pool replay on the pool's code", async () => {
  await folder.run(['init', '.', '--example', 'pool']);
  folder.install();
  const { code, out } = await folder.run(['replay', ...APALACHE]);
  expect(out).toMatch(/^Tested +\d+ traces/m);
  expect(code).toBe(0);
});

it('codegen removes the definitions that Apalache cannot type, and picks the older record types', async () => {
  const spec = join(root, 'multi-paxos/MultiPaxos.tla');
  const { code, out, err } = await folder.run(['codegen', spec, ...APALACHE]);
  expect([code, err]).toEqual([0, '']);
  expect(out).toContain("readonly type: 'Phase1a'");
});

const MAIL = String.raw`---- MODULE Mail ----
EXTENDS Integers, Variants
VARIABLE
  \* @type: Set(Ask(Int) | Tell({ value: Int }));
  box
Init == box = {}
Ask(n) == box' = box \cup {Variant("Ask", n)}
Tell(n) == box' = box \cup {Variant("Tell", [value |-> n])}
Next == \E n \in 1..2 : Ask(n) \/ Tell(n)
Silent == VariantFilter("Tell", box) = {}
====
`;

it('codegen writes the same union for a variant with either engine', async () => {
  folder.write({ 'Mail.tla': MAIL, 'Mail.cfg': 'INIT Init NEXT Next' });
  const typeOfBox = async (...flags: readonly string[]): Promise<string | undefined> =>
    /readonly box: .*?>;$/ms.exec((await folder.run(['codegen', 'Mail.tla', ...flags])).out)?.[0];
  const own = await typeOfBox();
  expect(own).toContain('readonly Tell: { readonly value: number }');
  expect(await typeOfBox(...APALACHE)).toBe(own);
});

it('a counterexample with variants is one of the specification', async () => {
  folder.write({ 'Mail.tla': MAIL, 'Mail.cfg': 'INIT Init NEXT Next INVARIANT Silent' });
  const { out } = await folder.run(['check', 'Mail.tla', ...APALACHE, '--json']);
  expect(JSON.parse(out)).toMatchObject({ verdict: 'safety', secondOpinion: { kind: 'followed' } });
});
