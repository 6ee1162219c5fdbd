/**
 * Each reported failure links to its exact state, with a local command or a URL of the hosted
 * explorer.
 */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { parseLink, parseSubject } from '../../../conformance/explorer/api/link.ts';
import type { View } from '../../../conformance/explorer/api/types.ts';
import { wordsFor } from '../../../conformance/explorer/open/links.ts';
import { createLibrary } from '../../../conformance/explorer/session/library.ts';
import { Folder } from '../cli/support.ts';
import { nodeHost } from './host.ts';

const folder = new Folder();
const project = new Folder(join(folder.path, 'project'));
beforeAll(() => folder.run(['init', 'project', '--example', 'counter']));
afterAll(() => {
  vi.unstubAllEnvs();
  folder.remove();
});

/** Opens a link, and checks that the state has the fingerprint in the link. */
async function opened(address: string): Promise<View> {
  const link = parseLink(new URL(address).hash);
  const session = await (await createLibrary(nodeHost)).open(
    await parseSubject(link?.subject ?? '', async () => undefined),
  );
  const view = await session.view(link?.trail.path ?? { initial: 0, steps: [] });
  expect(view.fingerprint).toBe(link?.state);
  return view;
}

const HOSTED = 'https://example.org/explorer/';
const CHECK = [
  'check',
  'spec/Counter.tla',
  '--constant',
  'Limit=12',
  '--invariant',
  'Small',
  '--json',
];

it('the explorer command that `lockstep check` prints for a violation repeats the --invariant and --constant options', async () => {
  const spec = project.read('spec/Counter.tla').replace(/\n=+\s*$/, '\nSmall == count < 8\n====\n');
  project.write({ 'spec/Counter.tla': spec });
  const command = JSON.parse((await project.run(CHECK)).out).explorer;
  expect(command).toMatch(
    /^lockstep explore spec\/Counter.tla --invariant Small --constant Limit=12 --at [\d.]+:[0-9a-f]{16} --open$/,
  );
  vi.stubEnv('LOCKSTEP_EXPLORER', HOSTED);
  const { explorer } = JSON.parse((await project.run(CHECK)).out);
  const { properties, variables } = await opened(explorer);
  expect(properties).toEqual([{ name: 'Small', holds: false }]);
  expect(Number(variables[0]?.value.kind === 'atom' && variables[0].value.text)).toBeGreaterThan(7);
});

it('the CLI prints no explorer link if the path is too long for a command line', async () => {
  const far =
    "---- MODULE Far ----\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\nNext == n' = n + 1\nNear == n < 50\n====\n";
  folder.write({ 'Near.tla': far.replace('Far', 'Near'), 'Far.tla': far.replace('50', '5000') });
  const see = async (name: string): Promise<string> =>
    (await folder.run(['check', name, '--invariant', 'Near'])).out;
  expect(await see('Near.tla')).toMatch(/See it .* --at 0\.0\.0/);
  expect(await see('Far.tla')).not.toMatch(/See it/);
});

/** A user's binding whose code counts one step further than its specification. */
const BINDING = `const binding = {
  protocol: 'count', spec: 'Count.tla', models: [{ name: 'default', config: 'Count.cfg', size: 'default' }],
  code: () => ({ init: () => [0], actions: () => [{ type: 'Up' }], next: (n) => (n < 4 ? n + 1 : undefined) }),
  refinement: (t) => ({ variables: { n: (s) => t.int(s) }, actions: { Up: () => [{ name: 'Up', parameters: [] }] } }),
  source: (name) => ({ file: 'binding.mjs', name }),
};
export const count = { ...binding, open: (use) => use(binding) };
`;
const COUNT =
  "---- MODULE Count ----\nEXTENDS Integers\nVARIABLE n\nInit == n = 0\nUp == n < 3 /\\ n' = n + 1\n====\n";

it('the text, HTML, Markdown, SARIF and JUnit reports link to the explorer at the state where code and specification diverge', async () => {
  vi.stubEnv('LOCKSTEP_EXPLORER', HOSTED);
  folder.write({
    'binding.mjs': BINDING,
    'Count.tla': COUNT,
    'Count.cfg': 'INIT Init\nNEXT Up\nCHECK_DEADLOCK FALSE\n',
  });
  const documents = [
    '--report',
    'report',
    '--reporter',
    'sarif=out.sarif',
    '--reporter',
    'junit=out.xml',
  ];
  const { code, out } = await folder.run(['conform', 'binding.mjs', ...documents]);
  expect(code).toBe(20);
  expect(out).toContain(
    'The specification rejects the step, because this guard is false:\n  Count.tla:5: n < 3\n',
  );
  const [, address = ''] = /See it: (\S+)/.exec(out) ?? [];
  expect((await opened(address)).variables).toEqual([
    { name: 'n', value: { kind: 'atom', text: '3' } },
  ]);
  expect(folder.read('report/index.html')).toContain(
    `<a href="${address.replaceAll('&', '&amp;')}">`,
  );
  expect(folder.read('report/summary.md')).toContain(`[See it in the explorer](${address})`);
  expect(JSON.parse(folder.read('out.sarif')).runs[0].results[0].hostedViewerUri).toBe(address);
  expect(folder.read('out.xml').split(address.replaceAll('&', '&amp;'))).toHaveLength(2);
});

it("a printed `lockstep explore` command keeps the user's --config, --library, --init, --next and --inv options", () => {
  const spec = { path: 'A.tla', text: '' };
  expect(
    wordsFor(
      { spec },
      { config: 'B.cfg', library: ['lib'], init: 'I', next: 'N', inv: ['P', 'Q'] },
    ),
  ).toEqual('A.tla --config B.cfg --library lib --init I --next N --inv P,Q'.split(' '));
});
