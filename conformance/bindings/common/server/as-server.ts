/**
 * Makes a model use a protocol as a server does.
 *
 * A model differs from a server in ways that the specification cannot see. Its configuration has
 * `bounds`, so a branch for their absence never runs. Its processes share objects, so a comparison
 * by identity works by luck. And nothing is ever encoded, so a state that cannot be read back goes
 * unnoticed. Each step is therefore taken twice:
 *
 *                         in the model          on a server
 *     configuration       with its bounds       without bounds
 *     message             as it was sent        decoded from JSON
 *     durable variables   as in memory          read from the disk
 *     other servers       all known at once     without an entry until something is known
 *     snapshot            the applied values    what the application has made of them
 *
 * The runner compares the model's result with the specification, and this file compares the
 * server's result with the model's. They may differ only because a bound has ruled something out.
 * To decide that, the model's step is repeated with bounds that rule out nothing, and the server
 * must then agree with it. That step runs the same branches as the model's, with other limits.
 *
 * The server's result must not depend on how a set in the input is listed (sets.ts). After each
 * step, its messages must decode to what they were, and its durable state is written (writes.ts).
 *
 * A failure is an exception, which the runner reports like one of the code, with a path to it. A
 * search caches the steps of each process, so all this adds little to its time.
 *
 * Tests: test/conformance/bindings/common/server/as-server.test.ts.
 */
import { asGiven, propertiesOf } from '../../../../src/core/assert.ts';
import {
  kept,
  type Outcome,
  type Protocol,
  type Step,
  type Tagged,
} from '../../../../src/core/index.ts';
import { Codecs } from './codecs.ts';
import { firstDifference } from './same-data.ts';
import type { Server } from './server.ts';
import { LISTINGS, relisted } from './sets.ts';
import { Writes } from './writes.ts';

/** What an application has made of the applied values. */
const CONDENSED: readonly string[] = ['condensed', ''];

/** The arguments of a step. */
interface Call<C, S, I> {
  readonly c: C;
  readonly self: string;
  readonly state: S;
  readonly input: I;
}

/** One way in which a server's step differs from the model's. */
interface Circumstance<C, S, I> {
  readonly name: string;
  applyTo(call: Call<C, S, I>): Call<C, S, I>;
}

class AsServer<
  C extends object,
  S extends object,
  I extends Tagged,
  M extends object,
  D extends object,
> {
  private readonly protocol: Protocol<C, S, I, M, D>;
  private readonly server: Server<C, S, M, D>;
  private readonly c: C;
  private readonly loosened: C;
  private readonly codecs: Codecs<C, S, M, D>;
  private readonly writes: Writes<S, D>;
  private readonly configs: Map<string, C> = new Map();

  constructor(
    protocol: Protocol<C, S, I, M, D>,
    server: Server<C, S, M, D>,
    c: C,
    writes: Writes<S, D>,
  ) {
    this.protocol = protocol;
    this.server = server;
    this.c = c;
    this.loosened = server.loosened?.(c) ?? c;
    this.codecs = new Codecs(protocol, server, c);
    this.writes = writes;
  }

  init(self: string): S {
    const { protocol, c } = this;
    return this.started(protocol.init(c, self), protocol.init(this.configOf(self), self));
  }

  restart(self: string, durable: D): S {
    const { protocol, c, codecs } = this;
    const onServer = protocol.restart(this.configOf(self), self, codecs.readWhole(durable));
    return this.started(protocol.restart(c, self, durable), onServer);
  }

  /** A model may give a process fields for a feature that only other processes have. */
  private started(inModel: S, onServer: S): S {
    const path = firstDifference(inModel, { ...inModel, ...onServer });
    if (path === undefined) return inModel;
    throw new Error(`a server starts with another state${path} than the process of a model`);
  }

  step(self: string, state: S, input: I): Outcome<S, M> {
    const call = { c: this.c, self, state, input };
    const inModel = this.take(call);
    // A server drops a message that it cannot decode, which is right if the model refuses it too.
    if (inModel === undefined && !this.codecs.isValid(propertiesOf(input).m)) return undefined;

    const onServer = this.circumstances.reduce((last, one) => one.applyTo(last), call);
    const step = this.take(onServer);
    if (this.complaint(inModel, step, onServer.input) !== undefined) {
      const expected = this.take({ ...call, c: this.loosened });
      if (this.complaint(expected, step, onServer.input) !== undefined) this.blame(call, expected);
    }
    this.checkSets(onServer, step);
    if (inModel === undefined) return undefined;
    this.codecs.checkSent(inModel.send);
    this.writes.check(state, inModel.state, this.codecs);
    return inModel;
  }

  private checkSets(call: Call<C, S, I>, expected: Outcome<S, M>): void {
    for (const listing of LISTINGS) {
      const input = relisted(call.input, listing);
      if (input === call.input) return;
      const complaint = this.complaint(expected, this.take({ ...call, input }), input);
      if (complaint !== undefined)
        throw new Error(`with the sets of the input listed ${listing.name}, the step ${complaint}`);
    }
  }

  private take({ c, self, state, input }: Call<C, S, I>): Outcome<S, M> {
    return this.protocol.step(c, self, state, input);
  }

  private readonly circumstances: readonly Circumstance<C, S, I>[] = [
    {
      name: "with a server's configuration, which has no bounds",
      applyTo: (call) => ({ ...call, c: this.configOf(call.self) }),
    },
    {
      name: 'with an input as a server gives it, such as a decoded message',
      applyTo: (call) => ({ ...call, input: this.inputOnServer(call.input) }),
    },
    {
      name: 'with durable variables that were read from the disk',
      applyTo: (call) => ({ ...call, state: this.codecs.fromDisk(call.state) }),
    },
    {
      name: 'without entries for the servers of which nothing is known',
      applyTo: (call) => ({ ...call, state: this.sparse(call.state) }),
    },
  ];

  private inputOnServer(input: I): I {
    const { m } = propertiesOf(input);
    if (m !== undefined)
      return { ...input, m: this.sparseMessage(this.codecs.received(asGiven(m))) };
    return input.type === 'TakeSnapshot' ? { ...input, machine: CONDENSED } : input;
  }

  private readonly sparse = kept((state: S) => this.server.sparse?.(state) ?? state);
  private readonly sparseMessage = kept((m: M) => this.server.sparseMessage?.(m) ?? m);

  /** Says how a server's step differs from the model's, if it does. */
  private complaint(inModel: Outcome<S, M>, step: Outcome<S, M>, input: I): string | undefined {
    if (inModel === undefined) return step && 'is taken instead of refused';
    if (step === undefined) return 'is refused';

    const isCondensed = propertiesOf(input).machine === CONDENSED;
    const expected = isCondensed ? this.server.withMachine?.(inModel.state, CONDENSED) : undefined;
    if (!isCondensed && firstDifference(inModel, step) === undefined) return undefined;
    const path = firstDifference(
      this.comparable({ ...inModel, state: expected ?? inModel.state }),
      this.comparable(step),
    );
    return path === undefined ? undefined : `gives another result${path}`;
  }

  /** Results are new objects, so caching their sparse forms would only burden the collector. */
  private comparable({ state, send, keep }: Step<S, M>): object {
    const { sparse, sparseMessage } = this.server;
    return {
      state: sparse?.(state) ?? state,
      send: sparseMessage ? send.map((m) => sparseMessage(m)) : send,
      keep,
    };
  }

  /** Adds the server's circumstances one by one, and names the first that matters. */
  private blame(inModel: Call<C, S, I>, expected: Outcome<S, M>): never {
    let call = inModel;
    for (const { name, applyTo } of this.circumstances) {
      call = applyTo(call);
      const complaint = this.complaint(expected, this.take(call), call.input);
      if (complaint !== undefined) throw new Error(`${name}, the step ${complaint}`);
    }
    throw new Error('the step gives another result each time');
  }

  private configOf(self: string): C {
    const config = this.configs.get(self) ?? asGiven<C>(this.server.config(this.c, self));
    this.configs.set(self, config);
    return config;
  }
}

/** The same protocol, which throws where a server would behave differently from the model. */
export function asServer<
  C extends object,
  S extends object,
  I extends Tagged,
  M extends object,
  D extends object,
>(protocol: Protocol<C, S, I, M, D>, server: Server<C, S, M, D>): Protocol<C, S, I, M, D> {
  // The runner repeats a step with a new configuration, so all configurations share this.
  const writes = new Writes<S, D>(protocol);
  const of = kept((c: C) => new AsServer(protocol, server, c, writes));
  return {
    init: (c, self) => of(c).init(self),
    step: (c, self, state, input) => of(c).step(self, state, input),
    durable: protocol.durable,
    restart: (c, self, durable) => of(c).restart(self, durable),
  };
}

/** Like `asServer`, for the protocol of an assembly. */
export function onServers<
  C extends object,
  S extends object,
  I extends Tagged,
  M extends object,
  D extends object,
  A,
>(assembly: A & { readonly protocol: Protocol<C, S, I, M, D> }, server: Server<C, S, M, D>): A {
  return { ...assembly, protocol: asServer(assembly.protocol, server) };
}
