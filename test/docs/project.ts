/** A reader's project, with the library installed, and the terminals in which its programs run. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { Ports } from '../../conformance/clusters/local/nodes.ts';
import { Folder } from '../conformance/cli/support.ts';

const own = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));

/**
 * A running example. It prints its role when that changes, and one line for each line that is
 * typed.
 */
export class Terminal {
  readonly name: string;
  role = '';
  /** Every line that it has printed. */
  readonly output: string[] = [];
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly ended: Promise<unknown>;
  private readonly waiting: ((line: string) => void)[] = [];
  private errors = '';

  constructor(cwd: string, file: string, name: string, args: readonly string[]) {
    this.name = name;
    this.child = spawn(process.execPath, ['--import', 'tsx', file, name, ...args], {
      cwd,
      env: { ...process.env, FORCE_COLOR: '0' },
    });
    this.ended = once(this.child, 'close');
    this.child.stderr.on('data', (text) => {
      this.errors += text;
    });
    createInterface({ input: this.child.stdout }).on('line', (line) => {
      this.output.push(line);
      const role = /^\w+ \(process \d+\): (\w+)$/.exec(line)?.[1];
      if (role === undefined) this.waiting.shift()?.(line);
      else this.role = role;
    });
  }

  type(line: string): void {
    this.child.stdin.write(`${line}\n`);
  }

  ask(line: string): Promise<string> {
    this.type(line);
    const answer = new Promise<string>((resolve) => this.waiting.push(resolve));
    return Promise.race([answer, this.ended.then(() => `${this.name} has ended: ${this.errors}`)]);
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.ended;
  }
}

/** An example in a folder of its own. */
interface Placed {
  readonly cwd: string;
  /** An address that the example does not list. */
  readonly spare: string;
  start(name: string, ...args: readonly string[]): Terminal;
}

export class Project extends Folder {
  private readonly terminals: Terminal[] = [];

  /** Links the built package. scripts/package-check.ts covers a real installation. */
  install(): void {
    this.write({ 'package.json': JSON.stringify({ type: 'module' }) });
    mkdirSync(join(this.path, 'node_modules'));
    symlinkSync(own(''), join(this.path, 'node_modules/lockstep-consensus'));
    for (const tool of ['tsx', 'vitest', 'fast-check'])
      symlinkSync(own(`node_modules/${tool}`), join(this.path, 'node_modules', tool));
  }

  /** Saves an example with free ports, and with this protocol. */
  async place(file: string, source: string, protocol: string): Promise<Placed> {
    if (!source.includes("protocol: 'raft'")) throw new Error(`${file} does not name its protocol`);
    const [spare, ...ports] = await new Ports().any(4);
    const cwd = mkdtempSync(join(this.path, 'run-'));
    const text = source
      .replace(/\b700([123])\b/g, (_, n) => String(ports[n - 1]))
      .replace("protocol: 'raft'", `protocol: '${protocol}'`);
    writeFileSync(join(cwd, file), text);
    const start = (name: string, ...args: readonly string[]): Terminal => {
      const terminal = new Terminal(cwd, file, name, args);
      this.terminals.push(terminal);
      return terminal;
    };
    return { cwd, spare: `127.0.0.1:${spare}`, start };
  }

  async killAll(): Promise<void> {
    await Promise.all(this.terminals.splice(0).map((terminal) => terminal.kill()));
  }
}
