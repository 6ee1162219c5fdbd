/**
 * Runs a replicated application in a process with its own disk and connections, or the key-value
 * store behind `lockstep node`.
 */

export type { ProtocolName } from '../replica/protocols/index.ts';
export type { Application } from './server/contract/application.ts';
export { OptionError, type ServerOptions } from './server/contract/options.ts';
export type { GroupStatus, Result, Server, Status } from './server/contract/server.ts';
export { StoreError } from './server/disk/identity.ts';
export { type RunningServer, startServer } from './server/start.ts';
export type { KvOp, KvResponse } from './store/kv/operations.ts';
export { type NodeOptions, type RunningNode, startNode } from './store/start-node.ts';
