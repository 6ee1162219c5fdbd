/**
 * A mock of GitHub's API for comments, on loopback. https://docs.github.com/en/rest/issues/comments
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export const PULL = 7;
export const REPOSITORY = 'someone/project';
export const BOT = { login: 'github-actions[bot]', type: 'Bot' };
export const PERSON = { login: 'someone', type: 'User' };

interface Comment {
  readonly id: number;
  readonly user: typeof BOT;
  body: string;
}

/** The tokens are `write` and `read` for a workflow, and `personal` for a person. */
export class GitHub {
  readonly comments: Comment[] = [];
  private readonly server = createServer(async (request, response) => {
    const [status, body] = this.answer(request, await text(request));
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  });

  async start(): Promise<this> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    return this;
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }

  get url(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  add(user: typeof BOT, body: string): void {
    this.comments.push({ id: 1000 + this.comments.length, user, body });
  }

  private answer(
    { method, url = '', headers }: IncomingMessage,
    sent: string,
  ): readonly [number, unknown] {
    const { pathname, searchParams } = new URL(url, this.url);
    const token = /^Bearer (write|read|personal)$/.exec(headers.authorization ?? '')?.[1];
    if (token === undefined) return [401, {}];
    if (headers['user-agent'] === undefined) return [403, {}];
    if (pathname === '/user') return token === 'personal' ? [200, PERSON] : [403, {}];
    const isList = pathname === `/repos/${REPOSITORY}/issues/${PULL}/comments`;
    if (method === 'GET' && isList) {
      const size = Math.min(100, Number(searchParams.get('per_page') ?? 30));
      const page = Number(searchParams.get('page') ?? 1);
      return [200, this.comments.slice((page - 1) * size, page * size)];
    }
    if (token === 'read') return [403, {}];
    const { body } = JSON.parse(sent);
    if (body.length > 65_536) return [422, {}];
    const known = this.comments.find(
      ({ id }) => pathname === `/repos/${REPOSITORY}/issues/comments/${id}`,
    );
    if (method === 'POST' && isList) this.add(token === 'personal' ? PERSON : BOT, body);
    else if (method === 'PATCH' && known !== undefined) known.body = body;
    else return [404, {}];
    return [method === 'POST' ? 201 : 200, {}];
  }
}
