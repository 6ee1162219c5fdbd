/** Servers that run: a replicated application in a process of its own, with its disk and its connections; and the key-value store that `lockstep node` is. */

export { PROTOCOLS, type ProtocolName, withProtocol } from '../replica/protocols/index.ts';
export type { NewVoters, Runnable } from '../replica/runnable.ts';
export type { Application, LogFormats } from './application.ts';
export { createServer } from './create-server.ts';
export { StoreError } from './disk/identity.ts';
export type { Envelope } from './envelope.ts';
export { keyValue } from './kv/key-value.ts';
export type { KvOp, KvResponse } from './kv/operations.ts';
export { OptionError, type ServerOptions } from './options.ts';
export type { Change, FormatStatus, GroupStatus, Result, Server, SessionRequest, Settings, Status } from './server.ts';
export { type RunningServer, startServer } from './start.ts';
export { type NodeOptions, type RunningNode, startNode } from './start-node.ts';
export type { Certificates } from './tcp/peers.ts';
export type { Disk, World } from './world.ts';
