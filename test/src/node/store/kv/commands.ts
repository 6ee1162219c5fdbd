import { propertiesOf } from '../../../../../src/core/assert.ts';
import type { Store } from '../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';

/** A store that runs commands given as words. */
export class Told {
  store: Store = keyStore.machine.init;
  /** The seed for random commands such as SPOP. It changes with each command. */
  seed = 0;

  /** Runs a command and returns its decoded reply. */
  say(...words: readonly (string | number)[]): unknown {
    this.seed += 1;
    const op = {
      type: 'call' as const,
      key: String(words[1]),
      words: words.map(String),
      seed: this.seed,
    };
    const { value, response } = keyStore.machine.execute(this.store, op);
    this.store = value;
    if (response.type !== 'value') throw new Error(JSON.stringify(response));
    return JSON.parse(response.value ?? 'null');
  }

  /** Runs a command whose reply is a collection, and returns the items as strings. */
  list(...words: readonly (string | number)[]): readonly string[] {
    const said = this.say(...words);
    const [all] = Array.isArray(said) ? [said] : Object.values(propertiesOf(said));
    return Array.isArray(all) ? all.map(String) : [];
  }

  /** Runs a full scan and returns all items. Calls `between` after each step. */
  scan(command: string, key: string, count: number, between: () => void): readonly string[] {
    const found: string[] = [];
    let cursor = '0';
    do {
      const said = this.say(command, key, cursor, 'count', count);
      const [next, part]: readonly unknown[] = Array.isArray(said) ? said : [];
      cursor = String(next);
      if (Array.isArray(part)) found.push(...part.map(String));
      between();
    } while (cursor !== '0');
    return found;
  }
}
