/** Programs whose behaviour depends on the compiler's options. Each starts in its main.ts. */
import type { Files } from './support.ts';

export const PROGRAMS: Readonly<Record<string, Files>> = {
  fields: {
    'main.ts': `class Base {
        kept = 'base';
        set hooked(value: number) { see('setter'); }
      }
      export class Box extends Base {
        static empty?: number;
        kept: string;
        declare typed: number;
        hooked = 1;
        early = this.given;
        constructor(public given: number) { super(); }
      }
      see(Object.entries(new Box(2)), Object.keys(Box));`,
  },
  private: {
    'main.ts': `export class Box {
        unset?: number;
        #half = this.size / 2;
        accessor twice = this.#half * 4;
        constructor(public size: number) {}
      }
      see(Object.keys(new Box(4)), new Box(4).twice);`,
  },
  nativePrivate: {
    'main.ts': `export class Box {
        static #first = see('static private');
        static second = see('static public');
        unset?: number;
        size = 4;
        #half = this.size / 2;
        accessor twice = this.#half * 4;
      }
      see(Object.keys(new Box()), new Box().twice);`,
  },
  decorators: {
    'types.ts': 'export class Service {}\nexport type Id = string;\nexport type List = number[];',
    'main.ts': `import { Service, type Id } from './types.js';
      import type { List } from './types.js';
      Reflect.metadata = (key, value) => () => see(key, [value].flat().map((type) => type?.name));
      const mark = (...given) => see(given.map((one) => typeof one));
      @mark export class Box {
        @mark field: Id = 'a';
        @mark method(service: Service, list: List, maybe: number | null): void {}
      }
      see(Object.entries(new Box()));`,
  },
  elision: {
    'unused.ts': "see('unused'); export class Unused {}",
    'marked.ts': "see('marked'); export interface Marked {}",
    'effect.ts': "see('effect'); export {};",
    'main.ts': `see('before');
      import { Unused } from './unused.js';
      import { type Marked } from './marked.js';
      import './effect.js';
      export let typed: Unused | Marked;`,
  },
  enums: {
    'limit.ts': "see('limit'); export const enum Limit { Top = 3 }",
    'main.ts': `import { Limit } from './limit.js';
      enum Step { First = Limit.Top, Name = 'name' }
      namespace Step { export let more = 1; more++; }
      see(Step);`,
  },
  ticks: {
    'main.ts': `async function forward() { return Promise.resolve(); }
      async function wait() { await forward(); await 1; see('waited'); }
      class Private { #field = 1; }
      wait();
      export let done = Promise.resolve();
      for (let i = 0; i < 9; i++) done = done.then(() => see(i));`,
  },
  cycle: {
    'back.ts': `import { hoisted, late } from './main.js';
      see(hoisted());
      try { see(late); } catch (error) { see(error.name); }`,
    'main.ts': `import './back.js';
      export function hoisted() { return 'hoisted'; }
      export const late = 1;`,
  },
  packages: {
    'main.ts': `import { format } from 'dual';
      see(format, typeof require);
      export const done = import('dual').then((dual) => see(dual.format));`,
  },
  using: {
    'main.ts': `export {};
      { using held = { [Symbol.dispose]: () => see('disposed') }; see('held'); }`,
  },
  jsx: {
    'h.ts': 'export const h = (...given) => given;',
    'view.tsx': "import { h } from './h.js'; see(<a b='c' />);",
    'main.ts': "import './view.js';",
  },
};

/** `tsc` rejects these programs with `isolatedModules`. */
export const WHOLE_PROGRAMS: Readonly<Record<string, Files>> = {
  reexport: {
    'shape.ts': "see('shape'); export interface Shape {}",
    'main.ts': "export { Shape } from './shape.js'; see('main');",
  },
  ambient: {
    'global.d.ts': 'declare const enum Everywhere { One = 1 }',
    'codes.d.ts': 'export const enum Code { Two = 2 }',
    'name.ts': "export const NAME = 'name';",
    'main.ts': `import { Code } from './codes.js';
      import { NAME } from './name.js';
      enum Named { Only = NAME }
      see(Everywhere.One, Code.Two, Named);`,
  },
};
