import { Readable } from 'node:stream';
import { Metadata } from '@grpc/grpc-js';
import { expect, it } from 'vitest';
import { assertCallInternals } from './call-internals.ts';

const DECODER = { readPartialMessage: [], readCompressFlag: Buffer.alloc(1), readMessageRemaining: 0 };
const CALL = { stream: new Readable(), metadata: new Metadata(), incomingEncoding: 'identity', decoder: DECODER };

// Every call in server.test.ts shows that the installed version has the fields.
it.each(Object.keys(CALL))('a call without its private field %s is refused', (field) => {
  expect(() => assertCallInternals({ ...CALL, [field]: undefined })).toThrow(`need the field ${field}`);
});

it.each(Object.keys(DECODER))('a call whose decoder lacks %s is refused', (field) => {
  expect(() => assertCallInternals({ ...CALL, decoder: { ...DECODER, [field]: undefined } })).toThrow(`need the field decoder.${field},`);
});
