/**
 * Tells which of Node's async resources will still call the code back.
 *
 * Async hooks report that a resource was created and that it calls back, but not whether it is
 * busy. Synchronous cryptography creates the same resource as asynchronous cryptography, and a zlib
 * stream keeps one resource for all of its writes. Node has no public API for the difference, so
 * this file, and no other, uses private members of resources. If a member is missing, the resource
 * counts as pending, which prevents an exhaustive search. `self-test.ts` tries the members on the
 * running Node, except a Blob's `pull`: without that one, the Blob's file requests stay pending.
 *
 * The public alternatives do not suffice. Wrappers around Node's functions miss a function that a
 * module kept when it loaded. The `destroy` hook would show a cleared timer, but not its delay, and
 * it doubles the cost of every promise.
 */
import { AsyncResource } from 'node:async_hooks';
import { Socket } from 'node:net';
import { EngineTask } from './engine-tasks.ts';

/** Something that will call the code back. `type` is Node's name for it. */
export interface Resource {
  readonly type: string;
  readonly object: object;
}

/** Tasks that run before the next turn of the event loop. */
const MICROTASK = /^(PROMISE|TickObject|Microtask)$/;
/** Resources that call back only through another resource. */
const PASSIVE = /^(FILEHANDLE|DIRHANDLE|DNSCHANNEL|HTTPCLIENTREQUEST)$/;
/** The names of the cryptographic jobs end with `REQUEST`. */
const OPERATION = /^(FSREQ|FILEHANDLECLOSEREQ$|BLOBREADER$|ZLIB$|WebAssembly\.)|REQUEST$/;

const SOCKET = /^(TCP|PIPE)WRAP$/;

/** The sockets that the code of any system has opened. Systems may share a pool. */
const sockets: Set<Resource> = new Set();
let socketsOpened = 0;

let isReadingBlob = false;
/**
 * The async ids of the files that readers of Blobs have opened. Their requests never call back, so
 * the reader stands for them.
 */
const blobFiles: Set<number> = new Set();
const collectedFiles: FinalizationRegistry<number> = new FinalizationRegistry((id) =>
  blobFiles.delete(id),
);

/** True for work that ends by itself: files, cryptography, compression and compilation. */
export function isOperation(type: string): boolean {
  return OPERATION.test(type);
}

/** Takes the arguments of the `init` hook. False if the runner never waits for this resource. */
export function needsWatching(id: number, type: string, trigger: number, object: object): boolean {
  if (isReadingBlob && type === 'FILEHANDLE') {
    blobFiles.add(id);
    collectedFiles.register(object, id);
  }
  if (SOCKET.test(type)) {
    sockets.add({ type, object });
    socketsOpened += 1;
  }
  if (MICROTASK.test(type) || PASSIVE.test(type) || blobFiles.has(trigger)) return false;
  return object instanceof EngineTask || !(object instanceof AsyncResource);
}

/** Calls `onStart` whenever a new resource starts work that will call back. */
export function watch({ type, object }: Resource, onStart: () => void): void {
  type Method = (...args: unknown[]) => unknown;
  const intercept = (name: string, around: (method: Method, args: unknown[]) => unknown): void => {
    const method: unknown = Reflect.get(object, name);
    const isIntercepted =
      typeof method === 'function' &&
      Reflect.set(object, name, (...args: unknown[]) => around(method.bind(object), args));
    if (!isIntercepted) onStart();
  };
  if (type === 'ZLIB')
    // Synchronous compression calls `writeSync` instead.
    intercept('write', (write, args) => {
      onStart();
      return write(...args);
    });
  else if (type.endsWith('REQUEST'))
    intercept('run', (run, args) => {
      const result = run(...args);
      // A synchronous job returns its error and its value. Other jobs return nothing or a promise.
      if (!Array.isArray(result)) onStart();
      return result;
    });
  else if (type === 'BLOBREADER')
    intercept('pull', (pull, [callback, ...rest]) => {
      // A Blob in memory answers at once, and a Blob of a file answers later.
      let isAnswered = false;
      const answer = (...results: unknown[]): unknown => {
        isAnswered = true;
        return typeof callback === 'function' && callback(...results);
      };
      isReadingBlob = true;
      try {
        return pull(answer, ...rest);
      } finally {
        isReadingBlob = false;
        if (!isAnswered) onStart();
      }
    });
  else onStart();
}

/** It changes whenever a socket opens or closes, or passes bytes. Those of modules count too. */
export function socketActivity(): string {
  for (const socket of sockets) if (!isOpen(socket)) sockets.delete(socket);
  const owners: readonly object[] = Reflect.get(process, '_getActiveHandles')?.() ?? [];
  // This runs before every call, and most code has no socket.
  if (sockets.size === 0 && !owners.some(isConnection)) return `${socketsOpened} 0`;
  const handles = new Set([
    ...[...sockets].map(({ object }) => object),
    ...owners.filter(isConnection).map((owner) => Reflect.get(owner, '_handle')),
  ]);
  let bytes = 0;
  for (const handle of handles)
    for (const count of ['bytesRead', 'bytesWritten']) bytes += Reflect.get(handle, count) || 0;
  return `${socketsOpened} ${bytes}`;
}

/**
 * The runner's own standard streams and channels are sockets too, but it has not connected them.
 */
function isConnection(owner: object): boolean {
  const handle = owner instanceof Socket && Reflect.get(owner, '_handle');
  return handle && !('fd' in owner && handle.constructor?.name === 'Pipe');
}

/** True for a connection, and for a server that listens. */
export function isSocket({ type }: Resource): boolean {
  return SOCKET.test(type.replace('SERVER', ''));
}

export function isTimer({ type }: Resource): boolean {
  return type === 'Timeout' || type === 'Immediate';
}

/** True for sockets, processes, ports and watchers, which may call back until they are closed. */
export function isHandle(resource: Resource): boolean {
  return !isTimer(resource) && 'hasRef' in resource.object;
}

/** True if a callback ends the work that the resource has started. */
export function endsWithCallback(resource: Resource): boolean {
  return resource.type !== 'Timeout' && !isHandle(resource);
}

/** False for a timer that is over or cleared, and for a handle that is closed. */
export function isOpen(resource: Resource): boolean {
  const { object } = resource;
  if (isTimer(resource)) return Reflect.get(object, '_destroyed') !== true;
  return !isHandle(resource) || Reflect.get(object, 'hasRef').call(object) !== undefined;
}

/**
 * A timer with a delay is left alone, because it usually stands for a later step, such as a
 * timeout.
 */
export function endsSoon({ type, object }: Resource): boolean {
  if (type === 'Timeout')
    return Reflect.get(object, '_idleTimeout') <= 1 && !Reflect.get(object, '_repeat');
  return type === 'Immediate' || isOperation(type);
}
