/**
 * Apalache's explorer server: symbolic execution step by step, over JSON-RPC. The server is one of our own, for the time of the work alone.
 *
 * It has no option for the address: it listens on all addresses of the machine, not only on the local one.
 */
import { createServer } from 'node:net';
import type { Json } from '../../itf/index.ts';
import { EngineFailure } from '../engine.ts';
import { type Ended, type Scratch, withScratch } from '../process/guarded.ts';
import { type Call, isObject, type JsonObject, rpcClient } from './rpc.ts';
import { contained, environmentOf, type LaunchOptions, launcherOf, prepare, type RunOptions, start } from './run.ts';

export { RpcError } from './rpc.ts';

export interface Explorer {
  readonly port: number;
  /** Whether it answers. @throws EngineFailure if not */
  health(): Promise<void>;
  /** Loads a specification, into a session of its own. @throws RpcError if it is refused */
  loadSpec(spec: ExplorerSpec): Promise<Session>;
}

export interface ExplorerOptions extends LaunchOptions, Omit<RunOptions, 'onLine'> {
  /** The operator that gives the constants their values, in every specification that is loaded. */
  readonly cinit?: string;
  /** Seconds until it must be there; default: 60. */
  readonly startSeconds?: number;
}

/** Another program may take the port between the moment in which we see that it is free, and the server's start. */
const ATTEMPTS = 5;
const TAIL = 40;
const START_SECONDS = 60;

/**
 * Starts an explorer server, does work with it, and ends it.
 * @param path the folder of an unpacked release, or the launcher `apalache-mc`
 * @throws EngineFailure if it does not start, or ends before the work
 */
export async function withExplorer<T>(path: string, options: ExplorerOptions, work: (explorer: Explorer) => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const done = await withServer(launcherOf(path), options, work);
    if (done !== 'taken') return done.value;
    if (attempt === ATTEMPTS) throw new EngineFailure('apalache', `The explorer server found no free port in ${ATTEMPTS} attempts`);
  }
}

/** A port that nobody listens on at this moment. */
async function freePort(): Promise<number> {
  return new Promise((done, fail) => {
    const probe = createServer();
    probe.once('error', fail);
    // As the server will: on all addresses, so that a port in use on one of them is not taken for free.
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
  /** Our own child says that it listens; or that somebody else does. */
  readonly ready: Promise<'ready' | 'taken'>;
  readonly ended: Promise<Ended>;
  /** Undefined as long as it runs. */
  end(): EngineFailure | undefined;
}

function startServer(scratch: Scratch, launcher: string, port: number, options: ExplorerOptions): Server {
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
  const ended = start(scratch, command, {
    ...(limits === undefined ? {} : { limits }),
    ...(interrupted === undefined ? {} : { interrupted }),
    onLine: (line, stream) => {
      lines.push(line);
      if (lines.length > TAIL) lines.shift();
      // Only who has the port says this, and only our child says it here: whatever else answers at the port is not listened to.
      if (stream === 'stdout' && line.startsWith(`JSON-RPC server running on http://localhost:${port}/rpc`)) onReady();
    },
  });
  let last: EngineFailure | undefined;
  const early = ended.then(({ exit, signal, cut }) => {
    const why = cut ?? signal ?? `exit code ${exit}`;
    last = new EngineFailure('apalache', `The explorer server has ended: ${why}`, lines.join('\n'));
    if (lines.some((line) => /Failed to bind|Address already in use/.test(line))) return 'taken' as const;
    throw last;
  });
  // Whoever waits for it hears of it; without anyone it is no error.
  early.catch(() => {});
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, fail) => {
    const message = `The explorer server did not start within ${startSeconds} seconds`;
    timer = setTimeout(() => fail(new EngineFailure('apalache', message, lines.join('\n'))), startSeconds * 1000);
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
      // The connection may break a moment before the end of the process is known.
      await new Promise((resolve) => setTimeout(resolve, 200));
      throw server.end() ?? error;
    }
  };
  return {
    port,
    async health() {
      const { status } = await call('health', {});
      if (status !== 'OK') throw new EngineFailure('apalache', `The explorer server is not well: ${JSON.stringify(status)}`);
    },
    loadSpec: (spec) => loadSpec(call, spec),
  };
}

// A specification in the explorer server: each method of the server as a function, its answers checked.

/** Loads a specification. @throws RpcError if it is refused */
async function loadSpec(call: Call, spec: ExplorerSpec): Promise<Session> {
  const { sources, init, next, invariants, exports, format } = spec;
  const loaded = await call('loadSpec', {
    sources: sources.map((text) => Buffer.from(text, 'utf8').toString('base64')),
    ...given({ init, next, invariants, exports, format }),
  });
  const id = text(loaded, 'sessionId');
  const snapshot = whole(loaded, 'snapshotId');
  return session(call, id, snapshot, parametersOf(loaded));
}

function session(call: Call, id: string, snapshot: number, parameters: SpecParameters): Session {
  const ask = (method: string, params: JsonObject = {}): Promise<JsonObject> => call(method, { sessionId: id, ...params });
  const assume = async (method: string, params: JsonObject, options: AssumeOptions) => {
    const answer = await ask(method, { ...params, checkEnabled: options.checkEnabled ?? true, ...solver(options) });
    return { snapshot: whole(answer, 'snapshotId'), status: oneOf(answer, 'status', ['ENABLED', 'DISABLED', 'UNKNOWN']) };
  };
  return {
    id,
    snapshot,
    parameters,
    assumeTransition: (transition, options = {}) => assume('assumeTransition', { transitionId: transition }, options),
    assumeState: (values, options = {}) => assume('assumeState', { equalities: values }, options),
    async nextStep() {
      const answer = await ask('nextStep');
      return { snapshot: whole(answer, 'snapshotId'), step: whole(answer, 'newStepNo') };
    },
    async checkInvariant(invariant, { kind = 'STATE', ...options } = {}) {
      const answer = await ask('checkInvariant', { invariantId: invariant, kind, ...solver(options) });
      return { status: oneOf(answer, 'invariantStatus', ['SATISFIED', 'VIOLATED', 'UNKNOWN']), trace: present(answer.trace) };
    },
    async query({ kinds, operator, ...options }) {
      const answer = await ask('query', { kinds, ...given({ operator }), ...solver(options) });
      return { trace: present(answer.trace), state: present(answer.state), operatorValue: present(answer.operatorValue) };
    },
    async nextModel(operator, options = {}) {
      const answer = await ask('nextModel', { operator, ...solver(options) });
      const status = (name: string) => oneOf(answer, name, ['TRUE', 'FALSE', 'UNKNOWN']);
      return { oldValue: present(answer.oldValue), hasOld: status('hasOld'), hasNext: status('hasNext') };
    },
    async rollback(to) {
      if (whole(await ask('rollback', { snapshotId: to }), 'snapshotId') !== to) throw strange('snapshotId');
    },
    compact: async (to, options = {}) => whole(await ask('compact', { snapshotId: to, ...solver(options) }), 'snapshotId'),
    applyInOrder: async (calls) =>
      orderedResults(await ask('applyInOrder', { calls: calls.map(({ method, params }) => ({ method, params })) })),
    async dispose() {
      if (text(await ask('disposeSpec'), 'sessionId') !== id) throw strange('sessionId');
    },
  };
}

function solver({ timeoutSec }: SolverOptions): JsonObject {
  return given({ timeoutSec });
}

/** Without what is undefined. */
function given(params: { readonly [name: string]: Json | undefined }): JsonObject {
  return Object.fromEntries(Object.entries(params).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
}

function strange(name: string): EngineFailure {
  return new EngineFailure('apalache', `The explorer server's answer has no ${name} that can be understood`);
}

function present(json: Json | undefined): Json | undefined {
  return json === null ? undefined : json;
}

function text(answer: JsonObject, name: string): string {
  const value = answer[name];
  if (typeof value !== 'string' || value === '') throw strange(name);
  return value;
}

function whole(answer: JsonObject, name: string): number {
  const value = answer[name];
  if (typeof value !== 'number' || !Number.isSafeInteger(value)) throw strange(name);
  return value;
}

function oneOf<const T extends string>(answer: JsonObject, name: string, known: readonly T[]): T {
  const found = known.find((word) => word === answer[name]);
  if (found === undefined) throw strange(name);
  return found;
}

function isList(json: Json | undefined): json is readonly Json[] {
  return Array.isArray(json);
}

function parametersOf({ specParameters }: JsonObject): SpecParameters {
  if (!isObject(specParameters)) throw strange('specParameters');
  const entries = (name: string): readonly SpecEntry[] => {
    const list = specParameters[name];
    if (!isList(list)) throw strange(name);
    return list.map((entry) => {
      if (!isObject(entry) || !isList(entry.labels)) throw strange(name);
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
  if (!isList(calls)) throw strange('calls');
  return calls.map((one) => {
    if (!isObject(one) || typeof one.ok !== 'boolean') throw strange('calls');
    return { method: text(one, 'method'), ok: one.ok, answer: (one.ok ? one.result : one.error) ?? null };
  });
}

// What the explorer server is asked, and what it answers: the parts of its JSON-RPC methods, with its names.

/** A specification, as texts: the server reads no files. */
export interface ExplorerSpec {
  /** The texts of the modules, the root module first; of the standard modules none. With `format` json or qnt: one compiled text. */
  readonly sources: readonly string[];
  readonly init?: string;
  readonly next?: string;
  readonly invariants?: readonly string[];
  /** Operators without parameters that `query` and `nextModel` may name. */
  readonly exports?: readonly string[];
  readonly format?: 'tla' | 'json' | 'qnt';
}

/** A symbolic transition, or a part of an invariant; its labels are those of the specification. */
export interface SpecEntry {
  readonly index: number;
  readonly labels: readonly string[];
}

/** What Apalache made of the specification: it splits Init, Next and the invariants at their disjunctions and conjunctions. */
export interface SpecParameters {
  readonly initTransitions: readonly SpecEntry[];
  readonly nextTransitions: readonly SpecEntry[];
  readonly stateInvariants: readonly SpecEntry[];
  readonly actionInvariants: readonly SpecEntry[];
}

/** UNKNOWN: it was not checked, or not answered in time. The server goes back to where it was when it is DISABLED, and only then. */
export type AssumptionStatus = 'ENABLED' | 'DISABLED' | 'UNKNOWN';
export type InvariantStatus = 'SATISFIED' | 'VIOLATED' | 'UNKNOWN';
export type NextModelStatus = 'TRUE' | 'FALSE' | 'UNKNOWN';

export interface SolverOptions {
  /** Seconds for the solver; 0, the default: as long as it takes. */
  readonly timeoutSec?: number;
}

export interface AssumeOptions extends SolverOptions {
  /** False: nothing is checked, the status is UNKNOWN. Default: true. */
  readonly checkEnabled?: boolean;
}

/** Values of variables in the Informal Trace Format, as Apalache reads it: by the types of the variables. Those that are left out are not constrained. */
export type ItfValues = { readonly [variable: string]: Json };

export interface Query extends SolverOptions {
  readonly kinds: readonly ('OPERATOR' | 'TRACE' | 'STATE')[];
  /** For OPERATOR: one of the exports. */
  readonly operator?: string;
}

/** Undefined where it was not asked for, or where there is no model. */
export interface QueryResult {
  readonly trace: Json | undefined;
  readonly state: Json | undefined;
  readonly operatorValue: Json | undefined;
}

/** One call of `applyInOrder`, with the parameters of the method but the session. */
export interface OrderedCall {
  readonly method: 'assumeTransition' | 'assumeState' | 'nextStep' | 'query' | 'checkInvariant' | 'nextModel' | 'rollback' | 'compact';
  readonly params: { readonly [name: string]: Json };
}

export interface OrderedResult {
  readonly method: string;
  readonly ok: boolean;
  /** The answer of the method, or its error. */
  readonly answer: Json;
}

/** A specification in the server. Its solver is in one place of one symbolic behaviour; snapshots are the places that it can go back to. */
export interface Session {
  readonly id: string;
  /** Before the initial state. */
  readonly snapshot: number;
  readonly parameters: SpecParameters;
  /** Assumes a transition: of Init before the first step, of Next afterwards. */
  assumeTransition(transition: number, options?: AssumeOptions): Promise<{ readonly snapshot: number; readonly status: AssumptionStatus }>;
  /** Goes to the state after the transitions that were assumed. */
  nextStep(): Promise<{ readonly snapshot: number; readonly step: number }>;
  /** Assumes that variables have these values in the state. */
  assumeState(values: ItfValues, options?: AssumeOptions): Promise<{ readonly snapshot: number; readonly status: AssumptionStatus }>;
  /** @param kind STATE is the default */
  checkInvariant(
    invariant: number,
    options?: SolverOptions & { readonly kind?: 'STATE' | 'ACTION' },
  ): Promise<{ readonly status: InvariantStatus; readonly trace: Json | undefined }>;
  query(query: Query): Promise<QueryResult>;
  /** The value of an operator in the model that the solver has now; then excludes it. */
  nextModel(
    operator: string,
    options?: SolverOptions,
  ): Promise<{ readonly oldValue: Json | undefined; readonly hasOld: NextModelStatus; readonly hasNext: NextModelStatus }>;
  /** Goes back; later snapshots are gone. */
  rollback(snapshot: number): Promise<void>;
  /** Goes back, and from there in one step to the state that it is in now, with the values of one model. Version 0.62.1 refuses it for specifications with constants. @returns the new snapshot */
  compact(snapshot: number, options?: SolverOptions): Promise<number>;
  /** Several calls in one; ends with the first that fails. */
  applyInOrder(calls: readonly OrderedCall[]): Promise<readonly OrderedResult[]>;
  /** Frees what the server holds of it. */
  dispose(): Promise<void>;
}
