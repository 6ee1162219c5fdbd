import type { Server } from 'node:net';

/**
 * Starts listening, and returns the actual port. The system chooses one if `port` is 0.
 * @param onError receives later errors, such as too many open files, which do not affect the open
 *   connections
 * @throws Error if the port is not available
 */
export async function listen(
  server: Server,
  host: string,
  port: number,
  onError: (error: Error) => void = () => {},
): Promise<number> {
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, () => {
      server.off('error', reject).on('error', onError);
      resolve();
    });
  });
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : port;
}
