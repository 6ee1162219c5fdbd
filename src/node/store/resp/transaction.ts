import { type Expected, keysOf } from '../kv/operations.ts';
import {
  type Client,
  type Host,
  misread,
  type Plan,
  planned,
  refuse,
  say,
  unlessFailed,
  type Watched,
} from './plan.ts';
import * as reply from './replies.ts';

/** Transactions: `MULTI`, `EXEC` and `WATCH`, with or without scripts. */

/** No key has this mark. */
const UNKNOWN = '';

/** Returns the marks that are known so far. An unknown mark never matches. */
export function expectedOf(watched: Watched): readonly Expected[] {
  return [...watched].map(([key, mark = UNKNOWN]) => ({ key, mark }));
}

/**
 * Combines commands and scripts into one atomic plan.
 * @param answer builds the reply from the commands' replies
 * @param watched keys that must be unchanged
 */
export function atomicPlan(
  plans: readonly Plan[],
  { version, user }: Client,
  { scripts }: Host,
  answer: (answers: readonly string[]) => string,
  watched: Watched = new Map(),
): Plan {
  const ops = plans.flatMap((plan) => plan.ops);
  if (ops.some(({ type }) => type === 'scan' || type === 'size' || type === 'clear'))
    return refuse('a transaction with a script has no command that is about all keys');
  const keys = [
    ...ops.flatMap((op) => (op.type === 'time' ? [] : keysOf(op))),
    ...plans.flatMap(({ script }) => script?.keys ?? []),
  ];
  const run = async (): Promise<string> => {
    const steps = plans.map((plan) => plan.script?.step ?? plan.ops);
    const result = await scripts.run(
      { steps, expected: expectedOf(watched), rights: user?.rights },
      [...watched.keys(), ...keys],
    );
    if ('failure' in result) return result.failure;
    if ('lapsed' in result) return reply.noArray(version);
    const answers = plans.map((plan, n) => {
      const said = result.said[n] ?? [];
      return typeof said === 'string'
        ? (plan.script?.read(said) ?? said)
        : plan.answer(said, version);
    });
    return answer(answers);
  };
  return { ops: [], run, answer: () => '' };
}

const MAX_COMMANDS = 10_000;
/**
 * Bytes of a transaction as JSON. It is one entry of the log, and a longer entry may not fit into a
 * message between servers.
 */
const MAX_SIZE = 125_829_120;

/** The commands that control a transaction. */
export const BRACKETS = ['multi', 'exec', 'discard', 'watch', 'unwatch'] as const;
type Bracket = (typeof BRACKETS)[number];

/** The `MULTI` and `WATCH` state of one connection. */
export class Transaction {
  /** The commands since `MULTI`. */
  private plans: Plan[] | undefined;
  private size = 0;
  /** The limit that the transaction has passed. */
  private excess: string | undefined;
  private watched: Map<string, string | null | undefined> = new Map();
  private readonly client: Client;
  private readonly host: Host;

  constructor(client: Client, host: Host) {
    [this.client, this.host] = [client, host];
  }

  /**
   * Returns the plan for a command that controls a transaction, or `undefined` for any other
   * command.
   */
  bracket([word = '', ...args]: readonly string[]): Plan | undefined {
    const name = BRACKETS.find((known) => known === word.toLowerCase());
    if (name === undefined) return undefined;
    if (name === 'watch' ? args.length > 0 : args.length === 0) return this.run(name, args);
    const wrong = `wrong number of arguments for '${name}' command`;
    if (name !== 'exec') return this.keep(misread(wrong));
    this.end();
    return refuse(`Transaction discarded because of: ${wrong}`, 'EXECABORT');
  }

  /** Queues a plan if a transaction is open, and returns the plan to execute now. */
  keep(plan: Plan): Plan {
    if (this.plans === undefined) return plan;
    if (this.excess === undefined) {
      this.plans.push(plan);
      this.size += JSON.stringify(plan.ops).length;
      if (this.plans.length > MAX_COMMANDS)
        this.excess = `a transaction has at most ${MAX_COMMANDS} commands`;
      if (this.size > MAX_SIZE) this.excess = `a transaction has at most ${MAX_SIZE} bytes as JSON`;
    }
    if (this.excess !== undefined) return refuse(this.excess);
    return plan.aborts === true ? plan : say(reply.simple('QUEUED'));
  }

  private run(name: Bracket, args: readonly string[]): Plan {
    const { plans, watched, excess } = this;
    switch (name) {
      case 'multi':
        if (plans !== undefined) return refuse('MULTI calls can not be nested');
        this.plans = [];
        return say(reply.OK);
      case 'watch':
        return plans === undefined ? this.watch(args) : refuse('WATCH inside MULTI is not allowed');
      case 'unwatch':
        if (plans === undefined) this.watched = new Map();
        return this.keep(say(reply.OK));
      default:
        if (plans === undefined) return refuse(`${name.toUpperCase()} without MULTI`);
        this.end();
        if (name === 'discard') return say(reply.OK);
        return excess === undefined
          ? this.together(plans, watched)
          : refuse(`Transaction discarded because of: ${excess}`, 'EXECABORT');
    }
  }

  private end(): void {
    this.plans = undefined;
    this.watched = new Map();
    this.size = 0;
    this.excess = undefined;
  }

  private watch(keys: readonly string[]): Plan {
    const { watched } = this;
    const added = keys.filter((key) => !watched.has(key));
    // If reading a mark fails, it stays unknown, and the transaction is aborted.
    for (const key of added) watched.set(key, undefined);
    return planned(
      added.map((key) => ({ type: 'mark', key })),
      (responses) => {
        for (const [n, response] of responses.entries())
          watched.set(added[n] ?? '', response.type === 'value' ? response.value : undefined);
        return unlessFailed(responses, () => reply.OK);
      },
    );
  }

  /** Combines a transaction's commands into one plan. */
  private together(plans: readonly Plan[], watched: Watched): Plan {
    if (plans.some((plan) => plan.aborts === true))
      return refuse('Transaction discarded because of previous errors.', 'EXECABORT');
    if (plans.some(({ script }) => script !== undefined))
      return atomicPlan(plans, this.client, this.host, reply.array, watched);
    const ops = plans.flatMap((plan) => plan.ops);
    const [first] = watched.keys();
    // A transaction without operations still needs one to check its watched keys.
    if (ops.length === 0 && first !== undefined) ops.push({ type: 'mark', key: first });
    const groups = new Set(
      [...ops.flatMap(keysOf), ...watched.keys()].map((key) => this.host.server.groupOf(key)),
    );
    if (groups.size > 1) return refuse('the keys are not all in one group', 'CROSSSLOT');
    return {
      ops,
      ...(first !== undefined && { watched }),
      answer: (responses, version) => {
        let at = 0;
        const answers = plans.map((plan) => {
          const own = responses.slice(at, at + plan.ops.length);
          at += own.length;
          return plan.answer(own, version);
        });
        return reply.array(answers);
      },
    };
  }
}
