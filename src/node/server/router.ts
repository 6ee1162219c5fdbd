import { asGiven } from '../../core/assert.ts';
import { type Application, whyNotSend } from './contract/application.ts';
import type { Settings } from './contract/server.ts';
import type { Membership } from './membership/membership.ts';
import type { Control } from './monitoring/control.ts';
import type { Reports } from './monitoring/reports.ts';
import type { Rollbacks } from './recovery/rollbacks.ts';
import type { Cuts } from './requests/consistent-cuts.ts';
import type { Group } from './requests/group.ts';
import { type Dates, isDated } from './time/dates.ts';
import type { Versions } from './upgrades/versions.ts';
import type { Envelope, ReplyEnvelope, RequestEnvelope } from './world/envelope.ts';
import { type PeerMessage, toEnvelope, toMessage } from './world/messages.ts';
import type { World } from './world/world.ts';

/** The components of one server. */
export interface Components<V, O, R> {
  readonly settings: Settings;
  readonly world: World;
  readonly app: Application<V, O, R>;
  readonly groups: readonly Group<V, O, R>[];
  /** A member of the library has no other group. */
  readonly firstGroup: Group<V, O, R>;
  readonly versions: Versions<V, O> | undefined;
  readonly reports: Reports;
  readonly dates: Dates;
  readonly rollbacks: Rollbacks;
  readonly cuts: Cuts<V>;
  readonly membership: Membership;
  readonly control: Control;
}

/**
 * Passes each message that arrives to its component, and collects the messages for other servers.
 */
export class Router<V, O, R> {
  readonly counts = { sent: 0, received: 0, dropped: 0 };
  private readonly server: Components<V, O, R>;
  private outbox: Map<string, PeerMessage[]> = new Map();

  constructor(server: Components<V, O, R>) {
    this.server = server;
  }

  receive(from: string, envelopes: readonly Envelope[]): void {
    this.counts.received += envelopes.length;
    for (const envelope of envelopes) this.take(from, toMessage(envelope));
  }

  /** Keeps a message until the next `post`. */
  queue(to: string, message: PeerMessage): void {
    if ('group' in message) this.server.control.sent(to, message);
    const waiting = this.outbox.get(to);
    if (waiting === undefined) this.outbox.set(to, [message]);
    else waiting.push(message);
  }

  post(): void {
    if (this.outbox.size === 0) return;
    const mail = this.outbox;
    this.outbox = new Map();
    for (const [to, all] of mail) this.transmit(to, all);
  }

  transmit(to: string, all: readonly PeerMessage[]): void {
    const messages = this.server.versions?.outgoing(to, all) ?? all;
    if (messages.length === 0) return;
    this.counts.sent += messages.length;
    const { stamp } = this.server.rollbacks;
    const announcement = this.server.versions?.announcement;
    const date = this.server.world.time();
    const marked = messages.map((message) =>
      isDated(message)
        ? { stamp, date, ...announcement, ...toEnvelope(message) }
        : { stamp, ...announcement, ...toEnvelope(message) },
    );
    this.server.world.send(to, marked);
  }

  /** Checks a command that bypasses this server's gateway. */
  whyNotAppend(op: O): string | undefined {
    const refusal = whyNotSend(op, { decode: this.server.app.decode, isRead: () => false });
    if (refusal !== undefined) return refusal;
    const admission =
      this.server.versions?.admit('command', op, this.server.settings.self) ?? 'send';
    if (admission === 'wait')
      return 'it was not executed: the versions of the other servers are not known yet';
    return admission === 'send' ? undefined : admission.refusal;
  }

  /** Routes a message to its handler. */
  private take(from: string, message: PeerMessage): void {
    const { groups, firstGroup, versions, reports, rollbacks, control, dates } = this.server;
    if (message.date !== undefined) dates.heard(from, message.date);
    const isCensus = versions?.heard(from, message) === true;
    const isChecksums = firstGroup.checksums?.disputes.heard(from, message) === true;
    if (rollbacks.heard(from, message) || isCensus || isChecksums || reports.heard(from, message))
      return;
    if (!('group' in message)) return this.drop();
    const group = groups[message.group];
    if (group === undefined) return this.drop();
    if (control.heard(from, message)) return;
    switch (message.kind) {
      case 'protocol':
        return group.receive(from, message);
      case 'offer':
      case 'fetch':
      case 'chunk':
        return group.snapshots.receive(from, message) ? undefined : this.drop();
      case 'request':
        return this.takeRequest(from, group, message);
      case 'reply':
        return this.takeReply(group, message);
      case 'refusal':
        return group.refusal(from, message.leader);
      case 'removed':
      case 'deaf':
        return group.notice(from, message.kind);
    }
  }

  private takeRequest(from: string, group: Group<V, O, R>, message: RequestEnvelope): void {
    const { app, cuts, membership } = this.server;
    if (cuts.surveys.request(from, message) || membership.request(from, message)) return;
    const { request } = message;
    if (request.type === 'RegisterRequest') return group.request(from, request);
    const op = app.decode(request.op);
    // An application without log formats sends commands unchecked. The sender gets no refusal,
    // because another leader may have accepted the same command.
    if (
      op === undefined ||
      (request.type === 'CommandRequest' && this.whyNotAppend(op) !== undefined)
    )
      return this.drop();
    return group.request(from, { ...request, op });
  }

  private takeReply(group: Group<V, O, R>, message: ReplyEnvelope): void {
    const { app, cuts, membership } = this.server;
    if (cuts.surveys.reply(message) || membership.reply(message)) return;
    const { reply } = message;
    if (reply.type !== 'Answer') return group.reply(reply);
    if (message.failure !== undefined)
      return group.gateway.failed(reply.client, reply.serial, message.failure);
    if (message.isVoid === true) return group.reply({ ...reply, response: asGiven(undefined) });
    const response = app.decodeResponse(reply.response);
    return response === undefined ? this.drop() : group.reply({ ...reply, response });
  }

  private drop(): void {
    this.counts.dropped += 1;
  }
}
