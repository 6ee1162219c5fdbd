/**
 * A small project, and edits to it that change the result of some command. A cache that misses one
 * of them returns an old result.
 */
import { LOCK_FILES } from './lock-example.ts';

type Files = Readonly<Record<string, string | null>>;

export interface Edit {
  readonly name: string;
  /** The files that differ from `PROJECT` in both runs. */
  readonly both?: Files;
  /** The files that differ in the second run. Null deletes a file. */
  readonly files?: Files;
  /** The options and the environment variables of the second run. */
  readonly options?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Part of the note that says why nothing is stored. */
  readonly doubt?: string;
  /** Whether to try `mutate` too, which takes much longer. */
  readonly mutates?: true;
}

const module = (name: string, body: string): string => `---- MODULE ${name} ----\n${body}\n====\n`;
const library = (name: string, text: string, main = 'index.js'): Files => ({
  [`node_modules/${name}/package.json`]: JSON.stringify({
    name,
    type: 'module',
    exports: `./${main}`,
  }),
  [`node_modules/${name}/${main}`]: text,
});

const spec = LOCK_FILES['Lock.tla']
  .replace('CONSTANTS', 'EXTENDS Rules\nCONSTANTS')
  .replace('Release(c) ==', '$&\n    /\\ MayRelease');
const config = `${LOCK_FILES['Lock.cfg']}CHECK_DEADLOCK TRUE\n`;
const code = LOCK_FILES['lock.mjs'].replace('s.holder !== c', '$& || !mayRelease');
const codeFrom = (from: string): Files => ({
  'lock.mjs': `import { mayRelease } from '${from}';\n${code}`,
});
const rules = (value: string, head = ''): string =>
  module('Rules', `${head}\nMayRelease == ${value}`);
const may = (value: string | boolean): string => `export const mayRelease = ${value};\n`;
const tsconfig = (compilerOptions: object): Files => ({
  'tsconfig.json': JSON.stringify({ compilerOptions }),
});
const deep = (value: string): Files => ({ 'Deep.tla': module('Deep', `Allowed == ${value}`) });
const inLibrary = (folder: string): Files => ({
  'manifest.json': JSON.stringify({ library: [folder], models: [] }),
});
const IN_LIBRARY: Files = {
  'Rules.tla': null,
  'one/Rules.tla': rules('TRUE'),
  'two/Rules.tla': rules('FALSE'),
  ...inLibrary('one'),
};
/** With a binding in TypeScript, Lockstep compiles the code itself. */
const TYPED: Files = {
  'binding.ts': LOCK_FILES['binding.mjs'].replace('./lock.mjs', './lock.ts'),
  'lock.ts': `import { mayRelease } from './rules';\n${code}`,
  'rules/index.ts': may(true),
  'binding.mjs': null,
  'rules.mjs': null,
};

export const PROJECT: Files = {
  ...LOCK_FILES,
  'Lock.tla': spec,
  'Lock.cfg': config,
  'Rules.tla': rules('TRUE'),
  ...codeFrom('./rules.mjs'),
  'rules.mjs': may(true),
};

export const SPEC_EDITS: readonly Edit[] = [
  { name: 'an action', files: { 'Lock.tla': spec.replace('holder # c', 'TRUE') } },
  {
    name: 'an invariant',
    files: { 'Lock.tla': spec.replace('holder \\notin waiting', 'holder = None') },
  },
  { name: 'a new assumption', files: { 'Lock.tla': spec.replace('====', 'ASSUME FALSE\n====') } },
  { name: 'a constant', files: { 'Lock.cfg': config.replace('bob', 'bob, carol') }, mutates: true },
  {
    name: 'a new invariant',
    both: { 'Lock.tla': spec.replace('====', 'Free == holder = None\n====') },
    files: { 'Lock.cfg': `${config}INVARIANT Free\n` },
  },
  { name: 'an override', files: { 'Lock.cfg': `${config}CONSTANT MayRelease = FALSE\n` } },
  {
    name: 'the expected verdict',
    files: { 'Lock.cfg': `\\* expect: violates HolderDoesNotWait\n${config}` },
  },
  { name: 'an extended module', files: { 'Rules.tla': rules('FALSE') } },
  {
    name: 'a module that is extended indirectly',
    both: { 'Rules.tla': rules('Allowed', 'EXTENDS Deep'), ...deep('TRUE') },
    files: deep('FALSE'),
    mutates: true,
  },
  {
    name: 'an instantiated module',
    both: { 'Rules.tla': rules('D!Allowed', 'D == INSTANCE Deep'), ...deep('TRUE') },
    files: deep('FALSE'),
  },
  { name: 'a deleted module', files: { 'Rules.tla': null } },
  { name: 'a module in a library', both: IN_LIBRARY, files: { 'one/Rules.tla': rules('FALSE') } },
  { name: 'the list of libraries', both: IN_LIBRARY, files: inLibrary('two') },
  {
    name: 'a module that newly shadows one in a library',
    both: IN_LIBRARY,
    files: { 'Rules.tla': rules('FALSE') },
  },
  {
    name: 'a module that newly shadows a shipped one',
    both: { 'Rules.tla': rules('TRUE', 'LOCAL INSTANCE SequenceMaps') },
    files: { 'SequenceMaps.tla': module('SequenceMaps', 'Broken == Unknown') },
  },
  { name: 'a new Java class', files: { 'Rules.class': '' } },
  {
    name: 'a data file of the specification',
    both: {
      'Rules.tla': rules('JsonDeserialize("may.json").may', 'EXTENDS Json'),
      'may.json': '{"may":true}',
    },
    files: { 'may.json': '{"may":false}' },
    doubt: 'may read files',
  },
  {
    name: 'an environment variable of the specification',
    both: { 'Rules.tla': rules('"FORBID" \\notin DOMAIN IOEnv', 'EXTENDS IOUtils') },
    env: { FORBID: '1' },
    doubt: 'may read files',
  },
  { name: '--max-states', options: ['--max-states', '2'] },
  { name: '--audit', options: ['--audit', 'off'] },
  { name: '--coverage', options: ['--coverage'] },
  { name: '--require-decisive', options: ['--require-decisive'] },
  { name: '--constant', options: ['--constant', 'Client={alice}'] },
  { name: '--max-depth', options: ['--max-depth', '1'] },
  { name: '--skip-java', files: { 'Rules.class': '' }, options: ['--skip-java'] },
];

export const CODE_EDITS: readonly Edit[] = [
  {
    name: 'the binding',
    files: { 'binding.mjs': LOCK_FILES['binding.mjs'].replace("?? 'None'", "?? 'alice'") },
  },
  {
    name: 'an imported file',
    files: {
      'lock.mjs': `${may(true)}${code.replace('if (s.holder !== undefined) return undefined;', '')}`,
    },
  },
  { name: 'a file that is imported indirectly', files: { 'rules.mjs': may(false) }, mutates: true },
  {
    name: 'a re-exported file',
    both: { 'rules.mjs': "export * from './deep.mjs';", 'deep.mjs': may(true) },
    files: { 'deep.mjs': may(false) },
  },
  {
    name: 'a file that is imported for its effect',
    both: { 'rules.mjs': `import './setup.mjs';\n${may(true)}`, 'setup.mjs': '' },
    files: { 'setup.mjs': 'throw new Error("no");' },
  },
  { name: 'a file that newly shadows a folder', both: TYPED, files: { 'rules.ts': may(false) } },
  {
    name: 'the paths of tsconfig.json',
    both: {
      ...codeFrom('@rules'),
      'no.mjs': may(false),
      ...tsconfig({ paths: { '@rules': ['./rules.mjs'] } }),
    },
    files: tsconfig({ paths: { '@rules': ['./no.mjs'] } }),
  },
  {
    name: 'the class fields of tsconfig.json',
    both: {
      ...TYPED,
      'rules/index.ts': `class A { x?: number }\n${may("'x' in new A()")}`,
      ...tsconfig({ useDefineForClassFields: true }),
    },
    files: tsconfig({ useDefineForClassFields: false }),
  },
  {
    name: 'the imports of package.json',
    both: {
      ...codeFrom('#rules'),
      'no.mjs': may(false),
      'package.json': '{"imports":{"#rules":"./rules.mjs"}}',
    },
    files: { 'package.json': '{"imports":{"#rules":"./no.mjs"}}' },
  },
  {
    name: 'imported JSON',
    both: {
      'rules.mjs': `import data from './may.json';\n${may('data.may')}`,
      'may.json': '{"may":true}',
    },
    files: { 'may.json': '{"may":false}' },
  },
  {
    name: 'a dependency',
    both: { ...codeFrom('rules'), ...library('rules', may(true)) },
    files: library('rules', may(false)),
  },
  {
    name: 'the dependency of a dependency',
    both: {
      ...codeFrom('rules'),
      ...library('rules', "export * from 'deep';"),
      ...library('deep', may(true)),
    },
    files: library('deep', may(false)),
  },
  {
    name: 'a package that is known to be pure',
    both: { ...codeFrom('immer'), ...library('immer', may('!!process'), 'dist/immer.mjs') },
    files: library('immer', may('!process'), 'dist/immer.mjs'),
  },
  {
    name: 'a package that a path of tsconfig.json seems to hide',
    both: {
      ...codeFrom('rules'),
      ...library('rules', may(true)),
      ...tsconfig({ paths: { rules: ['./rules.mjs'] } }),
    },
    files: library('rules', may(false)),
  },
  {
    name: 'a data file of the code',
    both: {
      'rules.mjs': `import { existsSync } from 'node:fs';\n${may("!existsSync(new URL('./forbid', import.meta.url))")}`,
    },
    files: { forbid: '' },
    doubt: "rules.mjs, line 1 uses 'node:fs'",
  },
  {
    name: 'an environment variable of the code',
    both: { 'rules.mjs': may('!process.env.FORBID') },
    env: { FORBID: '1' },
    doubt: 'line 1 uses process',
  },
  {
    name: 'an environment variable of a dependency',
    both: { ...codeFrom('rules'), ...library('rules', may('!globalThis.process.env.FORBID')) },
    env: { FORBID: '1' },
    doubt: 'line 1 uses globalThis',
  },
  {
    name: 'a file that is imported by a computed name',
    both: {
      'rules.mjs': "export const { mayRelease } = await import('./de' + 'ep.mjs');",
      'deep.mjs': may(true),
    },
    files: { 'deep.mjs': may(false) },
    doubt: 'line 1 uses import',
  },
];
