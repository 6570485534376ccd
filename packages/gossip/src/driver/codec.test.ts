import { systemRandom } from '@lictor/base/system';
import { expect, it } from 'vitest';
import { Envelope } from '../keyring/envelope.ts';
import { Keyring } from '../keyring/keyring.ts';
import { PoolCodec } from './codec.ts';

it('reads its own message that compresses better than a reader allows', async () => {
  const codec = new PoolCodec(new Envelope({ label: '', verifyIncoming: true, verifyOutgoing: true }, new Keyring(), systemRandom), true);
  const message = { type: 'push-pull', from: 'a', join: false, members: [], app: new Uint8Array(100_000) } as const;
  expect(await codec.openStream(await codec.stream(message))).toMatchObject({ type: 'push-pull', app: { length: 100_000 } });
});
