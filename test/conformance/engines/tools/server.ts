/** A local HTTP server that serves one file with scripted faults, and counts its requests. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';

export type Behaviour = (request: IncomingMessage, response: ServerResponse) => void;

export class FileServer {
  requests: number = 0;
  private readonly server: Server;
  behave: Behaviour;

  private constructor(behave: Behaviour) {
    this.behave = behave;
    this.server = createServer((request, response) => {
      this.requests += 1;
      this.behave(request, response);
    });
  }

  static async start(behave: Behaviour): Promise<FileServer> {
    const server = new FileServer(behave);
    await new Promise<void>((resolve) => server.server.listen(0, '127.0.0.1', resolve));
    return server;
  }

  get url(): string {
    const address = this.server.address();
    if (typeof address !== 'object' || address === null) throw new Error('the server has no port');
    return `http://127.0.0.1:${address.port}/tool`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}

/** Sends the whole file. */
export const whole =
  (bytes: Buffer): Behaviour =>
  (_, response) => {
    response.writeHead(200, { 'content-length': bytes.length });
    response.end(bytes);
  };
