/** Runs the nodes of a pure binding, and carries their messages. */
import { getOrCompute, isAnyPromise, listOf, uniqueBy } from '../../support/index.ts';
import { typedAs } from '../compare/cast.ts';
import { Recent } from '../compare/recent.ts';
import { Canonical } from './canonical.ts';
import { each } from './each.ts';
import { addressOf, type Envelope, type InFlight, Network } from './network.ts';
import type { AnyClusterOptions, AnyNodeCode } from './options.ts';
import { Repeats } from './repeats.ts';
import type { Setting } from './setting.ts';
import {
  type Cause,
  FACTS,
  type Facts,
  type Input,
  isObject,
  type Owner,
  type System,
  typeOf,
  valueText,
} from './system.ts';

export interface ClusterState<S = unknown> {
  readonly nodes: Readonly<Record<string, S>>;
  readonly network: InFlight;
}

interface Member {
  readonly name: string;
  /** The name as the binding has given it, which may be a number. */
  readonly id: string | number;
  readonly role: string;
  readonly code: AnyNodeCode;
  readonly owner: Owner;
  /** The inputs of its own, for each of its states. */
  readonly own: Recent<readonly Input[]>;
  readonly repeats: Repeats;
}

/** What a node does with an event. It is null if nothing happens. */
type Effect = { readonly state: unknown; readonly sent: readonly Envelope[] } | null;

/** Where an event comes from: a message, or else the node's own list. */
interface Origin extends Pick<Facts, 'sameAs'> {
  readonly envelope?: Envelope;
  /** True if the message gives the node further events. */
  readonly isOneOfSeveral?: boolean;
}

interface NodeFacts extends Facts {
  readonly member: Member;
  readonly envelope: Envelope | undefined;
  /** Where the message is in the network, if it is not the head of its queue. */
  readonly position?: number;
  call(state: unknown, event: unknown): unknown;
  /** Most steps leave a node as it was, so its reducer gets the same arguments again and again. */
  readonly effects: Recent<Effect>;
}

interface NetworkFacts extends Facts {
  readonly after: InFlight;
}

/** The type of the event for a restart. */
const RESTART = 'Restart';

export class Cluster implements System {
  readonly readsState = false;
  readonly listsByState: boolean;
  private readonly options: AnyClusterOptions;
  private readonly setting: Setting;
  /** Whether a result that changes nothing is still a step. */
  private readonly isStrict: boolean;
  private readonly roles: ReturnType<AnyClusterOptions['roles']>;
  private readonly members: readonly Member[];
  private readonly network: Network;
  private readonly deliveries: WeakMap<Envelope, readonly Input[]> = new WeakMap();
  private readonly messages: Recent<readonly unknown[]> = new Recent();
  private readonly arrivals: Recent<readonly Input[]> = new Recent();
  private readonly handled: Set<string> = new Set();
  private readonly canonical: Canonical = new Canonical();

  /** @throws BindingError */
  constructor(options: AnyClusterOptions, setting: Setting) {
    this.options = options;
    this.setting = setting;
    this.isStrict = options.relation === 'identical';
    this.network = new Network(options.network ?? 'history');
    this.roles = options.roles(setting.constants);
    this.members = Object.entries(this.roles ?? {}).flatMap(([role, given]) => {
      if (given?.code === undefined)
        throw setting.problem('roles', `roles.${role} must be a result of role(names, { ... })`);
      const { names, code } = given;
      return [names].flat().map((id): Member => {
        const owner: Owner = {
          role,
          node: typeof names === 'object' ? id : undefined,
          steps: typedAs(code.steps),
          beforeState: 2,
          handled: this.network.kind === 'history' ? this.handled : undefined,
          argumentsIn: (state) => [id, typedAs<ClusterState>(state).nodes[id]],
        };
        return {
          name: String(id),
          id,
          role,
          code,
          owner,
          own: new Recent(),
          repeats: new Repeats(),
        };
      });
    });
    this.listsByState = this.members.some(({ code }) => typeof code.events === 'function');

    const names = this.members.map(({ name }) => name);
    const repeated = names.find((name, i) => names.indexOf(name) < i);
    if (repeated !== undefined) throw setting.problem('roles', `two nodes are called ${repeated}`);
    if (names.length === 0) throw setting.problem('roles', 'roles returns no node');
  }

  init(): readonly ClusterState[] {
    const states = this.setting.initialStates().map((first) => ({
      nodes: Object.fromEntries(
        this.members.map((one) => [one.name, one.code.init(one.id, first)]),
      ),
      network: this.networkOf(this.options.messages?.(this.setting.constants, first) ?? []),
    }));
    return uniqueBy(states, (state) => this.canonical.hash.keyOf(state));
  }

  /** A network with messages that no step has sent. */
  private networkOf(messages: readonly unknown[]): InFlight {
    const envelopes = messages.map((message) =>
      this.network.envelopeOf(String(isObject(message) && message.from), this.addressed(message)),
    );
    return this.network.with([], envelopes);
  }

  read({ nodes, network }: ClusterState): unknown {
    const byRole = each(this.roles, ({ names }) =>
      typeof names === 'object' ? each(names, (name) => nodes[name]) : nodes[names],
    );

    // The same list lets the conversion reuse its result.
    const messages = this.messages.get(network) ?? network.map(({ message }) => message);
    this.messages.set(network, messages);
    return this.options.read(byRole, messages, this.setting.constants);
  }

  actions({ nodes, network }: ClusterState): readonly Input[] {
    const inputs: Input[] = [];
    for (const member of this.members) inputs.push(...this.ownInputs(member, nodes[member.name]));

    const arrivals =
      this.arrivals.get(network) ??
      this.network.deliverable(network).flatMap((envelope) => this.deliveriesOf(envelope));
    this.arrivals.set(network, arrivals);
    return inputs.concat(arrivals);
  }

  private ownInputs(member: Member, state: unknown): readonly Input[] {
    const { events = [], restart } = member.code;
    const key = typeof events === 'function' ? state : member;
    const known = isObject(key) ? member.own.get(key) : undefined;
    if (known !== undefined) return known;

    const listed = typeof events === 'function' ? events(state, member.id) : events;
    const inputs = [
      ...Array.from(listed, (event, position) =>
        member.repeats.inputAt(position, event, (sameAs) =>
          this.inputOf(member, event, { sameAs }),
        ),
      ),
      ...(restart === undefined ? [] : [this.restartOf(member, restart)]),
    ];
    if (isObject(key)) member.own.set(key, inputs);
    return inputs;
  }

  private deliveriesOf(envelope: Envelope): readonly Input[] {
    const { message } = envelope;
    return getOrCompute(this.deliveries, envelope, () =>
      this.members
        .filter(({ name }) => name === (addressOf(message) ?? name))
        .flatMap((member) => {
          const { receive } = member.code;
          const events = receive === undefined ? [message] : [receive(message, member.id)].flat();
          return events
            .filter((event) => event !== undefined)
            .map((event) =>
              this.inputOf(member, event, { envelope, isOneOfSeveral: events.length > 1 }),
            );
        }),
    );
  }

  private inputOf(member: Member, event: unknown, origin: Origin): Input {
    const { envelope, isOneOfSeveral, sameAs } = origin;
    const { name: node, role, code, owner } = member;
    const isOfMessage = envelope !== undefined && !isOneOfSeveral;
    const type = isOfMessage ? typeOf(envelope.message, 'message') : typeOf(event, 'event');
    const facts: NodeFacts = {
      cause: envelope === undefined ? 'event' : 'message',
      node,
      event,
      kind: `${role} ${type}`,
      owner,
      sameAs,
      fixed: undefined,
      text: () =>
        isOfMessage
          ? `${node} receives ${valueText(envelope.message)}`
          : `${node} handles ${valueText(event)}`,
      member,
      envelope,
      call: (state, given) => code.step(state, given),
      effects: new Recent(),
    };
    // Long random walks take an object with a `type` for a message (wide/action-info.ts).
    const { type: _, ...fields } = isObject(event) && !isOfMessage ? event : { type };
    const details = isObject(event) || event === type ? fields : event;
    return typedAs({ type, node, message: envelope?.message, details, [FACTS]: facts });
  }

  private restartOf(member: Member, restart: NonNullable<AnyNodeCode['restart']>): Input {
    const { name: node, id, role, owner } = member;
    // A function for all events need not expect a restart that its name explains.
    const isExplained =
      typeof owner.steps === 'function' && this.setting.labels.some(({ name }) => name === RESTART);
    const facts: NodeFacts = {
      cause: 'event',
      node,
      event: { type: RESTART },
      kind: `${role} ${RESTART}`,
      owner: isExplained ? { ...owner, steps: undefined } : owner,
      fixed: undefined,
      text: () => `${node} restarts`,
      member,
      envelope: undefined,
      call: (state) => ({ state: restart(state, id) }),
      effects: new Recent(),
    };
    // A node that keeps all its state on disk rightly shows no effect.
    this.handled.add(facts.kind);
    return typedAs({ type: RESTART, node, [FACTS]: facts });
  }

  next(state: ClusterState, { [FACTS]: given }: Input): ClusterState | undefined {
    const facts = typedAs<NodeFacts | NetworkFacts>(given);
    if ('after' in facts) return { nodes: state.nodes, network: facts.after };

    const { member, envelope, position } = facts;
    const before = state.nodes[member.name];
    const effect = this.effectOf(facts, before);
    if (effect === null) return undefined;

    const left = envelope
      ? this.network.afterDelivery(state.network, envelope, position)
      : state.network;
    const changed = this.network.with(left, effect.sent);
    const network = changed === state.network ? changed : this.canonical.of(changed);
    if (effect.state !== before)
      return { nodes: { ...state.nodes, [member.name]: effect.state }, network };
    if (network !== state.network) return { nodes: state.nodes, network };
    return this.isStrict ? state : undefined;
  }

  private effectOf(facts: NodeFacts, state: unknown): Effect {
    if (!isObject(state)) return this.run(facts, state);

    let effect = facts.effects.get(state);
    if (effect === undefined) {
      effect = this.run(facts, state);
      facts.effects.set(state, effect);
    }
    return effect;
  }

  private run(facts: NodeFacts, before: unknown): Effect {
    const { name, role } = facts.member;
    const result = facts.call(before, facts.event);
    if (result === undefined || result === before) return null;

    const { state, messages = [] } = this.checked(role, result);
    const sent = messages.map((message) => this.network.envelopeOf(name, this.addressed(message)));
    // A reducer may return a copy of its state for an event that it ignores.
    const after = state === before ? state : this.canonical.of(state);
    const isSame = after === before || after === this.canonical.of(before);
    if (!isSame || sent.length > 0) this.handled.add(facts.kind);
    return isSame && sent.length === 0 && !this.isStrict
      ? null
      : { state: isSame ? before : after, sent };
  }

  private checked(
    role: string,
    result: unknown,
  ): { readonly state: unknown; readonly messages?: readonly unknown[] } {
    // An unhandled rejection would end the process before the message is printed.
    if (isAnyPromise(result)) result.catch(() => undefined);
    const fields = isObject(result) ? Object.keys(result) : [];
    // With another name for the messages, the node would seem to send none.
    const hasMessages = isObject(result) && (Array.isArray(result.messages) || fields.length === 1);
    if (fields.includes('state') && hasMessages) return typedAs(result);

    const found = isObject(result) ? `{ ${fields.join(', ')} }` : String(result);
    throw this.setting.problem(
      'roles',
      `the \`step\` of ${role} must return { state, messages } or undefined, but it returns ${isAnyPromise(result) ? 'a promise' : found}`,
    );
  }

  private addressed(message: unknown): unknown {
    const to = addressOf(message);
    if (to === undefined && this.network.hasQueues)
      throw this.setting.problem(
        'network',
        `${valueText(message)} needs a field \`to\` with its receiver, because the network has queues`,
      );

    const names = this.members.map(({ name }) => name);
    if (to === undefined || names.includes(to)) return message;
    throw new Error(`${valueText(message)} is sent to ${to}, but the nodes are ${listOf(names)}`);
  }

  networkInputs(state: ClusterState, isStepLeft: boolean): readonly Input[] {
    const { network } = this;
    const isHistory = network.kind === 'history';
    const ignored = (isHistory ? [] : network.deliverable(state.network)).filter((envelope) =>
      this.deliveriesOf(envelope).every((input) => this.ignores(state, input)),
    );
    // A history seldom loses a message, and trying that for each would double the work.
    const faults = isHistory && !isStepLeft ? [] : [...network.faults(state.network)];
    const queued = isStepLeft ? network.queued(state.network) : [];
    return [
      ...queued.flatMap(([position, envelope]) =>
        this.deliveriesOf(envelope).map((input) => overtaking(input, position)),
      ),
      ...ignored.map((one) =>
        networkInput('discard', 'discards', one, network.afterDelivery(state.network, one)),
      ),
      ...faults.map(([verb, envelope, after]) => networkInput('fault', verb, envelope, after)),
    ];
  }

  private ignores({ nodes }: ClusterState, input: Input): boolean {
    const facts = typedAs<NodeFacts>(input[FACTS]);
    try {
      return this.effectOf(facts, nodes[facts.member.name]) === null;
    } catch {
      // The delivery itself reports the error.
      return false;
    }
  }

  repeat({ nodes }: ClusterState, input: Input, wrap: (x: unknown) => unknown): void {
    const facts = typedAs<NodeFacts | NetworkFacts>(input[FACTS]);
    if ('call' in facts) facts.call(wrap(nodes[facts.member.name]), wrap(facts.event));
  }
}

function overtaking(input: Input, position: number): Input {
  const facts = input[FACTS];
  const text = (): string => `${facts.text()} out of order`;
  return typedAs({
    ...input,
    position,
    [FACTS]: { ...facts, cause: 'overtaking', position, text },
  });
}

function networkInput(cause: Cause, verb: string, { message }: Envelope, after: InFlight): Input {
  const facts: NetworkFacts = {
    cause,
    node: undefined,
    event: message,
    kind: verb,
    owner: undefined,
    fixed: undefined,
    text: () =>
      cause === 'discard'
        ? `${addressOf(message) ?? 'each node'} ignores ${valueText(message)}`
        : `the network ${verb} ${valueText(message)}`,
    after,
  };
  return typedAs({ type: verb, message, [FACTS]: facts });
}
