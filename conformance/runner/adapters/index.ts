/** Bindings for live systems: objects with state, async code, and programs in other languages. */

export type { Adapter, HandlerAdapter, Handlers } from './adapter.ts';
export { type LiveBinding, liveBinding } from './binding.ts';
export type { Calls, StatusNames } from './calls.ts';
export type { Action, Json } from './contract.ts';
export type { Command, LiveOptions } from './options.ts';
export { type Returns, UNCHANGED } from './returns.ts';
export { type TraceBinding, type TraceOptions, traceBinding } from './trace-binding.ts';
export type { Spec, SpecTypes } from './typed.ts';
export type { Network } from './variables.ts';
export type { ReportedStep, World } from './world.ts';
export type { Awaitable } from './wrap.ts';
