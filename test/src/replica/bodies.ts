import { propertiesOf } from '../../../src/core/assert.ts';
import type { Message } from '../../../src/replica/index.ts';

/** The fields of the protocol's message in a body. A leader's notice has none. */
export function protocolFields(body: Message['body']): Readonly<Record<string, unknown>> {
  return body.kind === 'protocol' ? propertiesOf(body.m) : {};
}
