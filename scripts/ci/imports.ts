/** Finds the files whose code a test or script can run. */
import { posix } from 'node:path';
import type { Checkout } from './checkout.ts';

interface Import {
  readonly from: string;
  /** `*` means the whole module. */
  readonly name: string;
}

interface Module {
  readonly imports: readonly Import[];
  /** The source of each name that the module re-exports. */
  readonly reexports: ReadonlyMap<string, Import>;
}

const STATEMENT = /^(import|export) (?!type\b)([\w\s{},*$]*?) from '([^']+)'/gm;
const SIDE_EFFECT = /^import '([^']+)'/gm;
const DYNAMIC = /(?<!typeof )\bimport\('([^']+)'\)/g;
const URL_OF_FILE = /new URL\(\s*'([^']+)',\s*import\.meta\.url/g;

/** This file loads each command on demand, so its dynamic imports are not followed. */
export const COMMAND_LIST = 'conformance/cli/run.ts';

/** These files list all protocols. Only their re-exports are followed, because a command runs only the protocols that it is asked for. */
export const PROTOCOL_LISTS: readonly string[] = ['conformance/bindings/index.ts', 'conformance/bindings/mutants.ts'];

export class Imports {
  private readonly checkout: Checkout;
  private readonly modules = new Map<string, Module>();
  private readonly closures = new Map<string, ReadonlySet<string>>();

  constructor(checkout: Checkout) {
    this.checkout = checkout;
  }

  /** The entry and all that it imports or references by URL. An import from an index file leads only to the modules that define the imported names. */
  of(entry: string): ReadonlySet<string> {
    const files = this.closures.get(entry) ?? this.follow(entry);
    this.closures.set(entry, files);
    return files;
  }

  private follow(entry: string): ReadonlySet<string> {
    const files = new Set<string>();
    const entered = new Set<string>();
    const pending: Import[] = [{ from: entry, name: '*' }];
    for (const { from, name } of pending) {
      files.add(from);
      const { imports, reexports } = this.module(from);
      const source = reexports.get(name);
      const key = `${from} ${source !== undefined || name === '*' ? name : ''}`;
      if (entered.has(key)) continue;
      entered.add(key);
      if (source !== undefined) pending.push(source);
      else pending.push(...imports, ...(name === '*' ? reexports.values() : []));
    }
    return files;
  }

  private module(path: string): Module {
    const module = this.modules.get(path) ?? this.parse(path);
    this.modules.set(path, module);
    return module;
  }

  private parse(path: string): Module {
    const text = /\.(tsx?|mjs)$/.test(path) ? this.checkout.read(path) : '';
    const imports: Import[] = [];
    const reexports = new Map<string, Import>();
    const resolve = (specifier: string): readonly string[] =>
      [posix.join(posix.dirname(path), specifier)].filter((file) => this.checkout.files.has(file));
    for (const [, keyword, clause = '', specifier = ''] of text.matchAll(STATEMENT)) {
      const names = (/^\{([^}]*)\}$/.exec(clause)?.[1] ?? '*').split(',').map((name) => name.trim());
      for (const from of resolve(specifier))
        for (const [name = '', alias = name] of names.filter((one) => !/^(type |$)/.test(one)).map((one) => one.split(' as '))) {
          if (keyword === 'export' && name !== '*') reexports.set(alias, { from, name });
          else imports.push({ from, name });
        }
    }
    for (const pattern of [SIDE_EFFECT, URL_OF_FILE, ...(path === COMMAND_LIST ? [] : [DYNAMIC])])
      for (const [, specifier = ''] of text.matchAll(pattern)) imports.push(...resolve(specifier).map((from) => ({ from, name: '*' })));
    if (!PROTOCOL_LISTS.includes(path)) return { imports, reexports };
    // A list exports the bindings that it imports.
    return { imports: [], reexports: new Map([...reexports, ...imports.map((source) => [source.name, source] as const)]) };
  }
}
