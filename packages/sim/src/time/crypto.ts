import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { promisify } from 'node:util';

// Keys and signatures stay random, but must not change the order of events. Import this file before any code of the CA.

/** The most frequent length of an ECDSA signature with P-256. Others would change the sizes of entries and snapshots from run to run. */
const SIGNATURE_BYTES = 71;

const realSign = crypto.sign;

// The thread pool would deliver a key at some real time, between any two events.
crypto.generateKeyPair = Object.assign(crypto.generateKeyPair.bind(crypto), {
  [promisify.custom]: (type: 'ec', options: { namedCurve: string }) => Promise.resolve(crypto.generateKeyPairSync(type, options)),
});

crypto.sign = ((algorithm: string, data: Uint8Array, key: crypto.KeyObject): Buffer => {
  for (;;) {
    const signature = realSign(algorithm, data, key);
    if (signature.length === SIGNATURE_BYTES || key.asymmetricKeyDetails?.namedCurve !== 'prime256v1') return signature;
  }
}) as typeof realSign;
syncBuiltinESMExports();
