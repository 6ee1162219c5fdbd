/**
 * A client for Apalache's explorer server, which executes a specification symbolically, step by
 * step, over JSON-RPC. Each use starts its own server. That server listens on all network
 * interfaces, because it has no option for the address.
 */

import { createServer } from 'node:net';
import type { Json } from '../../traces/index.ts';
import { EngineFailure } from '../engine.ts';
import { type Ended, ofEngine, type Scratch, withScratch } from '../process/guarded.ts';
import { type Call, isList, isObject, type JsonObject, type Params, rpcClient } from './rpc.ts';
import {
  contained,
  environmentOf,
  type LaunchOptions,
  launcherOf,
  prepare,
  type RunOptions,
} from './run.ts';

export { RpcError } from './rpc.ts';

export interface Explorer {
  readonly port: number;
  /** Checks that the server responds. @throws EngineFailure if it does not */
  health(): Promise<void>;
  /** Loads a specification into a new session. @throws RpcError if the server refuses it */
  loadSpec(spec: ExplorerSpec): Promise<Session>;
}

export interface ExplorerOptions extends LaunchOptions, Omit<RunOptions, 'onLine'> {
  /** The operator that initializes the constants of every loaded specification. */
  readonly cinit?: string;
  /** The time limit for the server to start, in seconds. Default: 60. */
  readonly startSeconds?: number;
}

/**
 * Starts are retried, because another program may take the free port before the server binds it.
 */
const ATTEMPTS = 5;
const TAIL = 40;
const START_SECONDS = 60;

const OPEN_PORT =
  "Apalache's explorer server listens on all network interfaces, without authentication, and has no option for the address. " +
  'Anyone who reaches its port can read and change your sessions. Use a firewall, or a container without a network.';

/**
 * Starts an explorer server, runs `work` with it, and stops it.
 *
 * **The server listens on all network interfaces, without authentication,** because Apalache has no
 * option for the address. Anyone who reaches its port can read and change your sessions, and run
 * other specifications. So use a firewall, or a container without a network. Each call emits a
 * process warning with the code `LOCKSTEP_OPEN_PORT`.
 * @param path the folder of an unpacked release, or the launcher `apalache-mc`
 * @throws EngineFailure if the server does not start, or exits before `work` is done
 */
export async function withExplorer<T>(
  path: string,
  options: ExplorerOptions,
  work: (explorer: Explorer) => Promise<T>,
): Promise<T> {
  process.emitWarning(OPEN_PORT, { type: 'Lockstep', code: 'LOCKSTEP_OPEN_PORT' });
  for (let attempt = 1; ; attempt++) {
    const done = await withServer(launcherOf(path), options, work);
    if (done !== 'taken') return done.value;
    if (attempt === ATTEMPTS)
      throw new EngineFailure(
        'apalache',
        `The explorer server found no free port in ${ATTEMPTS} attempts`,
      );
  }
}

/** Finds a port that is free at the moment. */
async function freePort(): Promise<number> {
  return new Promise((done, fail) => {
    const probe = createServer();
    probe.once('error', fail);
    // Probe on all interfaces, because the server will listen on all of them.
    probe.listen(0, () => {
      const address = probe.address();
      probe.close(() => done(typeof address === 'object' && address !== null ? address.port : 0));
    });
  });
}

function withServer<T>(
  launcher: string,
  options: ExplorerOptions,
  work: (explorer: Explorer) => Promise<T>,
): Promise<{ readonly value: T } | 'taken'> {
  return withScratch(async (scratch) => {
    const port = await freePort();
    const server = startServer(scratch, launcher, port, options);
    try {
      const state = await server.ready;
      if (state === 'taken') return state;
      const explorer = explorerAt(port, server);
      await explorer.health();
      return { value: await work(explorer) };
    } finally {
      scratch.stop();
      await server.ended.catch(() => {});
    }
  });
}

interface Server {
  /** Resolves when our server is listening, or has found the port taken. */
  readonly ready: Promise<'ready' | 'taken'>;
  readonly ended: Promise<Ended>;
  /** Returns the reason why the server exited, or `undefined` while it runs. */
  end(): EngineFailure | undefined;
}

function startServer(
  scratch: Scratch,
  launcher: string,
  port: number,
  options: ExplorerOptions,
): Server {
  const { limits, interrupted, cinit, startSeconds = START_SECONDS, ...launch } = options;
  prepare(scratch.folder);
  const settings = contained(scratch.folder, cinit === undefined ? {} : { checker: { cinit } });
  const lines: string[] = [];
  let onReady: () => void = () => {};
  const listening = new Promise<'ready'>((resolve) => {
    onReady = () => resolve('ready');
  });
  const command = {
    program: launcher,
    args: ['server', ...settings, '--server-type=explorer', `--port=${port}`],
    env: environmentOf(launcher, scratch.folder, launch),
  };
  const onLine = (line: string, stream: 'stdout' | 'stderr'): void => {
    lines.push(line);
    if (lines.length > TAIL) lines.shift();
    // This line proves that our own child has the port, which a reply on the port would not.
    if (
      stream === 'stdout' &&
      line.startsWith(`JSON-RPC server running on http://localhost:${port}/rpc`)
    )
      onReady();
  };
  const ended = ofEngine('apalache', scratch.run(command, { limits, interrupted, onLine }));
  let last: EngineFailure | undefined;
  const early = ended.then(({ exit, signal, cut }) => {
    const why = cut ?? signal ?? `exit code ${exit}`;
    last = new EngineFailure('apalache', `The explorer server has ended: ${why}`, lines.join('\n'));
    if (lines.some((line) => /Failed to bind|Address already in use/.test(line)))
      return 'taken' as const;
    throw last;
  });
  // Avoids an unhandled rejection if nobody is waiting.
  early.catch(() => {});
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, fail) => {
    const message = `The explorer server did not start within ${startSeconds} seconds`;
    timer = setTimeout(
      () => fail(new EngineFailure('apalache', message, lines.join('\n'))),
      startSeconds * 1000,
    );
  });
  const ready = Promise.race([listening, early, late]).finally(() => clearTimeout(timer));
  return { ready, ended, end: () => last };
}

function explorerAt(port: number, server: Server): Explorer {
  const client = rpcClient(port);
  const call: Call = async (method, params) => {
    const gone = server.end();
    if (gone !== undefined) throw gone;
    try {
      return await client(method, params);
    } catch (error) {
      if (!(error instanceof EngineFailure)) throw error;
      // The connection may break just before the process's exit is reported.
      await new Promise((resolve) => setTimeout(resolve, 200));
      throw server.end() ?? error;
    }
  };
  return {
    port,
    async health() {
      const { status } = await call('health', {});
      if (status !== 'OK')
        throw new EngineFailure(
          'apalache',
          `The explorer server is not well: ${JSON.stringify(status)}`,
        );
    },
    loadSpec: (spec) => loadSpec(call, spec),
  };
}

/** Loads a specification. @throws RpcError if the server refuses it */
async function loadSpec(call: Call, spec: ExplorerSpec): Promise<Session> {
  const { sources, init, next, invariants, exports, format } = spec;
  const encoded = sources.map((text) => Buffer.from(text, 'utf8').toString('base64'));
  const loaded = await call('loadSpec', {
    sources: encoded,
    init,
    next,
    invariants,
    exports,
    format,
  });
  const id = text(loaded, 'sessionId');
  const snapshot = whole(loaded, 'snapshotId');
  return session(call, id, snapshot, parametersOf(loaded));
}

function session(call: Call, id: string, snapshot: number, parameters: SpecParameters): Session {
  const ask = (method: string, params: Params = {}): Promise<JsonObject> =>
    call(method, { sessionId: id, ...params });
  const assume = async (method: string, params: JsonObject, options: AssumeOptions) => {
    const answer = await ask(method, {
      ...params,
      checkEnabled: options.checkEnabled ?? true,
      timeoutSec: options.timeoutSec,
    });
    return {
      snapshot: whole(answer, 'snapshotId'),
      status: oneOf(answer, 'status', ['ENABLED', 'DISABLED', 'UNKNOWN']),
    };
  };
  return {
    id,
    snapshot,
    parameters,
    assumeTransition: (transition, options = {}) =>
      assume('assumeTransition', { transitionId: transition }, options),
    assumeState: (values, options = {}) => assume('assumeState', { equalities: values }, options),
    async nextStep() {
      const answer = await ask('nextStep');
      return { snapshot: whole(answer, 'snapshotId'), step: whole(answer, 'newStepNo') };
    },
    async checkInvariant(invariant, { kind = 'STATE', ...options } = {}) {
      const answer = await ask('checkInvariant', {
        invariantId: invariant,
        kind,
        timeoutSec: options.timeoutSec,
      });
      return {
        status: oneOf(answer, 'invariantStatus', ['SATISFIED', 'VIOLATED', 'UNKNOWN']),
        trace: answer.trace ?? undefined,
      };
    },
    async query({ kinds, operator, ...options }) {
      const answer = await ask('query', { kinds, operator, timeoutSec: options.timeoutSec });
      return {
        trace: answer.trace ?? undefined,
        state: answer.state ?? undefined,
        operatorValue: answer.operatorValue ?? undefined,
      };
    },
    async nextModel(operator, options = {}) {
      const answer = await ask('nextModel', { operator, timeoutSec: options.timeoutSec });
      const status = (name: string) => oneOf(answer, name, ['TRUE', 'FALSE', 'UNKNOWN']);
      return {
        oldValue: answer.oldValue ?? undefined,
        hasOld: status('hasOld'),
        hasNext: status('hasNext'),
      };
    },
    async rollback(to) {
      if (whole(await ask('rollback', { snapshotId: to }), 'snapshotId') !== to)
        throw invalid('snapshotId');
    },
    compact: async (to, options = {}) =>
      whole(await ask('compact', { snapshotId: to, timeoutSec: options.timeoutSec }), 'snapshotId'),
    applyInOrder: async (calls) =>
      orderedResults(
        await ask('applyInOrder', {
          calls: calls.map(({ method, params }) => ({ method, params })),
        }),
      ),
    async dispose() {
      if (text(await ask('disposeSpec'), 'sessionId') !== id) throw invalid('sessionId');
    },
  };
}

function invalid(name: string): EngineFailure {
  return new EngineFailure(
    'apalache',
    `The explorer server's answer has no ${name} that can be understood`,
  );
}

function text(answer: JsonObject, name: string): string {
  const value = answer[name];
  if (typeof value !== 'string' || value === '') throw invalid(name);
  return value;
}

function whole(answer: JsonObject, name: string): number {
  const value = answer[name];
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) throw invalid(name);
  return value;
}

function oneOf<const T extends string>(answer: JsonObject, name: string, known: readonly T[]): T {
  const found = known.find((word) => word === answer[name]);
  if (found === undefined) throw invalid(name);
  return found;
}

function parametersOf({ specParameters }: JsonObject): SpecParameters {
  if (!isObject(specParameters)) throw invalid('specParameters');
  const entries = (name: string): readonly SpecEntry[] => {
    const list = specParameters[name];
    if (!isList(list)) throw invalid(name);
    return list.map((entry) => {
      if (!isObject(entry) || !isList(entry.labels)) throw invalid(name);
      return { index: whole(entry, 'index'), labels: entry.labels.map(String) };
    });
  };
  return {
    initTransitions: entries('initTransitions'),
    nextTransitions: entries('nextTransitions'),
    stateInvariants: entries('stateInvariants'),
    actionInvariants: entries('actionInvariants'),
  };
}

function orderedResults({ calls }: JsonObject): readonly OrderedResult[] {
  if (!isList(calls)) throw invalid('calls');
  return calls.map((one) => {
    if (!isObject(one) || typeof one.ok !== 'boolean') throw invalid('calls');
    return {
      method: text(one, 'method'),
      ok: one.ok,
      answer: (one.ok ? one.result : one.error) ?? null,
    };
  });
}

/** A specification as source text, because the server reads no files. */
export interface ExplorerSpec {
  /**
   * The modules' sources, with the root module first and without standard modules. If `format` is
   * json or qnt, it is one compiled source.
   */
  readonly sources: readonly string[];
  readonly init?: string;
  readonly next?: string;
  readonly invariants?: readonly string[];
  /** Operators without parameters that `query` and `nextModel` may name. */
  readonly exports?: readonly string[];
  readonly format?: 'tla' | 'json' | 'qnt';
}

/** A symbolic transition or a part of an invariant, with its labels from the specification. */
export interface SpecEntry {
  readonly index: number;
  readonly labels: readonly string[];
}

/**
 * The parts into which Apalache has split Init, Next and the invariants, at their disjunctions and
 * conjunctions.
 */
export interface SpecParameters {
  readonly initTransitions: readonly SpecEntry[];
  readonly nextTransitions: readonly SpecEntry[];
  readonly stateInvariants: readonly SpecEntry[];
  readonly actionInvariants: readonly SpecEntry[];
}

/**
 * UNKNOWN means that the assumption was not checked, or that the solver timed out. The server
 * undoes an assumption only if it is DISABLED.
 */
export type AssumptionStatus = 'ENABLED' | 'DISABLED' | 'UNKNOWN';
export type InvariantStatus = 'SATISFIED' | 'VIOLATED' | 'UNKNOWN';
export type NextModelStatus = 'TRUE' | 'FALSE' | 'UNKNOWN';

export interface SolverOptions {
  /** The solver's time limit in seconds. Default: 0, which means no limit. */
  readonly timeoutSec?: number;
}

export interface AssumeOptions extends SolverOptions {
  /** If false, the assumption is not checked, and its status is UNKNOWN. Default: true. */
  readonly checkEnabled?: boolean;
}

/**
 * Values of variables in the Informal Trace Format, encoded according to their types. Omitted
 * variables are unconstrained.
 */
export type ItfValues = { readonly [variable: string]: Json };

export interface Query extends SolverOptions {
  readonly kinds: readonly ('OPERATOR' | 'TRACE' | 'STATE')[];
  /** For OPERATOR: the name of an exported operator. */
  readonly operator?: string;
}

/** A field is `undefined` if it was not requested, or if the solver has no model. */
export interface QueryResult {
  readonly trace: Json | undefined;
  readonly state: Json | undefined;
  readonly operatorValue: Json | undefined;
}

/** One call for `applyInOrder`. `params` omits the session id. */
export interface OrderedCall {
  readonly method:
    | 'assumeTransition'
    | 'assumeState'
    | 'nextStep'
    | 'query'
    | 'checkInvariant'
    | 'nextModel'
    | 'rollback'
    | 'compact';
  readonly params: { readonly [name: string]: Json };
}

export interface OrderedResult {
  readonly method: string;
  readonly ok: boolean;
  /** The method's result, or its error. */
  readonly answer: Json;
}

/**
 * A specification loaded in the server. The session builds one symbolic behaviour, and can roll
 * back to earlier snapshots of it.
 */
export interface Session {
  readonly id: string;
  /** The snapshot before the initial state. */
  readonly snapshot: number;
  readonly parameters: SpecParameters;
  /** Assumes a transition, which belongs to Init before the first step and to Next afterwards. */
  assumeTransition(
    transition: number,
    options?: AssumeOptions,
  ): Promise<{ readonly snapshot: number; readonly status: AssumptionStatus }>;
  /** Advances to the state after the assumed transitions. */
  nextStep(): Promise<{ readonly snapshot: number; readonly step: number }>;
  /** Assumes that the variables have these values in the current state. */
  assumeState(
    values: ItfValues,
    options?: AssumeOptions,
  ): Promise<{ readonly snapshot: number; readonly status: AssumptionStatus }>;
  /** Checks an invariant. The default `kind` is STATE. */
  checkInvariant(
    invariant: number,
    options?: SolverOptions & { readonly kind?: 'STATE' | 'ACTION' },
  ): Promise<{ readonly status: InvariantStatus; readonly trace: Json | undefined }>;
  query(query: Query): Promise<QueryResult>;
  /** Returns an operator's value in the solver's current model, and then excludes that value. */
  nextModel(
    operator: string,
    options?: SolverOptions,
  ): Promise<{
    readonly oldValue: Json | undefined;
    readonly hasOld: NextModelStatus;
    readonly hasNext: NextModelStatus;
  }>;
  /** Rolls back to a snapshot, and discards later snapshots. */
  rollback(snapshot: number): Promise<void>;
  /**
   * Rolls back to a snapshot, and jumps from there to a concrete model of the current state.
   * Returns the new snapshot. Apalache 0.62.1 refuses this for specifications with constants.
   */
  compact(snapshot: number, options?: SolverOptions): Promise<number>;
  /** Makes several calls in one request, and stops at the first failure. */
  applyInOrder(calls: readonly OrderedCall[]): Promise<readonly OrderedResult[]>;
  /** Frees the session in the server. */
  dispose(): Promise<void>;
}
