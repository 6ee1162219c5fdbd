/**
 * A replicated to-do list on the low level of the library. docs/library.md explains how to run it.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { createRawNode, type Message, type Ready } from 'lockstep-consensus/replica';

const [name = 'a'] = process.argv.slice(2);
const ports: Record<string, number> = { a: 7001, b: 7002, c: 7003 };

// Transport. The port is taken first, so that a second process of this name ends before it touches
// the files.
const server = createServer((request, response) => {
  const received = text(request).then((body) => node.receive(JSON.parse(body)));
  received
    .then(work, (error) => console.error(`bad message: ${error}`))
    .finally(() => response.end());
});
await once(server.listen(ports[name], '127.0.0.1'), 'listening');
function send(message: Message): void {
  const request = {
    method: 'POST',
    body: JSON.stringify(message),
    signal: AbortSignal.timeout(5000),
  };
  // The protocol repeats what is lost.
  fetch(`http://127.0.0.1:${ports[message.to]}`, request).catch(() => {});
}

// Storage. One line holds one write, so a write is all or nothing. Each start compacts the file
// into one line.
const file = `${name}.store`;
const stored = new Map<string, string>();
const lines = fs.existsSync(file) ? fs.readFileSync(file, 'utf8').trimEnd().split('\n') : [];
for (const [n, line] of lines.entries()) {
  try {
    for (const { key, value } of JSON.parse(line))
      value === undefined ? stored.delete(key) : stored.set(key, value);
  } catch (error) {
    // A crash can tear only the last appended line.
    if (n === 0 || n < lines.length - 1) throw error;
  }
}
const fd = fs.openSync(`${file}.new`, 'w');
function persist(changes: Ready['write']): void {
  fs.writeFileSync(fd, `${JSON.stringify(changes)}\n`);
  fs.fsyncSync(fd);
}
persist([...stored].map(([key, value]) => ({ key, value })));
fs.renameSync(`${file}.new`, file);
fs.fsyncSync(fs.openSync('.', 'r')); // Makes the rename durable.

const trace = (log: string) => fs.appendFileSync(`${name}.ndjson`, log);
trace('\n'); // Ends a line that a crash has torn.
const node = createRawNode({ name, members: Object.keys(ports), protocol: 'raft', stored, trace });

// The application.
let items: readonly string[] = [];
let role = '';
const mine = new Set<string>();
function apply({ id, verb, item }: { id: string; verb: 'add' | 'done'; item: string }): void {
  const isRejected = verb === 'done' && !items.includes(item);
  items = verb === 'add' ? [...items, item] : items.filter((other) => other !== item);
  if (mine.delete(id)) console.log(isRejected ? `${item} is not on the list` : items);
}

// The contract.
function work(): void {
  for (let ready = node.ready(); ready !== undefined; ready = node.ready()) {
    ready.sendNow.forEach(send);
    if (ready.write.length > 0) persist(ready.write);
    ready.sendAfterWrite.forEach(send);
    if (ready.snapshot !== undefined) items = JSON.parse(ready.snapshot.state);
    for (const { value } of ready.apply) apply(JSON.parse(value));
    for (const _ of ready.reads) console.log(items);
    for (const { reason } of ready.refusedReads) console.log(`refused: ${reason}`);
    node.advance();
    const { applied, first } = node.status();
    if (applied - first >= 100) node.snapshot(applied, JSON.stringify(items));
  }
  if (role !== node.status().role)
    console.log(`${name} (process ${process.pid}): ${node.status().role}`);
  role = node.status().role;
}
setInterval(() => {
  node.tick(50);
  work();
}, 50);

for await (const line of createInterface({ input: process.stdin })) {
  const [verb, ...words] = line.split(' ');
  const id = randomUUID();
  if (verb === 'add' || verb === 'done') {
    const answer = node.propose(JSON.stringify({ id, verb, item: words.join(' ') }));
    if (answer.accepted) mine.add(id);
    else console.log(`refused: ${answer.reason}`);
  } else node.read(id);
  work();
}
