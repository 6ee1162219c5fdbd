/** A client for JSON-RPC 2.0 over HTTP, for Apalache's explorer server on this machine. */
import { request } from 'node:http';
import type { Json } from '../../traces/index.ts';
import { EngineFailure } from '../engine.ts';

/** The server understood a call, but refused it. */
export class RpcError extends Error {
  /** A JSON-RPC error code, or the exit code that the command line would have returned. */
  readonly code: number;

  constructor(method: string, code: number, message: string) {
    super(`${method}: ${message}`);
    this.name = 'RpcError';
    this.code = code;
  }
}

export type JsonObject = { readonly [key: string]: Json };

/** Parameters that are `undefined` are not sent. */
export type Params = Partial<JsonObject>;

/**
 * Calls a method, and returns its result.
 * @throws RpcError if it is refused
 * @throws EngineFailure if the response is invalid
 */
export type Call = (method: string, params: Params) => Promise<JsonObject>;

/** The maximum size of a response. */
const MOST_BYTES = 256 * 2 ** 20;

/** Creates a client for the server on a local port. */
export function rpcClient(port: number): Call {
  let last = 0;
  return async (method, params) => {
    const id = ++last;
    const { status, text } = await post(
      port,
      JSON.stringify({ jsonrpc: '2.0', method, params, id }),
    );
    if (status !== 200)
      throw new EngineFailure(
        'apalache',
        `${method}: the explorer server answers with the status ${status}`,
        text.slice(0, 1000),
      );
    return resultOf(method, id, text);
  };
}

export function isObject(json: Json | undefined): json is JsonObject {
  return typeof json === 'object' && json !== null && !Array.isArray(json);
}

export function isList(json: Json | undefined): json is readonly Json[] {
  return Array.isArray(json);
}

function resultOf(method: string, id: number, text: string): JsonObject {
  const invalid = (): EngineFailure =>
    new EngineFailure(
      'apalache',
      `${method}: what answers is not Apalache's explorer server`,
      text.slice(0, 1000),
    );
  const root = jsonIn(text);
  if (!isObject(root) || root.jsonrpc !== '2.0' || root.id !== id) throw invalid();
  const { result, error } = root;
  if (isObject(error) && typeof error.code === 'number' && typeof error.message === 'string')
    throw new RpcError(method, error.code, error.message);
  if (!isObject(result)) throw invalid();
  return result;
}

/**
 * Sends a request without a time limit, because the solver may take hours. The caller limits the
 * server's total time instead.
 */
function post(
  port: number,
  body: string,
): Promise<{ readonly status: number; readonly text: string }> {
  return new Promise((done, fail) => {
    const lost = (error: Error): void =>
      fail(new EngineFailure('apalache', `The explorer server does not answer: ${error.message}`));
    const headers = {
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(body),
    };
    const call = request(
      { host: '127.0.0.1', port, path: '/rpc', method: 'POST', headers, agent: false },
      (answer) => {
        const chunks: Buffer[] = [];
        let bytes = 0;
        answer.on('data', (chunk: Buffer) => {
          bytes += chunk.length;
          if (bytes > MOST_BYTES) answer.destroy(new Error('its answer has no end'));
          else chunks.push(chunk);
        });
        answer.on('error', lost);
        answer.on('end', () => {
          if (answer.complete)
            done({ status: answer.statusCode ?? 0, text: Buffer.concat(chunks).toString('utf8') });
          else lost(new Error('its answer ends in the middle'));
        });
      },
    );
    call.on('error', lost);
    call.end(body);
  });
}

/** Returns `undefined` if the text is not JSON. */
export function jsonIn(text: string): Json | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
