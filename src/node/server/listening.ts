import type { Server } from 'node:net';

/** A port on which clients are served. */
export interface Listening {
  /** The port that it has, also where any was asked for (0). */
  readonly port: number;
  /** Takes no more connections, and ends those that there are. */
  close(): Promise<void>;
}

/**
 * Lets clients connect.
 * @returns the port
 * @throws Error where it cannot be had
 */
export async function listen(server: Server, host: string, port: number): Promise<number> {
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, () => {
      // A connection that could not be taken, as there are too many open files, is no reason to end.
      server.off('error', reject).on('error', () => {});
      resolve();
    });
  });
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : port;
}
