import type { Store } from '../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';

/** A store that is told commands in their words. */
export class Told {
  store: Store = keyStore.machine.init;
  /** For what is drawn by chance: another number for each command. */
  seed = 0;

  /** What a command says, as it is kept in the response. */
  say(...words: readonly (string | number)[]): unknown {
    this.seed += 1;
    const op = { type: 'call' as const, key: String(words[1]), words: words.map(String), seed: this.seed };
    const { value, response } = keyStore.machine.execute(this.store, op);
    this.store = value;
    if (response.type !== 'value') throw new Error(JSON.stringify(response));
    return JSON.parse(response.value ?? 'null');
  }

  /** The same where it says several texts, in whatever way. */
  list(...words: readonly (string | number)[]): readonly string[] {
    const said = this.say(...words);
    const [all] = Array.isArray(said) ? [said] : Object.values(Object(said));
    return Array.isArray(all) ? all.map(String) : [];
  }

  /** All that is found from the first cursor to the last. @param between what is done after each step */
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
