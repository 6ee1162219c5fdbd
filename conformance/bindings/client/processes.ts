/** Finds the processes of the checked system by their roles. */
import {
  CLUSTER,
  type Client,
  type Cluster,
  type ObservedClients,
} from '../../../src/client/index.ts';
import { at } from '../../../src/core/index.ts';

/** The log and its servers. */
export function clusterOf(s: ObservedClients): Cluster {
  const found = at(s.processes, CLUSTER);
  if (found.role !== 'cluster') throw new Error('the log is a client');
  return found;
}

/** The client with this name. */
export function clientOf(all: ObservedClients['processes'], name: string): Client {
  const found = at(all, name);
  if (found.role !== 'client') throw new Error(`${name} is no client`);
  return found;
}
