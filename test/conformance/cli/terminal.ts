/** Runs a shell command in a pseudo-terminal, and keeps the screen as a user would see it. */
import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, type TestContext } from 'vitest';
import { realPython } from '../engines/real.ts';

/** Node cannot open a pseudo-terminal, so Python does. */
const PTY = 'import os, pty, sys; sys.exit(os.WEXITSTATUS(pty.spawn(["sh", "-c", sys.argv[1]])))';
const ESCAPE = '\u001b';
/** A complete control sequence, or one other character. */
const TOKEN = new RegExp(`${ESCAPE}\\[([\\d;?]*)([A-Za-z])|[^${ESCAPE}]`, 'uy');

interface Options {
  readonly cwd: string;
  readonly columns?: number;
  readonly env?: NodeJS.ProcessEnv;
}

export class Terminal {
  /** Every line that was erased in order to be written again. */
  readonly erased: string[] = [];
  /** Resolves when the command has ended. */
  readonly ended: Promise<unknown>;
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly lines: string[] = [];
  private columns: number;
  private row = 0;
  private column = 0;
  private unread = '';

  constructor(ctx: TestContext, command: string, { cwd, columns = 80, env }: Options) {
    this.columns = columns;
    const script = `tty; stty cols ${columns} rows 50; ${command}`;
    this.child = spawn(realPython(ctx), ['-c', PTY, script], {
      cwd,
      env: { ...process.env, TERM: 'xterm', ...env },
    });
    this.child.stdout.setEncoding('utf8').on('data', (text: string) => this.show(text));
    this.ended = once(this.child, 'close');
    ctx.onTestFinished(() => this.interrupt());
  }

  /**
   * The screen, including the lines that have scrolled away. The first line is left out, because it
   * is the terminal's name.
   */
  get screen(): string {
    return this.lines.slice(1).join('\n');
  }

  async shows(pattern: RegExp): Promise<void> {
    await expect.poll(() => this.screen).toMatch(pattern);
  }

  type(keys: string): void {
    this.child.stdin.write(keys);
  }

  /** Presses Ctrl-C, and waits until the command has ended. */
  async interrupt(): Promise<void> {
    if (this.child.exitCode === null) this.child.stdin.on('error', () => {}).write('\u0003');
    await this.ended;
  }

  resize(columns: number): void {
    this.columns = columns;
    execFileSync('sh', ['-c', `stty cols ${columns} < ${this.lines[0]}`]);
  }

  private show(text: string): void {
    const all = this.unread + text;
    let end = 0;
    TOKEN.lastIndex = 0;
    for (let found = TOKEN.exec(all); found !== null; found = TOKEN.exec(all)) {
      const [character, count, control] = found;
      if (control === undefined) this.print(character);
      else this.obey(control, Number(count));
      end = TOKEN.lastIndex;
    }
    this.unread = all.slice(end);
  }

  private print(character: string): void {
    if (character === '\r') this.column = 0;
    else if (character === '\n') this.row += 1;
    else {
      if (this.column >= this.columns) [this.row, this.column] = [this.row + 1, 0];
      const line = (this.lines[this.row] ?? '').padEnd(this.column);
      this.lines[this.row] = line.slice(0, this.column) + character + line.slice(this.column + 1);
      this.column += 1;
    }
  }

  /** Moves the cursor or erases text. Colours are ignored. */
  private obey(control: string, count: number): void {
    if (control === 'A') this.row -= count;
    if (control === 'G') this.column = 0;
    if (control === 'J') this.erased.push(...this.lines.splice(this.row));
    if (control === 'K')
      this.erased.push(...this.lines.splice(this.row, 1, '').filter((line) => line !== ''));
  }
}
