import { RejectedError, type StateMachine } from 'lockstep-consensus';

export interface Command {
  readonly verb: 'add' | 'done';
  readonly item: string;
}

/**
 * A to-do list. Every member runs `apply` for every command, so it depends only on its arguments.
 */
export const list: StateMachine<readonly string[], Command> = {
  initial: [],
  apply(items, { verb, item }) {
    switch (verb) {
      case 'add':
        return { state: [...items, item] };
      case 'done':
        if (!items.includes(item)) throw new RejectedError(`${item} is not on the list`);
        return { state: items.filter((other) => other !== item) };
      default:
        // A newer version may know this command. To reject it here would make the members differ.
        throw new Error(`unknown command ${verb}: upgrade this member`);
    }
  },
};
