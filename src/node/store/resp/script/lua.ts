import { readFileSync } from 'node:fs';

/** Lua 5.1 as it is in C, compiled to WebAssembly. It reaches nothing outside but one function: no files, no clock, no network. */

type Address = number;

/** What is used of the C interface of Lua, and of the program around it. */
interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  readonly __indirect_function_table: {
    get(place: number): (...args: readonly number[]) => void;
    set(place: number, f: unknown): void;
    grow(count: number): number;
  };
  emscripten_stack_init(): void;
  __wasm_call_ctors(): void;
  emscripten_stack_get_base(): Address;
  emscripten_stack_get_end(): Address;
  stackSave(): Address;
  stackRestore(stack: Address): void;
  setThrew(threw: number, value: number): void;
  malloc(size: number): Address;
  free(at: Address): void;
  luaL_newstate(): Address;
  luaL_openlibs(lua: Address): void;
  luaL_loadbuffer(lua: Address, text: Address, length: number, name: Address): number;
  lua_call(lua: Address, args: number, results: number): void;
  lua_pcall(lua: Address, args: number, results: number, handler: number): number;
  lua_createtable(lua: Address, list: number, fields: number): void;
  lua_rawseti(lua: Address, table: number, n: number): void;
  lua_gettop(lua: Address): number;
  lua_settop(lua: Address, place: number): void;
  lua_insert(lua: Address, place: number): void;
  lua_pushvalue(lua: Address, place: number): void;
  lua_pushcclosure(lua: Address, f: number, values: number): void;
  lua_pushlightuserdata(lua: Address, at: Address): void;
  lua_pushlstring(lua: Address, text: Address, length: number): void;
  lua_tolstring(lua: Address, place: number, length: Address): Address;
}

/** A function of C as Lua calls it: it returns how many results it has left. */
type InC = (lua: Address) => number;

/** Neither Node's types nor those of the language have it. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (module: object, imports: Readonly<Record<string, object>>) => { readonly exports: Exports & { readonly f: InC } };
};

/** The first value that a function of C was made with. */
const UPVALUE = -10_003;
const ALL_RESULTS = -1;

const PAGE = 65_536;
/** So much memory a script has at most, with what Lua needs itself. */
const MAX_MEMORY = 67_108_864;

/** A function of JavaScript can be called by its place only as one of a module: this one takes a function from a number to a number, and gives it out. */
const ADAPTER = new Uint8Array([
  ...[0, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
  ...[1, 6, 1, 0x60, 1, 0x7f, 1, 0x7f],
  ...[2, 7, 1, 1, 0x65, 1, 0x66, 0, 0],
  ...[7, 5, 1, 1, 0x66, 0, 0],
]);

/** What the program throws where C has `longjmp`: errors of Lua. */
const JUMP = Number.POSITIVE_INFINITY;

/** What the program would ask of a system, and does not get. */
const ABSENT: readonly string[] = [
  ...[
    'exit',
    'strftime',
    '_emscripten_get_now_is_monotonic',
    '_emscripten_system',
    '_tzset_js',
    '_mktime_js',
    '_localtime_js',
    '_gmtime_js',
  ],
  ...['__syscall_openat', '__syscall_fcntl64', '__syscall_ioctl', '__syscall_dup3', '__syscall_unlinkat', '__syscall_rmdir'],
  ...['__syscall_renameat', '__syscall_readlinkat', 'fd_write', 'fd_read', 'fd_close', 'fd_seek', 'environ_sizes_get', 'environ_get'],
];

/** As Lua says it. */
const NO_MEMORY = 'not enough memory';

/** A text in Lua, by the name that errors show. */
export type Chunk = readonly [name: string, text: string];

/** The memory of the program as it was, to go on from there. */
interface Moment {
  readonly parts: readonly (readonly [at: Address, bytes: Uint8Array])[];
  readonly stack: Address;
  readonly size: number;
}

/** Texts are bytes here, too: each character is one. */
export class Lua {
  private readonly program: object;
  private readonly chunks: readonly Chunk[];
  private readonly answer: (words: readonly string[]) => string;
  private readonly grow: () => void;
  private exports: Exports;
  private bytes: Buffer = Buffer.alloc(0);
  private lua: Address = 0;
  private start: Moment;
  /** So many runs have left something to all later ones. */
  kept = 0;

  /**
   * @param chunks each is called with `ask`, which answers words with a word; with `closed`, which makes a function one of C to who looks at the stack; with
   * what the one before has returned; and with an address that leads nowhere. What the last one returns is run
   * @param answer to what is asked; what it throws ends the script
   * @param grow is told that a script needs more memory, after which Lua has to begin anew; what it throws ends the script instead
   */
  constructor(program: URL | string, chunks: readonly Chunk[], answer: (words: readonly string[]) => string, grow: () => void) {
    [this.program, this.chunks, this.answer, this.grow] = [new WebAssembly.Module(readFileSync(program)), chunks, answer, grow];
    this.exports = this.instance();
    this.start = this.begin();
  }

  /** Gives words to what the chunks have made. No run finds anything of another one. @throws what `answer` has thrown, and Error where memory ends */
  run(words: readonly string[]): string {
    this.resume();
    return this.call(words);
  }

  /**
   * Does the same, and all later runs find what it has left, unless something is said to it. When memory has grown, Lua begins anew, and nothing is kept.
   * @returns whether it is kept
   */
  keep(words: readonly string[]): boolean {
    this.resume();
    if (this.call(words) !== '' || this.exports.memory.buffer.byteLength > this.start.size) return false;
    this.exports.lua_settop(this.lua, this.chunks.length);
    this.start = this.moment();
    this.kept += 1;
    return true;
  }

  private call(words: readonly string[]): string {
    const { exports, lua } = this;
    exports.lua_pushvalue(lua, this.chunks.length);
    exports.lua_createtable(lua, words.length, 0);
    for (const [n, word] of words.entries()) {
      this.push(lua, word);
      exports.lua_rawseti(lua, -2, n + 1);
    }
    const failed = exports.lua_pcall(lua, 1, 1, 0) !== 0;
    const said = this.text(lua, -1);
    if (failed) throw new Error(said);
    return said;
  }

  private instance(): Exports {
    const imports = {
      ...Object.fromEntries(ABSENT.map((name) => [name, (): number => -1])),
      emscripten_date_now: Date.now,
      invoke_vii: (place: number, a: number, b: number): void => {
        const stack = this.exports.stackSave();
        try {
          this.exports.__indirect_function_table.get(place)(a, b);
        } catch (error) {
          this.exports.stackRestore(stack);
          if (error !== JUMP) throw error;
          this.exports.setThrew(1, 0);
        }
      },
      _emscripten_throw_longjmp: (): void => {
        throw JUMP;
      },
      emscripten_memcpy_js: (to: Address, from: Address, length: number): void => {
        this.memory().copyWithin(to, from, from + length);
      },
      emscripten_resize_heap: (size: number): number => {
        const { memory } = this.exports;
        this.grow();
        if (size > MAX_MEMORY) return 0;
        const now = memory.buffer.byteLength;
        memory.grow(Math.ceil((Math.min(MAX_MEMORY, Math.max(size, 2 * now)) - now) / PAGE));
        return 1;
      },
    };
    return new WebAssembly.Instance(this.program, { env: imports, wasi_snapshot_preview1: imports }).exports;
  }

  /** Lua with all chunks. What they have returned is on its stack. */
  private begin(): Moment {
    const { exports } = this;
    exports.emscripten_stack_init();
    exports.__wasm_call_ctors();
    this.lua = exports.luaL_newstate();
    const { lua } = this;
    exports.luaL_openlibs(lua);
    const ask = this.place((from) => {
      const words = Array.from({ length: exports.lua_gettop(from) }, (_, n) => this.text(from, n + 1));
      this.push(from, this.answer(words));
      return 1;
    });
    const call = this.place((from) => {
      exports.lua_pushvalue(from, UPVALUE);
      exports.lua_insert(from, 1);
      exports.lua_call(from, exports.lua_gettop(from) - 1, ALL_RESULTS);
      return exports.lua_gettop(from);
    });
    const close = this.place((from) => {
      exports.lua_pushcclosure(from, call, 1);
      return 1;
    });
    for (const [n, [name, text]] of this.chunks.entries()) {
      const [at, named] = [this.put(text), this.put(name)];
      const failed = exports.luaL_loadbuffer(lua, at, text.length, named) !== 0;
      exports.free(named);
      exports.free(at);
      exports.lua_pushcclosure(lua, ask, 0);
      exports.lua_pushcclosure(lua, close, 0);
      exports.lua_pushvalue(lua, Math.max(1, n));
      exports.lua_pushlightuserdata(lua, 0);
      if (failed || exports.lua_pcall(lua, 4, 1, 0) !== 0) throw new Error(this.text(lua, failed ? -5 : -1));
    }
    return this.moment();
  }

  /** Where Lua finds a function of JavaScript. */
  private place(f: InC): number {
    const table = this.exports.__indirect_function_table;
    const place = table.grow(1);
    table.set(place, new WebAssembly.Instance(new WebAssembly.Module(ADAPTER), { e: { f } }).exports.f);
    return place;
  }

  private memory(): Buffer {
    const { buffer } = this.exports.memory;
    if (this.bytes.buffer !== buffer) this.bytes = Buffer.from(buffer);
    return this.bytes;
  }

  /** What lies between the end of the stack and the first address that was never written is all that Lua has. */
  private moment(): Moment {
    const { exports } = this;
    const words = new Int32Array(exports.memory.buffer);
    let last = words.length - 1;
    while (words[last] === 0) last -= 1;
    const end = (last + 1) * 4;
    const parts = [
      [0, exports.emscripten_stack_get_end()],
      [exports.emscripten_stack_get_base(), end],
    ] as const;
    return {
      parts: parts.map(([from, to]) => [from, Uint8Array.from(this.memory().subarray(from, to))]),
      stack: exports.stackSave(),
      size: words.byteLength,
    };
  }

  /** Memory that has grown stays so: it is given back with all the rest, and Lua begins anew. */
  renew(): void {
    if (this.exports.memory.buffer.byteLength === this.start.size) return;
    this.exports = this.instance();
    this.start = this.begin();
    this.kept = 0;
  }

  private resume(): void {
    this.renew();
    for (const [at, bytes] of this.start.parts) this.memory().set(bytes, at);
    this.exports.stackRestore(this.start.stack);
  }

  /** Copies a text, for who frees it. @throws Error where there is no memory for it */
  private put(text: string): Address {
    const at = this.exports.malloc(text.length + 1);
    if (at === 0) throw new Error(NO_MEMORY);
    this.memory().write(`${text}\0`, at, 'latin1');
    return at;
  }

  private push(lua: Address, text: string): void {
    const at = this.put(text);
    this.exports.lua_pushlstring(lua, at, text.length);
    this.exports.free(at);
  }

  private text(lua: Address, place: number): string {
    const length = this.exports.malloc(4);
    const at = this.exports.lua_tolstring(lua, place, length);
    const memory = this.memory();
    const text = at === 0 ? '' : memory.toString('latin1', at, at + memory.readUInt32LE(length));
    this.exports.free(length);
    return text;
  }
}
