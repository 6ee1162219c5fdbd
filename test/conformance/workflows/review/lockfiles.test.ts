/** The packages in which two lockfiles differ. */
import { expect, test } from 'vitest';
import { updatedPackages } from '../../../../conformance/workflows/review/lockfiles.ts';

test.each<[string, string, string[] | undefined]>([
  [
    'package-lock.json',
    '{"packages":{"":{"version":"V"},"node_modules/a":{},"node_modules/a/node_modules/@s/b":{"version":"V"}}}',
    ['@s/b'],
  ],
  ['package-lock.json', '{"lockfileVersion":1,"dependencies":{"a":{"version":"V"}}}', undefined],
  ['yarn.lock', 'a@^1:\r\n  version "1"\r\n\r\n"@s/b@*", "@s/b@>0":\r\n  version "V"', ['@s/b']],
  ['yarn.lock', '"alias@npm:a@*", a@*:\n  version "V"\n', undefined],
  ['yarn.lock', '__metadata:\n  version: V\n', undefined],
  [
    'pnpm-lock.yaml',
    "importers:\n  .:\n    dependencies:\n      '@s/b':\n        version: V\n      a:\n        version: 1\n",
    ['@s/b'],
  ],
  [
    'pnpm-lock.yaml',
    'snapshots:\n  a@1:\n    dependencies:\n      b: V\n  b@V: {}\n  c@1: {}\n',
    ['a', 'b'],
  ],
  ['pnpm-lock.yaml', 'patchedDependencies:\n  a: V\n', undefined],
  ['bun.lockb', 'V', undefined],
])(
  'a new version in %s names its packages, or leaves them unknown (%#)',
  (file, text, expected) => {
    expect(updatedPackages(file, text.replace(/\bV\b/g, '1'), text.replace(/\bV\b/g, '2'))).toEqual(
      expected,
    );
  },
);
