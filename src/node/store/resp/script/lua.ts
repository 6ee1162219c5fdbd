import { readFileSync } from 'node:fs';

/**
 * The C implementation of Lua 5.1, compiled to WebAssembly. It has no access to files or the
 * network, and calls out through one function.
 */

type Address = number;

/** The parts of Lua's C API and of the Emscripten runtime that are used. */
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

/** A C function for Lua. It returns the number of results that it has pushed. */
type InC = (lua: Address) => number;

/** Neither Node's types nor the language's declare WebAssembly. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object;
  readonly Instance: new (
    module: object,
    imports: Readonly<Record<string, object>>,
  ) => { readonly exports: Exports & { readonly f: InC } };
};

/** The pseudo-index of a C closure's first upvalue. */
const UPVALUE = -10_003;
const ALL_RESULTS = -1;

const PAGE = 65_536;
/** The memory limit of a script, including Lua's own memory. */
const MAX_MEMORY = 67_108_864;

/**
 * A tiny WebAssembly module that re-exports an imported function from number to number. Only such
 * exports can be put into a function table.
 */
const ADAPTER = new Uint8Array([
  ...[0, 0x61, 0x73, 0x6d, 1, 0, 0, 0],
  ...[1, 6, 1, 0x60, 1, 0x7f, 1, 0x7f],
  ...[2, 7, 1, 1, 0x65, 1, 0x66, 0, 0],
  ...[7, 5, 1, 1, 0x66, 0, 0],
]);

/** The value that is thrown to emulate `longjmp`, which Lua uses for errors. */
const JUMP = Number.POSITIVE_INFINITY;

/** The system calls that the module imports. All of them fail. */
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
  ...[
    '__syscall_openat',
    '__syscall_fcntl64',
    '__syscall_ioctl',
    '__syscall_dup3',
    '__syscall_unlinkat',
    '__syscall_rmdir',
  ],
  ...[
    '__syscall_renameat',
    '__syscall_readlinkat',
    'fd_write',
    'fd_read',
    'fd_close',
    'fd_seek',
    'environ_sizes_get',
    'environ_get',
  ],
];

/** Lua's own message. */
const NO_MEMORY = 'not enough memory';

/** Lua source code, with the name that its errors show. */
export type Chunk = readonly [name: string, text: string];

/** A snapshot of the module's memory, from which each run starts. */
interface Moment {
  readonly parts: readonly (readonly [at: Address, bytes: Uint8Array])[];
  readonly stack: Address;
  readonly size: number;
}

/** A Lua state that is reset before each run. Strings have one character per byte. */
export class Lua {
  private readonly program: object;
  private readonly chunks: readonly Chunk[];
  private readonly answer: (words: readonly string[]) => string;
  private readonly grow: () => void;
  private exports: Exports;
  private bytes: Buffer = Buffer.alloc(0);
  private lua: Address = 0;
  private start: Moment;
  /** The number of successful `keep` calls since the last reset. */
  kept = 0;

  /**
   * @param chunks the setup code. Each chunk is called with `ask`, which calls `answer`; `closed`,
   *   which wraps a function so that stack traces show a C function; the previous chunk's result;
   *   and a null pointer. The last chunk returns the function that `run` calls.
   * @param answer handles `ask`. If it throws, the script ends.
   * @param grow called when a script needs more memory, which forces a reset afterwards. If it
   *   throws, the script ends.
   */
  constructor(
    program: URL | string,
    chunks: readonly Chunk[],
    answer: (words: readonly string[]) => string,
    grow: () => void,
  ) {
    this.program = new WebAssembly.Module(readFileSync(program));
    this.chunks = chunks;
    this.answer = answer;
    this.grow = grow;
    this.exports = this.instance();
    this.start = this.begin();
  }

  /**
   * Calls the last chunk's function, isolated from all other runs.
   * @throws the error from `answer`, or an Error if memory runs out
   */
  run(words: readonly string[]): string {
    this.resume();
    return this.call(words);
  }

  /**
   * Like `run`, but later runs start from the resulting state. That fails if the function returns a
   * message or memory has grown.
   * @returns whether the state was kept
   */
  keep(words: readonly string[]): boolean {
    this.resume();
    if (this.call(words) !== '' || this.exports.memory.buffer.byteLength > this.start.size)
      return false;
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
    return new WebAssembly.Instance(this.program, { env: imports, wasi_snapshot_preview1: imports })
      .exports;
  }

  /** Initializes Lua, and runs all chunks. Their results stay on its stack. */
  private begin(): Moment {
    const { exports } = this;
    exports.emscripten_stack_init();
    exports.__wasm_call_ctors();
    this.lua = exports.luaL_newstate();
    const { lua } = this;
    exports.luaL_openlibs(lua);
    const ask = this.place((from) => {
      const words = Array.from({ length: exports.lua_gettop(from) }, (_, n) =>
        this.text(from, n + 1),
      );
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
      const at = this.put(text);
      const named = this.put(name);
      const failed = exports.luaL_loadbuffer(lua, at, text.length, named) !== 0;
      exports.free(named);
      exports.free(at);
      exports.lua_pushcclosure(lua, ask, 0);
      exports.lua_pushcclosure(lua, close, 0);
      exports.lua_pushvalue(lua, Math.max(1, n));
      exports.lua_pushlightuserdata(lua, 0);
      if (failed || exports.lua_pcall(lua, 4, 1, 0) !== 0)
        throw new Error(this.text(lua, failed ? -5 : -1));
    }
    return this.moment();
  }

  /** Adds a JavaScript function to the function table, and returns its index. */
  private place(f: InC): number {
    const table = this.exports.__indirect_function_table;
    const place = table.grow(1);
    table.set(
      place,
      new WebAssembly.Instance(new WebAssembly.Module(ADAPTER), { e: { f } }).exports.f,
    );
    return place;
  }

  private memory(): Buffer {
    const { buffer } = this.exports.memory;
    if (this.bytes.buffer !== buffer) this.bytes = Buffer.from(buffer);
    return this.bytes;
  }

  /** Copies the used memory, except for the C stack. */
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

  /** Creates a new instance if memory has grown, because WebAssembly memory cannot shrink. */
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

  /**
   * Copies a string into Lua's memory. The caller must free it.
   * @throws Error if memory runs out
   */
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
