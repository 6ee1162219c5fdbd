import {
  type Answer,
  actions,
  type ClientConfig,
  type ClientMessage,
  type ClientState,
  type LoggedRequest,
  NO_SESSION,
  type ReadRequest,
  type RegisterReply,
  type Reply,
  registerRequest,
  type Serial,
  type SessionExpired,
} from '../../../client/index.ts';
import type { GatewaySettings, Result } from '../contract/server.ts';

/**
 * The server's built-in client, which submits operations for callers that have no session
 * (spec/client/ClientSessions.tla, with many operations outstanding). It sends requests to the
 * leader, and resends them with the same serial numbers when the leader changes or does not answer.
 *
 * The gateway does no I/O. The group collects its requests with `requests`, and delivers replies
 * with `answered`.
 */

/** A client's request to a leader. */
export type Request<O> = LoggedRequest<O> | ReadRequest<O>;

/** Whether an operation may be sent to the leader now. */
export type Admission = 'send' | 'wait' | { readonly refusal: string };

export type Admit<O> = (kind: 'command' | 'read', op: O, leader: string) => Admission;

/** Cancels an unsent operation, which then gets no answer. Returns false if it was already sent. */
export type Withdraw = () => boolean;

interface Waiting<T> {
  readonly kind: 'command' | 'read';
  readonly deadline: number;
  readonly done: (result: Result<T>) => void;
}

interface Queued<O, R> extends Waiting<R> {
  readonly op: O;
}

interface Relayed<O, R> extends Waiting<Reply<R>> {
  readonly request: LoggedRequest<O>;
}

/** The refusal of an operation during a planned stop. */
export const STOPPING = 'it was not executed: this server is stopping';
const LATE = {
  command: 'it was not executed: no server led the group in time',
  read: 'no server led the group in time',
  unknown: 'nobody can say whether it was executed: it was sent, and no answer came in time',
};
const GONE = 'nobody can say whether it was executed: the session that it was sent under is gone';

/** The key that matches a reply to its request. */
function keyOf(m: LoggedRequest<unknown> | RegisterReply | Answer<unknown>): string {
  return m.type === 'RegisterRequest' || m.type === 'RegisterReply'
    ? `${m.client} `
    : `${m.client} ${m.serial}`;
}

export class Gateway<O, R> {
  private readonly settings: GatewaySettings;
  private readonly config: ClientConfig;
  private readonly keepAlive: number;
  private readonly admit: Admit<O>;
  private readonly waiting: Map<Serial, Waiting<R>> = new Map();
  private readonly relayed: Map<string, Relayed<O, R>> = new Map();
  /** When each request was last sent, by its serial number or its key. */
  private readonly asked: Map<Serial | string, number> = new Map();
  private queue: Queued<O, R>[] = [];
  /** Requests for the target that the group has not fetched yet. */
  private outgoing: Request<O>[] = [];
  private state: ClientState<O> = { role: 'client', session: NO_SESSION, next: 1, outstanding: [] };
  /** The leader to which all outstanding requests were sent. */
  private target: string | undefined;
  /**
   * The leader that a refusing server named. The hint expires, because it may be wrong or stale.
   */
  private hint:
    | { readonly refused: string; readonly leader: string; readonly until: number }
    | undefined;
  private lookedAt = 0;
  private gaveUpAt = 0;
  private renewedAt = 0;
  private registering = false;

  /**
   * @param keepAlive milliseconds without a command after which the gateway asks for its session
   *   again, which renews it
   */
  constructor(settings: GatewaySettings, keepAlive: number, admit: Admit<O>) {
    this.settings = settings;
    this.admit = admit;
    this.keepAlive = keepAlive;
    this.config = { window: settings.window, retries: true };
  }

  /** The number of operations that are not answered yet. */
  get pending(): number {
    return this.queue.length + this.waiting.size + this.relayed.size;
  }

  /** Queues an operation for a client without a session. */
  submit(
    kind: 'command' | 'read',
    op: O,
    done: (result: Result<R>) => void,
    deadline: number,
  ): Withdraw {
    const queued = { kind, op, done, deadline };
    this.queue.push(queued);
    return () => {
      const { length } = this.queue;
      this.queue = this.queue.filter((q) => q !== queued);
      return this.queue.length < length;
    };
  }

  /** Forwards a request for a client that has its own session. */
  relay(request: LoggedRequest<O>, done: (result: Result<Reply<R>>) => void, now: number): void {
    const key = keyOf(request);
    const before = this.relayed.get(key);
    this.relayed.set(key, {
      kind: 'command',
      request,
      done,
      deadline: now + this.settings.patience,
    });
    this.asked.set(key, now);
    before?.done({ type: 'unknown', message: 'the same request was made once more' });
    this.send(request);
  }

  /** Returns the requests to send now. There are none while no leader is known. */
  requests(leader: string | undefined, now: number): readonly Request<O>[] {
    const { retry, patience } = this.settings;
    if (now - this.gaveUpAt >= patience / 50) {
      this.gaveUpAt = now;
      this.giveUp(now, LATE);
    }
    if (leader !== this.target) {
      this.target = leader;
      this.outgoing = [];
      if (leader !== undefined) this.askAgain(now, now);
    } else if (leader !== undefined && now - this.lookedAt >= retry / 2)
      this.askAgain(now, now - retry);
    if (leader !== undefined && this.queue.length > 0) this.sendQueued(leader, now);
    if (this.state.session !== NO_SESSION && now - this.renewedAt >= this.keepAlive) {
      this.renewedAt = now;
      this.send(registerRequest(this.settings.client));
    }
    const { outgoing } = this;
    if (outgoing.length > 0) this.outgoing = [];
    return outgoing;
  }

  /** Handles a leader's reply to the gateway's own request or to a forwarded one. */
  answered(reply: Reply<R>): void {
    if (reply.type === 'SessionExpired') this.expired(reply);
    else if (reply.client === this.settings.client) this.ownAnswered(reply);
    else {
      const key = keyOf(reply);
      const w = this.relayed.get(key);
      this.forget(key);
      w?.done({ type: 'done', response: reply });
    }
  }

  /** The leader could not answer a read. */
  failed(client: string, serial: Serial, message: string): void {
    const w = client === this.settings.client ? this.waiting.get(serial) : undefined;
    if (w?.kind !== 'read') return;
    this.abandon(serial);
    w.done({ type: 'timeout', message });
  }

  /**
   * Handles a refusal from a server that is not the leader.
   * @param leader the leader that this server names instead
   */
  refused(refused: string, leader: string | undefined, now: number): void {
    this.target = undefined;
    this.hint =
      leader === undefined ? undefined : { refused, leader, until: now + this.settings.retry };
  }

  /**
   * Chooses the server to send requests to. A hint overrides `leader`, which may be a server that
   * has since left the group.
   */
  whom(leader: string | undefined, now: number): string | undefined {
    const { hint } = this;
    return hint !== undefined && hint.refused === leader && now < hint.until ? hint.leader : leader;
  }

  /**
   * Refuses the operations that cannot have had an effect: reads, and commands that were never
   * sent.
   */
  refuseUnsent(message: string): void {
    for (const q of this.queue.splice(0)) q.done({ type: 'timeout', message });
    for (const serial of [...this.waiting.keys()])
      this.failed(this.settings.client, serial, message);
  }

  /** Times out overdue operations while the server knows why they get no answer. */
  blocked(now: number, cause: string): void {
    const unknown = `nobody can say whether it was executed: ${cause}`;
    this.giveUp(now, { read: cause, command: `it was not executed: ${cause}`, unknown });
  }

  /** Answers all pending operations with `stopped`. */
  stop(message: string): void {
    const all = [...this.queue, ...this.waiting.values(), ...this.relayed.values()];
    this.queue = [];
    this.waiting.clear();
    this.relayed.clear();
    for (const w of all) w.done({ type: 'stopped', message });
  }

  private act(outcome: ReturnType<typeof actions.SendRead<O>>): boolean {
    if (outcome === undefined) return false;
    this.state = outcome.state;
    for (const m of outcome.send) this.send(m);
    return true;
  }

  private send(m: ClientMessage<O, never>): void {
    const isRequest =
      m.type === 'RegisterRequest' || m.type === 'CommandRequest' || m.type === 'ReadRequest';
    if (this.target !== undefined && isRequest) this.outgoing.push(m);
  }

  private register(): void {
    this.registering = true;
    this.act(actions.Register(this.config, this.settings.client, this.state));
  }

  /** Resends the requests that were last sent at or before the time `before`. */
  private askAgain(now: number, before: number): void {
    this.lookedAt = now;
    const { client } = this.settings;
    if (this.registering && this.isOld(client, now, before)) this.register();
    for (const { serial } of this.state.outstanding) {
      if (this.isOld(serial, now, before))
        this.act(actions.Retry(this.config, client, this.state, serial));
    }
    for (const [key, { request }] of this.relayed)
      if (this.isOld(key, now, before)) this.send(request);
  }

  private isOld(key: Serial | string, now: number, before: number): boolean {
    if ((this.asked.get(key) ?? before) > before) return false;
    this.asked.set(key, now);
    return true;
  }

  private forget(key: Serial | string): void {
    this.asked.delete(key);
    if (typeof key === 'number') this.waiting.delete(key);
    else this.relayed.delete(key);
  }

  private sendQueued(leader: string, now: number): void {
    const { client } = this.settings;
    const left: Queued<O, R>[] = [];
    const refused: (readonly [Queued<O, R>, string])[] = [];
    for (const q of this.queue) {
      const admission = this.admit(q.kind, q.op, leader);
      const serial = this.state.next;
      const send = q.kind === 'read' ? actions.SendRead<O> : actions.SendCommand<O>;
      if (typeof admission === 'object') refused.push([q, admission.refusal]);
      else if (admission === 'wait' || !this.act(send(this.config, client, this.state, q.op)))
        left.push(q);
      else {
        this.waiting.set(serial, q);
        this.asked.set(serial, now);
        if (q.kind === 'command') this.renewedAt = now;
      }
    }
    this.queue = left;
    for (const [q, message] of refused) q.done({ type: 'timeout', message });
    if (
      this.registering ||
      this.state.session !== NO_SESSION ||
      !left.some((q) => q.kind === 'command')
    )
      return;
    this.asked.set(client, now);
    this.register();
  }

  /**
   * Times out overdue operations. An overdue read is dropped. A command that was sent stays
   * outstanding, because it may have been executed.
   */
  private giveUp(now: number, messages: typeof LATE): void {
    const isLate = (w: { readonly deadline: number }): boolean => w.deadline <= now;
    if (this.queue.some(isLate)) {
      const late = this.queue.filter(isLate);
      this.queue = this.queue.filter((q) => !isLate(q));
      for (const q of late) q.done({ type: 'timeout', message: messages[q.kind] });
    }
    for (const [serial, w] of this.waiting) {
      if (!isLate(w)) continue;
      this.waiting.delete(serial);
      if (w.kind === 'read') this.abandon(serial);
      w.done(
        w.kind === 'read'
          ? { type: 'timeout', message: messages.read }
          : { type: 'unknown', message: messages.unknown },
      );
    }
    for (const [key, w] of this.relayed) {
      if (!isLate(w)) continue;
      this.forget(key);
      w.done({ type: 'unknown', message: messages.unknown });
    }
  }

  private abandon(serial: Serial): void {
    this.state = {
      ...this.state,
      outstanding: this.state.outstanding.filter((o) => o.serial !== serial),
    };
    this.forget(serial);
  }

  private ownAnswered(m: RegisterReply | Answer<R>): void {
    if (m.type === 'RegisterReply') {
      this.registering = false;
      this.asked.delete(this.settings.client);
      this.act(actions.ReceiveSession(this.state, m));
      return;
    }
    this.act(actions.ReceiveAnswer(this.state, m));
    const w = this.waiting.get(m.serial);
    this.forget(m.serial);
    w?.done({ type: 'done', response: m.response });
  }

  private expired(m: SessionExpired): void {
    if (m.client !== this.settings.client) {
      for (const [key, w] of this.relayed) {
        const { request } = w;
        if (
          request.type !== 'CommandRequest' ||
          request.client !== m.client ||
          request.session !== m.session
        )
          continue;
        this.forget(key);
        w.done({ type: 'done', response: m });
      }
      return;
    }
    this.act(actions.ReceiveExpired(this.state, m));
    const kept = new Set(this.state.outstanding.map((o) => o.serial));
    for (const [serial, w] of this.waiting) {
      if (kept.has(serial)) continue;
      this.forget(serial);
      w.done({ type: 'unknown', message: GONE });
    }
  }
}
