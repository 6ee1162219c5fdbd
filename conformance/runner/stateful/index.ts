/**
 * Bindings for stateful systems: objects with state, async code, and programs in other languages.
 */

export type { Spec, SpecTypes } from '../compare/spec-types.ts';
export { type LiveBinding, liveBinding } from './binding/binding.ts';
export type { Command, LiveOptions } from './binding/options.ts';
export { type TraceBinding, type TraceOptions, traceBinding } from './binding/trace-binding.ts';
export type { Action, Json } from './contract/contract.ts';
export { type Returns, UNCHANGED } from './contract/returns.ts';
export type { Adapter, Handlers } from './drivers/adapter.ts';
export type { Network } from './model/variables.ts';
export type { Calls, StatusNames } from './scheduler/calls.ts';
export type { ReportedStep, World } from './scheduler/world.ts';
export type { Awaitable, WrapOptions } from './scheduler/wrap.ts';
