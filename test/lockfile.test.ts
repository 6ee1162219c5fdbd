/**
 * `npm ci` must work on any platform and with any registry mirror, without a compiler or install
 * scripts.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

interface Entry {
  readonly resolved?: string;
  /** A workspace: `resolved` is its folder. */
  readonly link?: boolean;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly hasInstallScript?: boolean;
  readonly dev?: boolean;
}

interface Manifest {
  readonly dependencies: Readonly<Record<string, string>>;
  readonly devDependencies: Readonly<Record<string, string>>;
  readonly allowScripts: Readonly<Record<string, boolean>>;
}

const read = (path: string): string =>
  readFileSync(fileURLToPath(new URL(`../${path}`, import.meta.url)), 'utf8');
const lock: { readonly packages: Readonly<Record<string, Entry>> } = JSON.parse(
  read('package-lock.json'),
);
const manifest: Manifest = JSON.parse(read('package.json'));
const entries = Object.entries(lock.packages);

describe('the lockfile', () => {
  it('the lockfile names no registry host, so it works with any mirror', () => {
    const named = entries.filter(
      ([, entry]) => entry.resolved !== undefined && entry.link !== true,
    );
    expect(named.map(([path]) => path)).toEqual([]);
  });

  it('the lockfile lists every optional dependency, which `npm ci` requires', () => {
    const missing = entries.flatMap(([path, entry]) =>
      Object.keys(entry.optionalDependencies ?? {}).filter(
        (name) =>
          lock.packages[`node_modules/${name}`] === undefined &&
          lock.packages[`${path}/node_modules/${name}`] === undefined,
      ),
    );
    expect(missing).toEqual([]);
  });

  it('only development dependencies have install scripts, and all of them are disabled', () => {
    const scripts = entries.filter(
      ([path, entry]) => path !== '' && entry.hasInstallScript === true,
    );
    expect(scripts.filter(([, entry]) => entry.dev !== true)).toEqual([]);
    const names = scripts.map(([path]) => path.replace(/^.*node_modules\//, ''));
    expect(manifest.allowScripts).toEqual(Object.fromEntries(names.map((name) => [name, false])));
  });
});

describe('package.json', () => {
  it('package.json pins every dependency to an exact version', () => {
    const ranges = Object.entries({ ...manifest.dependencies, ...manifest.devDependencies }).filter(
      ([, version]) => !/^(npm:[\w@/-]+@)?\d+\.\d+\.\d+$/.test(version),
    );
    expect(ranges).toEqual([]);
  });
});
