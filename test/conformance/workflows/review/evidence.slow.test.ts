/** A review says UNCHANGED only if each version ran with its own inputs. */
import { spawnSync } from 'node:child_process';
import { rmSync, symlinkSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { nodeArgs } from '../../../../conformance/support/threads.ts';
import { Dial, type Edit, type Files, reviewArgs } from './support.ts';

/** Runs in a process, because some of the code depends on the current folder. */
function review({ path }: Dial, range: string = 'HEAD', ...more: readonly string[]): string {
  const main = nodeArgs(new URL('../../../../conformance/cli/main.ts', import.meta.url));
  const { stdout, stderr, status } = spawnSync(
    process.execPath,
    [...main, ...reviewArgs(range, ...more)],
    { cwd: path, encoding: 'utf8' },
  );
  return `${stdout || stderr}exit ${status}`;
}

/** The change repairs this bug, so only a run of the true old version can reveal the change. */
const WRONG = 'export const stride = 2;';
const REPAIRED =
  /^Compared +1 model, 4 states, 4 transitions\nChanged +Turn\nAssumed +the key identifies.*\nNot checked +deadlock\nTo check .*\nTime .*\n\nCHANGED .*; specification and code agree/m;
const GEAR = '{ "name": "gear", "type": "module", "exports": "./index.js" }';
const from = (name: string): string => `export { stride } from '${name}';`;
const reading = (path: string): string =>
  `import { readFileSync } from 'node:fs'; export const stride = Number(readFileSync(${path}));`;

test.each<[string, string, string, string, Files?]>([
  ['a workspace package', from('@own/gear'), 'gear/index.js', WRONG],
  ['the imports of package.json', from('#own'), 'own.js', WRONG],
  [
    'the paths of tsconfig.json',
    from('~/own'),
    'lib/own.ts',
    WRONG,
    { 'tsconfig.json': '{ "compilerOptions": { "paths": { "~/*": ["./lib/*"] } } }' },
  ],
  [
    'a declared enum that the compiler inlines',
    from('./own.ts'),
    'sizes.ts',
    'export declare const enum Sizes { Stride = 2 }',
    {
      'own.ts': "import { Sizes } from './sizes'; export const stride = Sizes.Stride;",
      'tsconfig.json': '{}',
    },
  ],
  [
    'a computed import',
    "export const { stride } = await import('./ow' + 'n.js');",
    'own.js',
    WRONG,
  ],
  [
    'require',
    "import { createRequire as c } from 'node:module'; export const stride = c(import.meta.url)('./own.cjs');",
    'own.cjs',
    'module.exports = 2;',
  ],
  [
    'a JSON import',
    "import n from './n.json' with { type: 'json' }; export const stride = n;",
    'n.json',
    '2',
  ],
  ['a data file', reading("new URL('./n.md', import.meta.url)"), 'n.md', '2'],
  [
    'an unused declaration',
    from('./own.js'),
    'own.js',
    'export let stride; const unused = (stride = 2);',
  ],
])(
  '`lockstep review` notices that an edit fixes a bug, even if the edited value reaches the code indirectly (such as through %s)',
  (_, code, file, text, more = {}) => {
    const dial = new Dial(
      { 'stride.js': code, 'gear/package.json': GEAR, [file]: text, ...more },
      { 'node_modules/@own/gear': '../../gear' },
    );
    expect(review(dial.commit().edit([file, '2', '1']))).toMatch(REPAIRED);
    expect(review(dial.commit().edit([file, '1', '5']))).toMatch(
      /^UNCHANGED +No reachable transition changed/m,
    );
  },
);

test.each([
  ['n.txt has changed, but both versions read it', reading("'n.txt'"), 'n.txt', '2'],
  [
    'own.js has changed, but both versions read it',
    "export const { stride } = await import(process.cwd() + '/own.js');",
    'own.js',
    WRONG,
  ],
  ['git ignores made/own.js', from('./made/own.js'), 'made/own.js', WRONG],
  [
    'git ignores made/n.txt',
    reading("new URL('./made/n.txt', import.meta.url)"),
    'made/n.txt',
    '2',
  ],
  [
    'the code starts a process',
    "import { execSync } from 'node:child_process'; export const stride = +execSync('cat n.txt');",
    'n.txt',
    '2',
  ],
])(
  '`lockstep review` is inconclusive if it cannot run the old code in isolation from the new (reason: %s)',
  (reason, code, file, text) => {
    const dial = new Dial({ 'stride.js': code, [file]: text }).commit();
    expect(review(dial.edit([file, '2', '1']))).toMatch(
      new RegExp(`${reason}.*\nINCOMPLETE.*exit 21`, 's'),
    );
    expect(review(dial.edit([file, '1', '3']))).toMatch(/^REFUTED/m);
  },
);

test('a changed yarn.lock makes `lockstep review` inconclusive only if the reviewed code imports a package', () => {
  const gear = {
    'node_modules/gear/package.json': GEAR,
    'node_modules/gear/index.js': 'export const stride = 1;',
    'yarn.lock': '7',
  };
  const dial = new Dial({ ...gear, 'stride.js': from('gear') }).commit();
  expect(review(dial.edit(['package.json', '{', '{ "version": "2.0.0",']))).toMatch(/^UNCHANGED/m);
  for (const file of ['yarn.lock', 'package.json'])
    expect(review(dial.commit().edit([file, '7', '8']))).toMatch(
      new RegExp(`${file} has changed.*\nINCOMPLETE`, 's'),
    );
  expect(review(dial.commit().edit(['node_modules/gear/index.js', '1', '2']))).toMatch(/^REFUTED/m);
  expect(review(new Dial(gear).commit().edit(['yarn.lock', '7', '8']))).toMatch(/^UNCHANGED/m);
});

test('`lockstep review` is inconclusive if the code imports a package that is symlinked from outside the repository', () => {
  const gear = new Dial({ 'package.json': GEAR, 'index.js': from('./stride.js') });
  const dial = new Dial({ 'stride.js': from('gear') }, { 'node_modules/gear': gear.path });
  expect(review(dial.commit())).toMatch(/is outside the repository.*\nINCOMPLETE/s);
});

test('review runs the old version of a project with the old commit of its git submodule', () => {
  const dial = new Dial({ 'stride.js': from('./sub/own.js'), 'sub/own.js': WRONG });
  for (const args of ['init', 'add --all', 'commit --message Begin'])
    dial.git('-C', 'sub', ...args.split(' '));
  expect(review(dial.commit().edit(['sub/own.js', '2', '1']))).toMatch(REPAIRED);
});

test('reviewing the difference between two commits ignores edits in the working tree', () => {
  const dial = new Dial(
    { 'stride.js': from('gear'), 'gear/package.json': GEAR, 'gear/index.js': WRONG },
    { 'node_modules/gear': '../gear' },
  );
  dial.commit().edit(['gear/index.js', '2', '1']).commit().edit(['gear/index.js', '1', '3']);
  expect(review(dial, 'HEAD~..HEAD')).toMatch(REPAIRED);
});

test('`lockstep review` gives no false pass when the old and the new version of the code write to the same global variable', () => {
  const first = new Dial({ 'stride.js': 'export const stride = (Math.stride ??= 1);' });
  expect(review(first.commit().edit(['stride.js', '1', '2']))).toMatch(/^REFUTED/m);
  const last = new Dial({
    'stride.js': 'globalThis.n = 2; export const stride = { valueOf: () => n };',
  });
  expect(review(last.commit().edit(['stride.js', '2', '1']))).toMatch(
    /share global state.*\nINCOMPLETE/s,
  );
});

test.each([[[]], [['--quick']]])(
  'a version does not set the environment of the other %j',
  (more) => {
    const dial = new Dial({ 'stride.js': "export const stride = +(process.env.STRIDE ??= '1');" });
    dial.commit().edit(['stride.js', '1', '2']);
    expect(review(dial, 'HEAD', ...more)).toMatch(/^REFUTED/m);
  },
);

test('a correct change of both sides is not refuted by the environment of the old version', () => {
  const dial = new Dial({ 'stride.js': "export const stride = +(process.env.STRIDE ??= '1');" });
  dial.commit().edit(['stride.js', '1', '3'], ['Dial.tla', 'x + 1', 'x + 3']);
  expect(review(dial)).toMatch(/share global state.*^INCOMPLETE/ms);
});

test('a change of both sides does not hide a bug that the environment masks', () => {
  const dial = new Dial({
    'stride.js': "export const stride = +(process.env.STRIDE ??= '1') + 0;",
  });
  dial.commit().edit(['stride.js', "'1') + 0", "'2') + 2"], ['Dial.tla', 'x + 1', 'x + 3']);
  expect(review(dial)).toMatch(/^REFUTED/m);
});

test('a name that both versions register with a package is explained', () => {
  const dial = new Dial({
    'stride.js': "Object.defineProperty(process, 'dial', { value: {} }); export const stride = 1;",
  });
  expect(review(dial.commit().edit(['stride.js', '= 1', '= 2 - 1']))).toMatch(
    /Cannot redefine.*both versions into one thread.*exit 1$/s,
  );
});

test.each([
  ['a link to a file', 'now', 'a/n.txt', 'b/n.txt'],
  ['a link to a folder', 'now/n.txt', 'a', 'b'],
  ['a link behind a link', 'outer/n.txt', 'a', 'b'],
])('%s that the code follows from the current folder rules out a pass', (_, read, from, to) => {
  const files = { 'stride.js': reading(`'${read}'`), 'a/n.txt': '2', 'b/n.txt': '1' };
  const dial = new Dial(files, { now: from, outer: 'now' }).commit();
  rmSync(join(dial.path, 'now'));
  symlinkSync(to, join(dial.path, 'now'));
  expect(review(dial)).toMatch(/now has changed, but both.*^INCOMPLETE/ms);
});

test('a folder in the current folder matters only if the change creates it', () => {
  const dial = new Dial({
    'stride.js': "import fs from 'node:fs'; export const stride = fs.existsSync('extra') ? 1 : 2;",
  }).commit();
  dial.write({ 'extra/a.txt': '' });
  expect(review(dial)).toMatch(/extra\/a.txt has changed.*^INCOMPLETE/ms);
  dial.commit().write({ 'extra/b.txt': '' });
  expect(review(dial)).toMatch(/^UNCHANGED/m);
});

test.each([
  ['a bug', '1', '2', ['--quick']],
  ['a repair', '2', '1', []],
])('%s in data that is not checked out is neither passed nor refuted', (_, old, now, more) => {
  const dial = new Dial({ 'stride.js': reading("'n.txt'"), 'n.txt': old }).commit();
  dial.edit(['n.txt', old, now]).commit().edit(['n.txt', now, old]);
  expect(review(dial, 'HEAD~..HEAD', ...more)).toMatch(/check out the version.*^INCOMPLETE/ms);
});

test('a new binding whose data is not checked out does not pass', () => {
  const dial = new Dial({ 'stride.js': reading("'n.txt'"), 'n.txt': '1' });
  const binding = dial.read('binding.js');
  rmSync(join(dial.path, 'binding.js'));
  dial.commit().write({ 'binding.js': binding, 'n.txt': '2' });
  dial.commit().edit(['n.txt', '2', '1']);
  expect(review(dial, 'HEAD~..HEAD')).toMatch(/check out the version.*^INCOMPLETE/ms);
  // With one version, it does not matter that the data has changed.
  dial.edit(['n.txt', '1', '1\n']).commit();
  expect(review(dial, 'HEAD~2..HEAD')).toMatch(/^NEW.*exit \d+$/ms);
});

test('a changed file that process.loadEnvFile reads from the current folder rules out a pass', () => {
  const dial = new Dial({
    'stride.js': 'process.loadEnvFile(); export const stride = +process.env.STRIDE;',
    '.env': 'STRIDE=2',
  });
  expect(review(dial.commit().edit(['.env', '2', '1']))).toMatch(
    /\.env has changed.*^INCOMPLETE/ms,
  );
});

test.each([
  ['a module of Node', isBuiltin('node:sqlite') ? 'node:sqlite' : 'node:wasi'],
  // The bundler's API loads its native addon.
  ['an addon', pathToFileURL(createRequire(import.meta.url).resolve('rolldown')).href],
])('only changed data rules out a pass with native code in %s', (_, native) => {
  const project = () =>
    new Dial({
      'stride.js': `import '${native}'; export const stride = 1;`,
      'dial.db': 'a',
    }).commit();
  expect(review(project().edit(['dial.db', 'a', 'b']))).toMatch(
    /dial.db has changed.*^INCOMPLETE/ms,
  );
  expect(review(project().edit(['stride.js', '1', '2 - 1']))).toMatch(/^UNCHANGED/m);
});

test('a new constraint is not mistaken for global state', () => {
  const dial = new Dial({ 'stride.js': "import 'node:os'; export const stride = 1;" })
    .commit()
    .edit(
      ['Dial.tla', 'Top == 5', 'Top == 5\nShort == x < 2'],
      [
        'Dial.cfg',
        'PROPERTY Returns',
        'PROPERTY Returns CONSTRAINT Short (* expect vacuous: Returns *)',
      ],
    );
  const out = review(dial);
  expect(out).toMatch(/^CHANGED/m);
  expect(out).not.toContain('global state');
});

test('a new constraint does not hide a bug outside of it', () => {
  const dial = new Dial({ 'stride.js': "import 'node:os'; export const stride = 1;" })
    .commit()
    .edit(
      ['Dial.tla', 'Top == 5', 'Top == 5\nShort == x < 2'],
      ['Dial.cfg', 'PROPERTY Returns', 'PROPERTY Returns CONSTRAINT Short'],
      ['binding.js', 'Turn(dial) {', 'Turn(dial) { if (dial.x === 3) return;'],
    );
  expect(review(dial)).toMatch(/^REFUTED/m);
});

test('a false assumption is a violation', () => {
  const dial = new Dial().commit().edit(['Dial.tla', 'Top == 5', 'Top == 5\nASSUME Size > Top']);
  expect(review(dial)).toMatch(/^VIOLATED .* assumption/m);
});

test('code that calls process.exit makes the review fail with an error', () => {
  const dial = new Dial()
    .commit()
    .edit(['binding.js', 'Turn(dial) {', 'Turn(dial) { process.exit(0);']);
  expect(review(dial)).toMatch(
    /Dial\/one was not compared, because the thread exited with code 0.*exit 1$/s,
  );
});

test('`lockstep review` reports a model as removed if an edit stops exporting its binding', () => {
  expect(review(new Dial().commit().edit(['binding.js', 'export ', '']))).toMatch(
    /A model was removed: Dial\/one\n.*\nCHANGED.*exit 20/s,
  );
});

test('`lockstep review` reports the violation of an invariant newly added to the .cfg file, even if no action was edited', () => {
  const dial = new Dial().commit().edit(['Dial.cfg', 'Safe', 'Safe Init']);
  expect(review(dial, 'HEAD', '--reporter', 'junit=out.xml')).toMatch(
    /^(?!.*\nChanged {2}).*\nVIOLATED +The specification does not satisfy Init/s,
  );
  expect(dial.read('out.xml')).toMatch(/<failure.*violates Init/);
});

test('if an edit selects another SPECIFICATION in the .cfg file, `lockstep review` names the action that is no longer possible', () => {
  const dial = new Dial()
    .commit()
    .edit(
      ['Dial.cfg', 'Spec', 'Idle'],
      ['binding.js', 'handlers: {', 'actions: () => [], handlers: {'],
    );
  expect(review(dial)).toMatch(/^Changed +.*Turn/m);
});

test('`lockstep review` is inconclusive if a JSON file that the specification reads has changed', () => {
  const dial = new Dial({ 'top.json': '[5]' }).edit(
    ['Dial.tla', 'TLC', 'Json'],
    ['Dial.tla', '== 5', '== JsonDeserialize("top.json")[1]'],
  );
  expect(review(dial.commit())).toMatch(/^UNCHANGED/m);
  expect(review(dial.edit(['top.json', '5', '6']))).toMatch(/top.json has changed.*\nINCOMPLETE/s);
});

test('`lockstep review` finds a bug that shows only in a second model, whose TLA+ module extends the main specification', () => {
  const models =
    "{ name: 'wide', spec: 'Wide.tla', config: 'Wide.cfg' }, { name: 'huge', config: 'Wide.cfg', size: 'large' },";
  const dial = new Dial({
    'Wide.tla': '---- MODULE Wide ----\nEXTENDS Dial\n====',
    'Wide.cfg': 'CONSTANT Size = 5 SPECIFICATION Spec',
  });
  dial.edit(['binding.js', 'models: [', `models: [${models}`]).commit();
  expect(review(dial.edit(['stride.js', '1', '5']))).toMatch(
    /^Not run +Dial\/huge.*^REFUTED .* in 1 of 2 models/ms,
  );
});

test("`lockstep review` reports a changed check if an edit stops one of the code's variables from being compared with the specification", () => {
  const dial = new Dial().edit(
    ['Dial.tla', 'VARIABLE x', 'VARIABLE x, y'],
    ['Dial.tla', 'Init ==', 'Init == y = 0 /\\'],
    ['Dial.tla', 'Turn ==', "Turn == y' = y /\\"],
    ['binding.js', '=> ({ x })', '=> ({ x, y: 0 })'],
  );
  expect(review(dial.commit().edit(['binding.js', ', y: 0 }),', " }), omit: ['y'],"]))).toMatch(
    /omit was added \(y\).*\nCHANGED/s,
  );
});

test('`lockstep review` refutes an edit that makes an action leave a timer which changes a variable', () => {
  const dial = new Dial()
    .commit()
    .edit(['binding.js', 'Turn(dial) {', 'Turn(dial) { setTimeout(() => dial.x++, 1e9);']);
  expect(review(dial)).toMatch(/the variables change in the background.*\nREFUTED/s);
});

/** A project in which `gear` loads `cog`, and `gone` is not installed. */
function withPackages(code: string): Dial {
  const names = ['gear', 'cog', 'data', 'gone', 'styler'];
  const packages = Object.fromEntries(
    names.map((name) => [`node_modules/${name}`, { version: `1.0.0-${name}` }]),
  );
  return new Dial({
    'package-lock.json': JSON.stringify({ packages }),
    'bun.lockb': '1',
    'node_modules/gear/package.json': GEAR,
    'node_modules/gear/index.js': from('cog'),
    'node_modules/cog/index.js': 'exports.stride = 1;',
    'node_modules/cog/optional.mjs': optional("'gone'"),
    'node_modules/cog/computed.mjs': optional("'go' + 'ne'"),
    'node_modules/data/n.json': '1',
    'stride.js': code,
    'typed.ts': "import 'node:events'; export const stride: number = 1;",
  }).commit();
}

const update = (name: string): Edit => ['package-lock.json', `1.0.0-${name}`, '2.0.0'];
const optional = (name: string): string =>
  `export const { stride } = await import(${name}).catch(() => ({ stride: 1 }));`;

test.each<[string, Edit]>([
  [from('gear'), update('styler')],
  [from('./typed.ts'), update('cog')],
  [from('./typed.ts'), ['bun.lockb', '1', '2']],
])('an update of packages that the code does not load is UNCHANGED (%#)', (code, edit) => {
  expect(review(withPackages(code).edit(edit))).toMatch(/^UNCHANGED.*exit 0/ms);
});

test.each([
  ['gear', 'loads gear', from('gear')],
  ['cog', 'loads cog', from('gear')],
  [
    'data',
    'loads data',
    "import n from 'data/n.json' with { type: 'json' }; export const stride = n;",
  ],
  ['data', 'loads data', reading("'node_modules/data/n.json'")],
  ['gone', 'loads gone', optional("'gone'")],
  ['gone', 'may import gone', from('cog/optional.mjs')],
  ['gone', 'imports a module by a computed name', from('cog/computed.mjs')],
])('an update of %s is INCOMPLETE if the code %s (%#)', (name, reason, code) => {
  expect(review(withPackages(code).edit(update(name)))).toMatch(
    new RegExp(`the code ${reason}.*\nINCOMPLETE.*exit 21`, 's'),
  );
});

/** A project whose last commit has everything but the binding. */
function withFirstBinding(...committed: readonly Edit[]): Dial {
  const dial = new Dial({ '.gitignore': 'binding.js' }).edit(...committed).commit();
  return dial.edit(['.gitignore', 'binding.js', '']);
}

const WALKS: Edit = [
  'binding.js',
  "config: 'Dial.cfg'",
  "config: 'Dial.cfg', walks: { count: 2, depth: 9 }",
];

test.each<[RegExp, Edit[]]>([
  [/1 model, 4 states.*^New +Dial\/one$.*^NEW .* agree within.*exit 0/ms, []],
  [/^NEW .*not exhaustive.*exit 0/ms, [WALKS]],
  [/disagree on Turn.*^New +Dial.*^REFUTED.*exit 20/ms, [['stride.js', '1', '2']]],
  [/^REFUTED.*exit 20/ms, [WALKS, ['stride.js', '1', '2']]],
  [/^REFUTED.*exit 20/ms, [['binding.js', 'x: 0', 'x: 1']]],
  [/^VIOLATED .*not satisfy Safe.*exit 12/ms, [['Dial.tla', '== 5', '== 2']]],
])('a first binding is compared with its specification: %s', (expected, edits) => {
  expect(review(withFirstBinding(...edits))).toMatch(expected);
});

test('a first binding is INCOMPLETE at the limit on states, or if the change also edits its model', () => {
  expect(review(withFirstBinding(), 'HEAD', '--max-states', '2')).toMatch(/^INCOMPLETE.*exit 21/ms);
  expect(review(withFirstBinding().edit(['Dial.cfg', 'Safe ', '']))).toMatch(
    /Dial.cfg was not compared.*exit 21/s,
  );
});

test('the review of a first binding does not show the existing code as added', () => {
  expect(review(withFirstBinding())).not.toContain('stride.js');
});

test('a binding that has moved to another file does not pass as new', () => {
  const dial = new Dial().commit();
  dial.git('mv', 'binding.js', 'moved.js');
  expect(review(dial)).toMatch(/The check of binding.js was removed.*exit 20/s);
  expect(review(dial, 'moved.js')).toMatch(/removed binding in binding.js.*exit 21/s);
});
