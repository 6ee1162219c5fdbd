/** The assembly of the client protocol, with each step checked as a server takes it. */
import {
  type ClientModelConfig,
  client,
  type Message,
  type ProcessDurable,
  type ProcessInput,
  type ProcessState,
} from '../../../src/client/index.ts';
import { mapOf } from '../../../src/core/index.ts';
import { asServer } from '../common/server/as-server.ts';
import { unchecked } from '../common/server/server.ts';
import { withAnyResults } from './results.ts';

const protocol = asServer<ClientModelConfig, ProcessState, ProcessInput, Message, ProcessDurable>(
  client.protocol,
  {
    config: ({ bounds: _, ...settings }) => settings,
    loosened(c) {
      const { writes, reads } = c.bounds;
      // A client may try the number after any that it is allowed to use.
      const used = [0, ...Object.values(writes).flat(), ...Object.values(reads).flat()];
      const serials = mapOf(c.clients, () => used.flatMap((n) => [n, n + 1]));
      const bounds = {
        writes: serials,
        reads: serials,
        maxLog: Number.POSITIVE_INFINITY,
        electable: c.servers,
        crashable: c.servers,
      };
      return { ...c, bounds };
    },
    decode: unchecked,
    decodeDurable: unchecked,
  },
);

export const clientOnServers: typeof client = {
  ...client,
  protocol: withAnyResults(protocol, client.protocol),
};
