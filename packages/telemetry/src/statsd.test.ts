import { Writable } from 'node:stream';
import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it, vi } from 'vitest';
import { Link, MAX_UNSENT_BYTES, RECONNECT_MS } from './links.ts';
import { type Dialect, dogstatsdDialect, PLAIN_DIALECT, StatsdSink } from './statsd.ts';

function createLink(reads = true) {
  const clock = new FakeClock();
  const packets: string[] = [];
  const streams: Writable[] = [];
  const warn = vi.fn();
  const open = (): Writable => {
    const stream = new Writable({
      write: (packet: Buffer, _encoding, done) => {
        packets.push(packet.toString());
        if (reads) done();
      },
    });
    streams.push(stream);
    return stream;
  };
  return { link: new Link(open, clock, { ...silentLogger, warn }), clock, packets, streams, warn };
}

async function packetsOf(dialect: Dialect, measure: (sink: StatsdSink) => void): Promise<string[]> {
  const { link, clock, packets } = createLink();
  measure(new StatsdSink(link, dialect, clock));
  await clock.advance(100);
  return packets;
}

describe('lines', () => {
  const measure = (sink: StatsdSink): void => {
    sink.gauge('consul.host.g', -1, undefined, 'consul.g');
    sink.count('consul.c', 2, { method: 'GET', name: 'a:b|c,d\ne' });
    sink.sample('consul.s', 1e-7, undefined);
    sink.gauge('consul.unknown', Number.NaN, undefined);
  };

  it('of statsd have the host and the labels in their names', async () => {
    expect(await packetsOf(PLAIN_DIALECT, measure)).toEqual([
      'consul.host.g:0|g\nconsul.host.g:-1|g\nconsul.c.GET.a_b_c,d_e:2|c\nconsul.s:0|ms\n',
    ]);
  });

  it('of DogStatsD have tags and no host', async () => {
    expect(await packetsOf(dogstatsdDialect(['env:a']), measure)).toEqual([
      'consul.g:-1|g|#env:a\nconsul.c:2|c|#env:a,method:GET,name:a_b_c_d_e\nconsul.s:0|ms|#env:a\n',
    ]);
  });

  it('fill packets of at most 1400 bytes', async () => {
    const packets = await packetsOf(PLAIN_DIALECT, (sink) => {
      for (let count = 0; count < 30; count++) sink.count('ü'.repeat(47), 10, undefined);
    });
    expect(packets.map((packet) => Buffer.byteLength(packet))).toEqual([1400, 1400, 200]);
  });
});

describe('a link', () => {
  it('drops packets after a failure, and connects again later', async () => {
    const { link, clock, packets, streams, warn } = createLink();
    link.send('before');
    streams[0]?.destroy(new Error('reset'));
    link.send('dropped');
    await clock.advance(RECONNECT_MS);
    link.send('after');
    await link.sent();
    expect(packets).toEqual(['before', 'after']);
    expect(warn.mock.calls).toEqual([['export failed', { error: 'reset' }]]);
  });

  it('keeps a limited amount for a server that does not read, and warns once', () => {
    const { link, streams, warn } = createLink(false);
    for (let count = 0; count < 2000; count++) link.send('x'.repeat(1024));
    expect(streams[0]?.writableLength).toBe(MAX_UNSENT_BYTES);
    expect(warn).toHaveBeenCalledOnce();
  });
});
