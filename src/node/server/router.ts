import { asGiven } from '../../core/assert.ts';
import { type Application, whyNotSend } from './contract/application.ts';
import type { Settings } from './contract/server.ts';
import type { Membership } from './membership/membership.ts';
import type { Control } from './monitoring/control.ts';
import type { Reports } from './monitoring/reports.ts';
import type { Rollbacks } from './recovery/rollbacks.ts';
import type { Cuts } from './requests/consistent-cuts.ts';
import type { Group } from './requests/group.ts';
import type { Versions } from './upgrades/versions.ts';
import type { Envelope } from './world/envelope.ts';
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
  readonly rollbacks: Rollbacks;
  readonly cuts: Cuts<V>;
  readonly membership: Membership;
  readonly control: Control;
}

/**
 * Passes each envelope that arrives to its component, and collects the envelopes for other servers.
 */
export class Router<V, O, R> {
  readonly counts = { sent: 0, received: 0, dropped: 0 };
  private readonly server: Components<V, O, R>;
  private outbox: Map<string, Envelope[]> = new Map();

  constructor(server: Components<V, O, R>) {
    this.server = server;
  }

  receive(from: string, envelopes: readonly Envelope[]): void {
    this.counts.received += envelopes.length;
    for (const envelope of envelopes) this.take(from, envelope);
  }

  /** Keeps an envelope until the next `post`. */
  queue(to: string, envelope: Envelope): void {
    this.server.control.sent(to, envelope);
    const waiting = this.outbox.get(to);
    if (waiting === undefined) this.outbox.set(to, [envelope]);
    else waiting.push(envelope);
  }

  post(): void {
    if (this.outbox.size === 0) return;
    const mail = this.outbox;
    this.outbox = new Map();
    for (const [to, all] of mail) this.transmit(to, all);
  }

  transmit(to: string, all: readonly Envelope[]): void {
    const envelopes = this.server.versions?.outgoing(to, all) ?? all;
    if (envelopes.length === 0) return;
    this.counts.sent += envelopes.length;
    const { stamp } = this.server.rollbacks;
    const announcement = this.server.versions?.announcement;
    const marked = envelopes.map((envelope) => ({ stamp, ...announcement, ...envelope }));
    this.server.world.send(to, marked);
  }

  /** Checks a command that bypasses this server's gateway. */
  whyNotAppend(op: O): string | undefined {
    const refusal = whyNotSend(op, { decode: this.server.app.decode, isRead: () => false });
    if (refusal !== undefined) return refusal;
    const admission =
      this.server.versions?.admit('command', op, this.server.settings.self) ?? 'send';
    if (admission === 'wait')
      return 'it was not executed: the versions of the other members are not known yet';
    return admission === 'send' ? undefined : admission.refusal;
  }

  /** Routes an envelope to its handler. The application decodes operations and responses. */
  private take(from: string, envelope: Envelope): void {
    const { app, groups, firstGroup, versions, reports, rollbacks, cuts, membership, control } =
      this.server;
    const group = groups[envelope.group];
    const drop = (): void => {
      this.counts.dropped += 1;
    };
    const isProbe = versions?.heard(from, envelope) === true;
    const isDigests = firstGroup.digests?.disputes.heard(from, envelope) === true;
    if (rollbacks.heard(from, envelope) || isProbe || isDigests || reports.heard(from, envelope))
      return;
    if (group === undefined) return drop();
    if (control.heard(from, envelope)) return;
    switch (envelope.kind) {
      case 'protocol':
        return group.receive(from, envelope);
      case 'offer':
      case 'fetch':
      case 'chunk':
        return group.snapshots.receive(from, envelope) ? undefined : drop();
      case 'request': {
        if (cuts.surveys.request(from, envelope) || membership.request(from, envelope)) return;
        const { request } = envelope;
        if (request.type === 'RegisterRequest') return group.request(from, request);
        const op = app.decode(request.op);
        // Older releases send commands unchecked. The sender gets no refusal, because another
        // leader may have accepted the same command.
        if (
          op === undefined ||
          (request.type === 'CommandRequest' && this.whyNotAppend(op) !== undefined)
        )
          return drop();
        return group.request(from, { ...request, op });
      }
      case 'reply': {
        if (cuts.surveys.reply(envelope) || membership.reply(envelope)) return;
        const { reply } = envelope;
        if (reply.type !== 'Answer') return group.reply(reply);
        if (envelope.failure !== undefined)
          return group.gateway.failed(reply.client, reply.serial, envelope.failure);
        if (envelope.isVoid === true)
          return group.reply({ ...reply, response: asGiven(undefined) });
        const response = app.decodeResponse(reply.response);
        return response === undefined ? drop() : group.reply({ ...reply, response });
      }
      case 'refusal':
        return group.refusal(from, envelope);
    }
  }
}
