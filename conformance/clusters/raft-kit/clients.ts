/**
 * What the clients of one run have asked and been told. To them, the cluster is a register that
 * holds the last command.
 */
import { TlaError } from '../../checker/index.ts';
import { judgeHistory, type Operation, type SequentialModel } from '../linearizability/index.ts';
import type { Answer } from './nodes.ts';

/** Commands are named c1, c2 and so on, and reads r1, r2 and so on. */
export const isRead = (id: string): boolean => id.startsWith('r');

const REGISTER: SequentialModel<string, string, string> = {
  init: '',
  step: (state, id, response) => (isRead(id) ? (response === state ? state : undefined) : id),
  isRead,
  key: () => '',
};

/** Many commands that overlap make the search for an order exponential. */
const MAX_CONFIGURATIONS = 50_000;

export class Clients {
  readonly commands: string[] = [];
  private readonly history: Map<string, Operation<string, string>> = new Map();

  /** Starts a request at a position of the run. @returns its name */
  ask(type: 'submit' | 'query', position: number): string {
    const { commands, history } = this;
    const id =
      type === 'submit' ? `c${commands.length + 1}` : `r${history.size - commands.length + 1}`;
    if (type === 'submit') commands.push(id);
    history.set(id, { client: id, op: id, asked: position });
    return id;
  }

  /**
   * A client listens only to the first answer.
   * @returns whether this is the first
   * @throws TlaError
   */
  hear({ id, value }: Answer, position: number): boolean {
    const request = this.history.get(id);
    if (request === undefined)
      throw new TlaError(
        'config',
        `A node answers ${JSON.stringify(id)}, which no client has asked`,
      );
    if (request.answer === undefined)
      this.history.set(id, { ...request, answer: { at: position, response: value } });
    return request.answer === undefined;
  }

  verdict(): 'linearizable' | 'violation' | 'incomplete' {
    const all = [...this.history.values()];
    const reads = all
      .flatMap(({ op, answer }) => (isRead(op) && answer ? [answer] : []))
      .sort((a, b) => a.at - b.at);
    // A command has taken effect once a read returns it. An unanswered command that no read returns
    // explains nothing.
    const relevant = all.flatMap((request) => {
      const answer =
        request.answer ??
        reads.find(({ response, at }) => response === request.op && at >= request.asked);
      return answer === undefined ? [] : [{ ...request, answer }];
    });
    return judgeHistory(REGISTER, relevant, { limit: MAX_CONFIGURATIONS }).verdict;
  }
}
