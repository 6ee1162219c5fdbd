/** Turns a user's file into the body of a function. The compiler loads only if the cache misses. */
import { basename } from 'node:path';
import { getOrCompute } from '../../support/index.ts';
import { readTextFile, sha256 } from '../../support/index-node.ts';
import { Emitter } from './emit.ts';
import { settingsOf } from './emit-options.ts';
import { declaredFormat, isTypeScript } from './file-kinds.ts';
import { type FunctionBody, functionBodyOf } from './function-body.ts';
import type { Lookups } from './lookups.ts';
import { type ModuleCache, ownModuleCache } from './module-cache.ts';
import { Resolver } from './resolve.ts';

export interface Compiled extends FunctionBody {
  /** The source map as JSON, or an empty string if the source is JavaScript. */
  readonly map: string;
}

interface Stored extends Compiled {
  /** The key of the lookups. They are stored apart, because all modules of a program share them. */
  readonly lookups: string;
}

export class ModuleCompiler {
  readonly resolver: Resolver;
  private readonly emitter: Emitter;
  private readonly cache: ModuleCache;
  private readonly compiled: Map<string, Compiled> = new Map();
  private readonly keys: Map<Lookups, string> = new Map();
  private readonly validity: Map<string, boolean> = new Map();

  /** @param home the folder of the entry module */
  constructor(home: string, cache: ModuleCache = ownModuleCache()) {
    this.resolver = new Resolver(home, cache);
    this.emitter = new Emitter(this.resolver);
    this.cache = cache;
  }

  compile(file: string): Compiled {
    return getOrCompute(this.compiled, file, () => {
      const text = readTextFile(file);
      return isTypeScript(file) ? this.typeScript(file, text) : this.javaScript(file, text);
    });
  }

  private javaScript(file: string, text: string): Compiled {
    const format = declaredFormat(file);
    const slot = this.cache<Compiled>([format, text]);
    if (slot.found !== undefined) return slot.found;
    const compiled = { ...functionBodyOf(file, text, format), map: '' };
    slot.keep(compiled);
    return compiled;
  }

  private typeScript(file: string, text: string): Compiled {
    const settings = this.resolver.configs.of(file).map((config) => settingsOf(file, config));
    // A module that depends on no other file can be reused in a copy, such as a review's snapshot.
    const anywhere = this.cache<Compiled>([basename(file), text, settings]);
    if (anywhere.found !== undefined) return anywhere.found;
    const here = this.cache<Stored>([file, text, settings]);
    if (here.found !== undefined && this.isCurrent(here.found.lookups)) return here.found;

    const { code, format, map, lookups } = this.emitter.emit(file, text);
    const compiled = { ...functionBodyOf(file, code, format), map };
    // JSX for development contains the path of its file.
    if (lookups?.length === 0 && !file.endsWith('.tsx')) anywhere.keep(compiled);
    else if (lookups !== undefined) here.keep({ ...compiled, lookups: this.store(lookups) });
    return compiled;
  }

  private store(lookups: Lookups): string {
    return getOrCompute(this.keys, lookups, () => {
      const key = sha256(JSON.stringify(lookups));
      this.cache<Lookups>(key).keep(lookups);
      return key;
    });
  }

  private isCurrent(key: string): boolean {
    return getOrCompute(this.validity, key, () => {
      const { found } = this.cache<Lookups>(key);
      return found !== undefined && this.resolver.answers.isCurrent(found);
    });
  }
}
