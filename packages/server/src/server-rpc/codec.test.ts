import {
  LictorError,
  METHODS,
  RetryElsewhereError,
  RetryLaterError,
  Secret,
  TokenMissingError,
  UnknownMethodError,
} from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkMsgpack, MAX_ENTRY_DEPTH } from '../msgpack/measure.ts';
import { Body } from './body.ts';
import { decodeError, decodeRequest, decodeValue, encodeError, encodeRequest, encodeValue, methodOf } from './codec.ts';
import { PART_BYTES } from './limits.ts';
import { otherPackr, rpcValue } from './testing/values.ts';

/** The encoded request as one byte string. */
function bytesOf(body: Uint8Array | Body): Buffer {
  return Buffer.from(body instanceof Body ? body.slice(0, body.length) : body);
}

const nested = (levels: number): unknown => (levels === 0 ? 1 : { a: nested(levels - 1) });

describe('the codec of calls', () => {
  it('sends only requests that a released server decodes, which would otherwise end the stream', () => {
    expect(checkMsgpack(bytesOf(encodeRequest('Catalog.Register', nested(MAX_ENTRY_DEPTH - 1), {})))).toBeUndefined();
    expect(() => encodeRequest('Catalog.Register', nested(MAX_ENTRY_DEPTH), {})).toThrow('nested too deeply');
  });

  it('decodes a reply around a row that is as deep as a log entry', () => {
    const reply = { value: [{ Nodes: [{ Service: nested(MAX_ENTRY_DEPTH) }] }] };
    expect(decodeValue(encodeValue(reply))).toEqual(reply);
  });

  it('decodes what it has encoded', () => {
    fc.assert(
      fc.property(rpcValue, (each) => {
        expect(decodeValue(bytesOf(encodeValue(each)))).toEqual(each);
      }),
    );
  });

  it('decodes requests, and finds the method in their first part', () => {
    fc.assert(
      fc.property(rpcValue, fc.string({ maxLength: 20 }), (request, token) => {
        const body = bytesOf(encodeRequest('Snapshot.Restore', request, { token: new Secret(token), datacenter: 'dc2' }));
        expect(methodOf(body)).toBe('Snapshot.Restore');
        const decoded = decodeRequest(body);
        expect(decoded.request).toEqual(request);
        expect(decoded.options.token?.reveal()).toBe(token);
        expect(decoded.options.datacenter).toBe('dc2');
      }),
    );
  });

  it.each(Object.keys(METHODS))('carries calls of %s', (method) => {
    const body = bytesOf(encodeRequest(method, {}, {}));
    expect([decodeRequest(body).method, methodOf(body)]).toEqual([method, method]);
  });

  it('drops undefined fields, and distinguishes an absent token from an empty one', () => {
    const { request, options } = decodeRequest(
      bytesOf(encodeRequest('KVS.Get', { key: 'a', near: undefined }, { query: { minIndex: 1 } })),
    );
    expect(Object.keys(request as object)).toEqual(['key']);
    expect('token' in options).toBe(false);
    expect(options.query).toEqual({ minIndex: 1 });
    expect(decodeRequest(bytesOf(encodeRequest('KVS.Get', {}, { token: new Secret('') }))).options.token?.isEmpty).toBe(true);
  });

  it('decodes byte strings as copies of the frame', () => {
    const body = bytesOf(encodeValue({ bytes: Buffer.from('abc') }));
    const decoded = decodeValue(body) as { bytes: Uint8Array };
    body.fill(0);
    expect(Buffer.from(decoded.bytes).toString()).toBe('abc');
  });

  it('refuses the key __proto__', () => {
    const body = Buffer.concat([Buffer.of(0x81, 0xa9), Buffer.from('__proto__'), otherPackr.pack({ isAdmin: true })]);
    expect(() => decodeValue(body)).toThrow(/__proto__ is refused/);
    const own = decodeValue(otherPackr.pack({ constructor: 1, toString: 2 })) as object;
    expect(Object.hasOwn(own, 'constructor')).toBe(true);
  });

  it('decodes errors, with unknown codes as internal', () => {
    expect(decodeError(encodeError(new LictorError('rate-limited', 'slow')))).toMatchObject({ code: 'rate-limited', message: 'slow' });
    expect(decodeError(otherPackr.pack(['from-the-future', 'x']))).toMatchObject({ code: 'internal', message: 'x' });
  });

  it('refuses requests and errors with the wrong fields', () => {
    for (const odd of [null, 1, [], ['KVS.Get', {}, null, ''], [1, {}, null, '', null], ['KVS.Get', {}, 1, '', null]]) {
      expect(() => decodeRequest(otherPackr.pack(odd))).toThrow(expect.objectContaining({ code: 'invalid-argument' }));
    }
    for (const query of [1, { consistency: 'soon' }, { minIndex: '5' }, { maxWaitMs: Number.NaN }]) {
      expect(() => decodeRequest(otherPackr.pack(['KVS.Get', {}, null, '', query]))).toThrow(/quer|consistency/);
    }
    for (const odd of [1, ['internal'], ['internal', 5], [5, 'x']]) {
      expect(() => decodeError(otherPackr.pack(odd))).toThrow(expect.objectContaining({ code: 'invalid-argument' }));
    }
  });

  it('decodes or refuses any bytes without changing Object.prototype', () => {
    const before = Object.getOwnPropertyNames(Object.prototype);
    const decoders = [decodeValue, decodeRequest, decodeError, methodOf];
    fc.assert(
      fc.property(fc.oneof(fc.uint8Array({ maxLength: 128 }), mutated()), fc.constantFrom(...decoders), (bytes, decode) => {
        try {
          decode(bytes);
        } catch (thrown) {
          expect(thrown).toMatchObject({ name: 'LictorError', code: 'invalid-argument' });
        }
      }),
      { numRuns: 10_000 },
    );
    expect(Object.getOwnPropertyNames(Object.prototype)).toEqual(before);
  });

  it('encodes long requests without copying their bytes', () => {
    const archive = Buffer.alloc(2 * PART_BYTES, 'x');
    const encoded = encodeRequest('Snapshot.Restore', { archive }, { token: new Secret('t') });
    expect(encoded).toBeInstanceOf(Body);
    const { request, options } = decodeRequest(bytesOf(encoded));
    expect(request).toEqual({ archive });
    expect(options.token?.reveal()).toBe('t');
  });

  it('finds the method in a first part of any length', () => {
    const body = bytesOf(encodeRequest('Snapshot.Restore', { archive: Buffer.alloc(PART_BYTES * 2) }, {}));
    expect(methodOf(body.subarray(0, PART_BYTES))).toBe('Snapshot.Restore');
    expect(methodOf(Buffer.of(0x95, 0xbf))).toBeUndefined();
  });
});

/** Valid requests with some bytes changed. */
function mutated(): fc.Arbitrary<Uint8Array> {
  return fc.tuple(rpcValue, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 })).map(([request, changes]) => {
    const bytes = bytesOf(encodeRequest('KVS.Get', request, { token: new Secret('t'), query: { consistency: 'stale', minIndex: 3 } }));
    for (const [at, byte] of changes) bytes[at % bytes.length] = byte;
    return bytes;
  });
}

describe('an error that callers tell from others', () => {
  it.each([new RetryElsewhereError(), new RetryLaterError(), new TokenMissingError(), new UnknownMethodError('A.B')])(
    'gets its class from the code and text that every release sends: $message',
    (error) => {
      expect(decodeError(encodeValue([error.code, error.message]))).toBeInstanceOf(error.constructor);
    },
  );

  it('is raised without a call for a name that no method can have', () => {
    expect(() => encodeRequest('A'.repeat(64), {}, {})).toThrow(UnknownMethodError);
  });
});
