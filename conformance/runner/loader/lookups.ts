/**
 * Records what the compiler asks about a project. A stored result of the compiler is valid only
 * while each of its questions has the same answer.
 */
import { realpathSync } from 'node:fs';
import type { ModuleResolutionHost } from 'typescript';
import { attempt, getOrCompute } from '../../support/index.ts';
import { isRegularFile, readTextFile, sha256 } from '../../support/index-node.ts';
import type { ModuleCache } from './module-cache.ts';
import { outlineHash } from './outline.ts';

/** `outline` gives a module's text too, but only a change of its outline changes the hash. */
export type Question =
  | readonly [kind: 'text' | 'outline' | 'file' | 'real' | 'module', path: string]
  | readonly [kind: 'import' | 'require', from: string, specifier: string];

/** Questions, each with a hash of its answer. */
export type Lookups = readonly (readonly [Question, string])[];

/** The questions that the file system alone cannot answer. */
export interface Modules {
  /** The file that is loaded for a path, which may lie in a build that was never made. */
  moduleAt(path: string): string | undefined;
  find(specifier: string, from: string, isRequired: boolean): string | undefined;
}

/** Collects the questions of one result. */
export interface Recorder {
  /** Returns undefined if there is no such file. */
  ask(...question: Question): string | undefined;
  /** Gives the compiler the real files. */
  readonly host: Required<Pick<ModuleResolutionHost, 'readFile' | 'fileExists' | 'realpath'>>;
  lookups(): Lookups;
}

interface Answer {
  readonly value: string | undefined;
  readonly hash: string;
}

/** Answers each question once, so it does not notice later edits. */
export class Answers {
  private readonly modules: Modules;
  private readonly cache: ModuleCache;
  private readonly known: Map<string, Answer> = new Map();

  constructor(modules: Modules, cache: ModuleCache) {
    this.modules = modules;
    this.cache = cache;
  }

  isCurrent(lookups: Lookups): boolean {
    return lookups.every(([question, hash]) => this.answer(question).hash === hash);
  }

  recorder(): Recorder {
    const asked = new Map<Answer, Question>();
    const ask = (...question: Question): string | undefined => {
      const answer = this.answer(question);
      asked.set(answer, question);
      return answer.value;
    };
    return {
      ask,
      host: {
        readFile: (path) => ask('text', path),
        fileExists: (path) => ask('file', path) !== undefined,
        realpath: (path) => ask('real', path) ?? path,
      },
      lookups: () => [...asked].map(([{ hash }, question]) => [question, hash]),
    };
  }

  private answer(question: Question): Answer {
    return getOrCompute(this.known, JSON.stringify(question), () => {
      const value = attempt(() => this.lookUp(question));
      if (value === undefined) return { value, hash: '' };
      const [kind, path] = question;
      const hash = kind === 'outline' ? outlineHash(path, value, this.cache) : sha256(value);
      return { value, hash };
    });
  }

  private lookUp(question: Question): string | undefined {
    const [kind, path] = question;
    switch (question[0]) {
      case 'text':
      case 'outline':
        return readTextFile(path);
      case 'file':
        return isRegularFile(path) ? path : undefined;
      case 'real':
        return realpathSync(path);
      case 'module':
        return this.modules.moduleAt(path);
      case 'import':
      case 'require':
        return this.modules.find(question[2], path, kind === 'require');
    }
  }
}
