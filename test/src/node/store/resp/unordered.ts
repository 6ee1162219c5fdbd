/**
 * Sorts the unordered parts of replies, because Redis and a node may list hashes and sets in
 * different orders.
 */

/** A RESP2 or RESP3 reply: its first line and its elements. */
interface Reply {
  readonly text: string;
  readonly parts: readonly Reply[];
}

function replyAt(said: string, at: number): readonly [reply: Reply, end: number] {
  const head = said.indexOf('\r\n', at) + 2;
  if (head < 2) return [{ text: said.slice(at), parts: [] }, said.length];
  const kind = said.charAt(at);
  const count = Number(said.slice(at + 1, head - 2));
  if ('$='.includes(kind) && count >= 0)
    return [{ text: said.slice(at, head + count + 2), parts: [] }, head + count + 2];
  const length = '*~%'.includes(kind) ? Math.max(0, kind === '%' ? 2 * count : count) : 0;
  const parts: Reply[] = [];
  let end = head;
  while (parts.length < length && end < said.length) {
    const [part, after] = replyAt(said, end);
    parts.push(part);
    end = after;
  }
  return [{ text: said.slice(at, head), parts }, end];
}

function repliesIn(said: string): readonly Reply[] {
  const found: Reply[] = [];
  for (let at = 0; at < said.length; ) {
    const [reply, end] = replyAt(said, at);
    found.push(reply);
    at = end;
  }
  return found;
}

const textOf = ({ text, parts }: Reply): string => text + parts.map(textOf).join('');

/** Sorts a reply's elements in groups of `size`. */
function sorted({ text, parts }: Reply, size: number): Reply {
  const groups = parts.flatMap((_, n) => (n % size === 0 ? [parts.slice(n, n + size)] : []));
  const key = (group: readonly Reply[]): string => group.map(textOf).join('');
  return { text, parts: groups.sort((a, b) => (key(a) < key(b) ? -1 : 1)).flat() };
}

/** The commands with unordered replies, and the number of elements per item. */
const ALL: Readonly<Record<string, number>> = {
  KEYS: 1,
  HGETALL: 2,
  HKEYS: 1,
  HVALS: 1,
  SMEMBERS: 1,
  SINTER: 1,
  SUNION: 1,
  SDIFF: 1,
  SPOP: 1,
};
/** As `ALL`, for replies that begin with a cursor. */
const SCANS: Readonly<Record<string, number>> = { SCAN: 1, HSCAN: 2, SSCAN: 1, ZSCAN: 2 };

/** Normalises the reply to the command `line`. */
function ordered(reply: Reply, line: string): Reply {
  const name = line.split(' ', 1)[0]?.toUpperCase() ?? '';
  const all = ALL[name];
  const scan = SCANS[name];
  if (all !== undefined) return sorted(reply, all);
  if (scan === undefined) return reply;
  return {
    text: reply.text,
    parts: reply.parts.map((part, n) => (n === 1 ? sorted(part, scan) : part)),
  };
}

/** Normalises the replies to `commands`, including replies inside EXEC. */
export function inOrder(said: string, commands: readonly string[]): string {
  const queued: string[] = [];
  const replies = repliesIn(said).map((reply, n) => {
    const line = commands[n] ?? '';
    if (reply.text === '+QUEUED\r\n') queued.push(line);
    else if (/^exec$/i.test(line)) {
      const own = queued.splice(0);
      return { ...reply, parts: reply.parts.map((part, at) => ordered(part, own[at] ?? '')) };
    } else if (/^discard$/i.test(line)) queued.length = 0;
    return ordered(reply, line);
  });
  return replies.map(textOf).join('');
}

/** Normalises the reply of a script that runs `commands`. Later replies stay unchanged. */
export function inOrderOfScript(said: string, commands: readonly string[]): string {
  const [first, ...others] = repliesIn(said);
  if (first === undefined) return said;
  const parts = first.parts.map((part, n) => ordered(part, commands[n] ?? ''));
  return [{ ...first, parts }, ...others].map(textOf).join('');
}
