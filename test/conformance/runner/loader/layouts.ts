/** Projects that `tsc` accepts. Each module passes its own name to the global `see`. */
import { below, type Files } from './support.ts';

export interface Layout {
  readonly files: Files;
  /** The target of each link, by its path. */
  readonly links?: Files;
  /** The configurations to build, in order. The default is tsconfig.json. */
  readonly builds?: readonly string[];
  /** The folder of the package whose `src/main.ts` is built to `dist/main.js`. */
  readonly main?: string;
  /** The value of Node's option `--conditions`. */
  readonly conditions?: string;
}

const json = JSON.stringify;
const SEE = 'declare const see: (...values: unknown[]) => void;';
const typed = (name: string, ...imports: readonly string[]): string =>
  `${imports.map((one) => `import '${one}';`).join('')} ${SEE} see('${name}'); export {};`;
const plain = (name: string): string => `see('${name}');`;

const MODULE = { type: 'module' };
const BASE = { module: 'nodenext', target: 'es2022', lib: ['es5'], types: [] };

function config(options: object = {}, rest: object = {}): string {
  const compilerOptions = { ...BASE, rootDir: 'src', outDir: 'dist', ...options };
  return json({ compilerOptions, include: ['src'], ...rest });
}

function workspace(manifest: object, files: Files = {}, options: object = {}): Files {
  return {
    ...below('packages/app', {
      'package.json': json(MODULE),
      'tsconfig.json': config(options),
      'src/main.ts': typed('main', '@team/core'),
    }),
    ...below('packages/core', {
      'package.json': json({ ...MODULE, ...manifest }),
      'tsconfig.json': config({ declaration: true }),
      'src/index.ts': typed('core', './part.js'),
      'src/part.ts': typed('part'),
      ...files,
    }),
  };
}

const NPM = {
  links: { 'node_modules/@team/core': 'packages/core' },
  builds: ['packages/core', 'packages/app'],
  main: 'packages/app',
};

const installed = (name: string, folder = `node_modules/${name}`): Files =>
  below(folder, {
    'package.json': json({ name, main: 'index.js' }),
    'index.js': plain(`installed ${name}`),
    'index.ts': typed(`the source of ${name}`),
    'index.d.ts': 'export {};',
  });

const FIELDS = `${SEE} class Base { step?: number = 2; } class Own extends Base { step?: number; }
  see('step', new Own().step ?? 'erased'); export {};`;

export const LAYOUTS: Readonly<Record<string, Layout>> = {
  'an npm workspace with `main`': { ...NPM, files: workspace({ main: 'dist/index.js' }) },
  'a pnpm workspace with `exports`': {
    ...NPM,
    links: {
      'packages/app/node_modules/@team/core': 'packages/core',
      'packages/core/node_modules/dep': 'node_modules/.pnpm/dep@1/node_modules/dep',
    },
    files: {
      ...workspace(
        { exports: { types: './dist/index.d.ts', import: './dist/index.js' } },
        { 'src/part.ts': typed('part', 'dep') },
      ),
      ...installed('dep', 'node_modules/.pnpm/dep@1/node_modules/dep'),
    },
  },
  'a package that is built from another folder, without `rootDir`': {
    ...NPM,
    builds: ['packages/core/old.json', 'packages/app'],
    files: workspace(
      { main: 'out/es/index.js' },
      {
        // TypeScript 5 gave the first configuration the meaning of the second.
        'tsconfig.json': json({
          compilerOptions: { ...BASE, outDir: 'out/es' },
          include: ['code'],
        }),
        'old.json': json({ extends: './tsconfig.json', compilerOptions: { rootDir: 'code/lib' } }),
        'code/lib/index.ts': typed('code'),
        'index.ts': typed('outside of the build'),
      },
    ),
  },
  'a package whose build has a configuration of its own': {
    ...NPM,
    builds: ['packages/core/tsconfig.build.json', 'packages/app'],
    files: workspace(
      { exports: './dist/index.js' },
      {
        'tsconfig.build.json': config({ target: 'es2020' }),
        'tsconfig.lint.json': config({ target: 'esnext' }),
        'src/part.ts': FIELDS,
      },
    ),
  },
  'a package that is built in two formats': {
    ...NPM,
    builds: ['packages/core/tsconfig.esm.json', 'packages/core/tsconfig.cjs.json', 'packages/app'],
    files: {
      ...workspace(
        {
          type: 'commonjs',
          exports: { import: './dist/esm/index.js', require: './dist/index.js' },
        },
        {
          'tsconfig.json': config({ noEmit: true }),
          'tsconfig.esm.json': config({ module: 'esnext', outDir: 'dist/esm', noCheck: true }),
          'tsconfig.cjs.json': config({ target: 'es2017' }),
          'src/part.ts': FIELDS,
        },
      ),
      'packages/app/package.json': '{}',
    },
  },
  'a package that is built beside its sources': {
    ...NPM,
    files: workspace(
      { main: 'src/index.js' },
      { 'tsconfig.json': json({ compilerOptions: BASE, include: ['src'] }) },
    ),
  },
  'a package in JavaScript, whose types are TypeScript': {
    ...NPM,
    builds: ['packages/app'],
    files: workspace(
      { exports: { types: './src/index.ts', default: './main.js' } },
      { 'main.js': plain('JavaScript') },
    ),
  },
  'a condition of Node before a default': {
    ...NPM,
    files: workspace(
      { exports: { types: './src/index.ts', node: './dist/part.js', default: './src/index.ts' } },
      { 'tsconfig.json': config() },
    ),
  },
  'a condition that only tsconfig.json has': {
    ...NPM,
    files: workspace(
      { exports: { draft: './dist/part.js', default: './dist/index.js' } },
      {},
      { customConditions: ['draft'] },
    ),
  },
  'a condition that Node is given too': {
    ...NPM,
    conditions: 'draft',
    files: workspace(
      { exports: { draft: './dist/part.js', default: './dist/index.js' } },
      {},
      { customConditions: ['draft'] },
    ),
  },
  'a constant that is inlined from a referenced project': {
    ...NPM,
    files: {
      ...workspace(
        { exports: './dist/index.js' },
        {
          'tsconfig.json': config({ composite: true }),
          'src/index.ts': "export const enum Size { Ring = 'three' }",
        },
      ),
      'packages/app/tsconfig.json': config({}, { references: [{ path: '../core' }] }),
      'packages/app/src/main.ts': `import { Size } from '@team/core'; ${SEE} see(Size.Ring);`,
    },
  },
  '`paths` to the sources of a workspace package': {
    ...NPM,
    files: {
      ...workspace({ main: 'dist/index.js' }, { 'tsconfig.json': config({ composite: true }) }),
      'packages/app/tsconfig.json': config(
        { paths: { '@team/*': ['../*/src/index.ts'] } },
        { references: [{ path: '../core' }] },
      ),
    },
  },
  '`paths` that only give types': {
    files: {
      ...installed('a'),
      ...installed('b'),
      'tsconfig.json': config({ paths: { a: ['./src/a.d.ts'], b: ['./src/b.ts'] } }),
      'src/main.ts': typed('main', 'a', 'b'),
      'src/a.d.ts': 'export {};',
      'src/b.ts': typed('the types of b'),
    },
  },
  '`imports` into the output and into the sources': {
    files: {
      'package.json': json({
        ...MODULE,
        name: 'app',
        exports: { './own': './dist/own.js' },
        imports: {
          '#lib/*': './dist/lib/*.js',
          '#log': { browser: './dist/own.js', node: './dist/log.js' },
        },
      }),
      'tsconfig.json': config(),
      'src/main.ts': typed('main', '#lib/max', '#log', 'app/own'),
      'src/lib/max.ts': typed('max'),
      'src/log.ts': typed('log'),
      'src/own.ts': typed('own'),
    },
  },
  'CommonJS without suffixes': {
    files: {
      'tsconfig.json': config({ allowJs: true, resolveJsonModule: true }),
      'src/main.ts': typed('main', './a', './b', './c'),
      'src/a.ts': typed('a'),
      'src/a.json': '{}',
      'src/a/index.ts': typed('the folder a'),
      'src/b/index.ts': typed('b'),
      'src/c.js': plain('c'),
    },
  },
};

/** A bundler applies the rules of tsconfig.json. */
export const BUNDLED: Files = {
  ...installed('settings'),
  ...installed('dep'),
  ...installed('light'),
  ...installed('heavy'),
  'tsconfig.json': json({ extends: './config/base.json', include: ['src'] }),
  'config/base.json': json({
    compilerOptions: {
      ...{ module: 'preserve', noEmit: true, baseUrl: '../src', customConditions: ['draft'] },
      paths: { '@/*': ['missing/*', 'lib/*'], heavy: ['../node_modules/light'] },
    },
  }),
  'package.json': json({
    imports: { '#log': { draft: './src/draft.ts', default: './src/final.ts' }, '#x/*': './src/*' },
  }),
  'src/main.ts': typed('main', '@/max', 'settings', 'dep', 'heavy', '#log', '#x/own.js'),
  ...Object.fromEntries(
    ['lib/max', 'settings', 'draft', 'final', 'own'].map((name) => [`src/${name}.ts`, typed(name)]),
  ),
};
