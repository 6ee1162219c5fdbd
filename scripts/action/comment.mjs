/**
 * Keeps one comment of a pull request up to date. https://docs.github.com/en/rest/issues/comments
 */
import { createHash } from 'node:crypto';

/** GitHub rejects a comment of more than 65,536 characters. */
const MAX_LENGTH = 65_536;
const CUT = '\n\nThis comment is cut short. The summary of the job has the rest.';
const PER_PAGE = 100;

/**
 * @typedef {{ api: string, repository: string, number: number, token: string }} PullRequest
 * @typedef {{ id: number, body?: string, user?: { login: string, type: string } | null }} Comment
 */

/**
 * Creates the comment, or replaces the one that an earlier run wrote.
 * @param {PullRequest} pull
 * @param {readonly string[]} identity tells this use of the action from others in the same pull
 *   request
 * @param {string} text
 */
export async function writeComment(pull, identity, text) {
  const marker = `<!-- lockstep ${createHash('sha256').update(JSON.stringify(identity)).digest('hex').slice(0, 16)} -->`;
  const whole = `${marker}\n${text}`;
  const body =
    whole.length <= MAX_LENGTH
      ? whole
      : whole.slice(0, whole.lastIndexOf('\n', MAX_LENGTH - CUT.length)) + CUT;
  const issues = `repos/${pull.repository}/issues`;
  const comments = await ownComments(pull, `${issues}/${pull.number}/comments`);
  const earlier = comments.find((comment) => comment.body?.startsWith(marker));
  if (earlier === undefined)
    await request(pull, 'POST', `${issues}/${pull.number}/comments`, { body });
  else await request(pull, 'PATCH', `${issues}/comments/${earlier.id}`, { body });
}

/**
 * Leaves out other people's comments, because the author of a comment could edit the verdict in it.
 * @param {PullRequest} pull
 * @param {string} path
 * @returns {Promise<Comment[]>}
 */
async function ownComments(pull, path) {
  // A workflow's token belongs to a bot, which may not ask for its name.
  const me = await request(pull, 'GET', 'user').catch(() => undefined);
  /** @type {Comment[]} */
  const comments = [];
  for (let page = 1; comments.length === (page - 1) * PER_PAGE; page++) {
    const found = await request(pull, 'GET', `${path}?per_page=${PER_PAGE}&page=${page}`);
    comments.push(...JSON.parse(found));
  }
  return comments.filter(({ user }) =>
    me === undefined ? user?.type === 'Bot' : user?.login === JSON.parse(me).login,
  );
}

/**
 * @param {PullRequest} pull
 * @param {'GET' | 'POST' | 'PATCH'} method
 * @param {string} path
 * @param {{ body: string }} [content]
 * @returns {Promise<string>} the JSON of the response
 */
async function request({ api, token }, method, path, content) {
  const response = await fetch(`${api}/${path}`, {
    method,
    headers: {
      accept: 'application/vnd.github+json',
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
    },
    body: content === undefined ? null : JSON.stringify(content),
    signal: AbortSignal.timeout(30_000),
  });
  const text = await response.text();
  if (!response.ok)
    throw new Error(`GitHub answered ${method} ${path} with status ${response.status}`);
  return text;
}
