/**
 * Notices when a binding reads a parameter or a constant that it was not given. JavaScript then
 * passes undefined to the code, which looks like a bug of the code.
 */
import { listOf } from '../../../support/index.ts';
import { type Action, type Fields, ownFields } from '../contract/contract.ts';
import { jsonText } from '../values/action-text.ts';

/** `await` and `JSON.stringify` look for these methods in any object. */
const PROBED: readonly string[] = ['then', 'toJSON'];

interface Reading {
  readonly given: Fields;
  readonly missing: Set<string>;
}

export class UnknownNames {
  private readonly readings: Map<string, Reading> = new Map();

  /** Watches the copy of an action that a handler gets. */
  ofAction<T extends object>(action: Action, copy: T): T {
    const given = Object.fromEntries(ownFields(action).map((name) => [name, action[name] ?? null]));
    return this.watched(`the handler of ${action.type}`, given, copy);
  }

  /** Watches the copy of the constants that `create` gets. */
  ofConstants<T extends object>(constants: Fields, copy: T): T {
    return this.watched('`create`', constants, copy);
  }

  /** One note for each function that has read an unknown name. */
  notes(): readonly string[] {
    return [...this.readings].map(([reader, { given, missing }]) => {
      const names = listOf([...missing].map((name) => `\`${name}\``));
      return `the binding may be at fault: ${reader} reads ${names}, but gets only ${jsonText(given)}`;
    });
  }

  /**
   * Only a missing name reaches the prototype. A proxy of the copy itself would break code that
   * passes it to `structuredClone`.
   */
  private watched<T extends object>(reader: string, given: Fields, copy: T): T {
    const get = (target: object, name: string | symbol, receiver: unknown): unknown => {
      if (typeof name === 'string' && !(name in target) && !PROBED.includes(name)) {
        const reading = this.readings.get(reader) ?? { given, missing: new Set<string>() };
        reading.missing.add(name);
        this.readings.set(reader, reading);
      }
      return Reflect.get(target, name, receiver);
    };
    return Object.setPrototypeOf(copy, new Proxy({}, { get }));
  }
}
