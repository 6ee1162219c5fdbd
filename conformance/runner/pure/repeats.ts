/**
 * `events` often returns equal events in the same positions of its list. They share the meaning of
 * the first, which is costly to find. The reducer still gets each new object, because code can tell
 * it from an equal one.
 */
import { isSameEvent } from './events.ts';
import { FACTS, type Facts, type Input } from './system.ts';

export class Repeats {
  private readonly firstAt: Facts[] = [];

  /** @param make gets the first equal event in this position, if there was one */
  inputAt(position: number, event: unknown, make: (sameAs: Facts | undefined) => Input): Input {
    const earlier = this.firstAt[position];
    if (earlier !== undefined && isSameEvent(earlier.event, event)) return make(earlier);

    const input = make(undefined);
    this.firstAt[position] = input[FACTS];
    return input;
  }
}
