/**
 * Runs a replicated application in a process with its own disk and connections. Also exports the
 * key-value store behind `lockstep node`.
 */

export type { NewVoters, Runnable } from '../replica/contract/runnable.ts';
export { PROTOCOLS, type ProtocolName, withProtocol } from '../replica/protocols/index.ts';
export type { Application, Loader, LogFormats } from './server/contract/application.ts';
export { OptionError, type ServerOptions } from './server/contract/options.ts';
export type {
  Change,
  FormatStatus,
  GroupStatus,
  Result,
  Server,
  SessionRequest,
  Settings,
  Status,
} from './server/contract/server.ts';
export { createServer } from './server/create-server.ts';
export { StoreError } from './server/disk/identity.ts';
export { type RunningServer, startServer } from './server/start.ts';
export type { Certificates } from './server/tcp/peers.ts';
export type { Envelope } from './server/world/envelope.ts';
export type { ChunkStore, Disk, World } from './server/world/world.ts';
export { keyValue } from './store/kv/key-value.ts';
export type { KvOp, KvResponse } from './store/kv/operations.ts';
export { type NodeOptions, type RunningNode, startNode } from './store/start-node.ts';
