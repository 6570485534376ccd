import { once } from 'node:events';
import type { Socket } from 'node:net';
import * as grpc from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Mesh, RegistrationOptions } from '@lictor/sdk/connect';
import { createGrpcServer, grpcChannel } from '@lictor/sdk/connect/grpc';
import { listen, startPrograms } from './testing/harness.ts';

type Unary = grpc.handleUnaryCall<string, string>;
type Bidi = grpc.handleBidiStreamingCall<string, string>;

const MIB = 1024 * 1024;
const encode = (text: string): Buffer => Buffer.from(text);
const answering =
  (text: string): Unary =>
  (_call, done) =>
    done(null, text);

function serverOf(unary: Unary, bidi: Bidi = (call) => call.pipe(call)): grpc.Server {
  const server = new grpc.Server({ 'grpc.max_receive_message_length': -1 });
  server.register('/Test/One', unary, encode, String, 'unary');
  server.register('/Test/Other', unary, encode, String, 'unary');
  server.register('/Test/Bidi', bidi, encode, String, 'bidi');
  return server;
}

function clientOf(mesh: Mesh, options?: grpc.ClientOptions) {
  const client = new grpc.Client(...grpcChannel(mesh, 'api', options));
  onTestFinished(() => client.close());
  /** Resolves with the answer, or with the status and its details. */
  const call = (method = 'One', request = 'request', metadata = new grpc.Metadata(), callOptions: grpc.CallOptions = {}) =>
    new Promise<string>((resolve) => {
      client.makeUnaryRequest(`/Test/${method}`, encode, String, request, metadata, callOptions, (error, answer) =>
        resolve(error === null ? (answer ?? '') : `${grpc.status[error.code]}: ${error.details}`),
      );
    });
  /** Makes calls one after the other, and counts each outcome. */
  const tally = async (count: number, method?: string): Promise<Record<string, number>> => {
    const counts: Record<string, number> = {};
    for (let made = 0; made < count; made++) {
      const outcome = await call(method);
      counts[outcome] = (counts[outcome] ?? 0) + 1;
    }
    return counts;
  };
  const bidi = () => client.makeBidiStreamRequest('/Test/Bidi', encode, String);
  return { client, call, tally, bidi };
}

async function start(protocol: string) {
  const programs = await startPrograms(protocol);
  const add = (server: grpc.Server, register: RegistrationOptions = {}) =>
    programs.serve(createGrpcServer(programs.api, server, { register }));
  return { ...programs, ...clientOf(programs.web), add };
}

describe.each(['tcp', 'http', 'grpc'])('a gRPC channel to a service with the protocol %s', (protocol) => {
  it('carries all four kinds of calls, with metadata and trailers', async () => {
    const { client, bidi, add } = await start(protocol);
    const server = serverOf((call, done) => {
      call.sendMetadata(call.metadata);
      done(null, call.request, call.metadata);
    });
    const collect: grpc.handleClientStreamingCall<string, string> = (call, done) => {
      const parts: string[] = [];
      call.on('data', (part: string) => parts.push(part)).on('end', () => done(null, parts.join('+')));
    };
    const spell: grpc.handleServerStreamingCall<string, string> = (call) => {
      for (const letter of call.request) call.write(letter);
      call.end();
    };
    server.register('/Test/Collect', collect, encode, String, 'clientStream');
    server.register('/Test/Spell', spell, encode, String, 'serverStream');
    await add(server);

    const metadata = new grpc.Metadata();
    metadata.set('note-bin', Buffer.from([0, 255]));
    const unary = client.makeUnaryRequest('/Test/One', encode, String, 'one', metadata, () => undefined);
    const [[head], [status]] = await Promise.all([once(unary, 'metadata'), once(unary, 'status')]);
    const notes = [head as grpc.Metadata, (status as grpc.StatusObject).metadata].map((each) => each.get('note-bin'));
    expect(notes).toEqual([[Buffer.from([0, 255])], [Buffer.from([0, 255])]]);

    const collected = new Promise((resolve) => {
      const upload = client.makeClientStreamRequest('/Test/Collect', encode, String, (error, answer) => resolve(error ?? answer));
      upload.write('a');
      upload.end('b');
    });
    expect(await collected).toBe('a+b');
    expect(await client.makeServerStreamRequest('/Test/Spell', encode, String, 'abc').toArray()).toEqual(['a', 'b', 'c']);

    const stream = bidi();
    stream.write('first');
    expect(await once(stream, 'data')).toEqual(['first']);
    stream.pause().end('second');
    expect(await stream.toArray()).toEqual(['second']);
  });

  it('balances calls by the weights of the instances', async () => {
    const { tally, add } = await start(protocol);
    await add(serverOf(answering('heavy')), { Weights: { Passing: 9, Warning: 1 } });
    await add(serverOf(answering('light')), { Weights: { Passing: 1, Warning: 1 } });
    await expect.poll(async () => Object.keys(await tally(20)).sort()).toEqual(['heavy', 'light']);
    const { heavy = 0, light = 0 } = await tally(300);
    expect([heavy + light, light > 0, light < 90]).toEqual([300, true, true]);
  });

  it('ejects an instance that keeps failing', async () => {
    const { call, tally, add } = await start(protocol);
    await add(serverOf(answering('good')));
    await add(serverOf((_call, done) => done({ code: grpc.status.INTERNAL, details: 'broken' })));
    await expect.poll(() => call(), { interval: 1 }).toBe('INTERNAL: broken');
    expect((await tally(60))['INTERNAL: broken']).toBe(4);
    expect(await tally(20)).toEqual({ good: 20 });
  });

  it('fails over when the instances are registered but cannot be reached', async () => {
    const { call, tally, api, enter, serve, agent, configure } = await start(protocol);
    await configure('service-intentions', { Sources: [{ Name: 'web', Action: 'allow' }] }, 'spare');
    await serve(createGrpcServer(await enter('spare'), serverOf(answering('spare'))), 'spare');
    await configure('service-resolver', { Failover: { '*': { Service: 'spare' } } });
    await expect.poll(() => call()).toBe('spare');
    const primary = createGrpcServer(api, serverOf(answering('primary')), { register: false });
    const Port = await listen(primary);
    await agent.client.agent.registerService({ Name: 'api', Address: '127.0.0.1', Port, Connect: { Native: true } });
    await expect.poll(() => call()).toBe('primary');
    await once(primary.close(), 'close');
    expect(await tally(5)).toEqual({ spare: 5 });
  });
});

describe('a gRPC channel', () => {
  it('follows routes by method and the weights of a split', async () => {
    const { call, tally, add, configure } = await start('grpc');
    for (const version of ['v1', 'v2', 'v3']) await add(serverOf(answering(version)), { Meta: { version } });
    const Subsets = Object.fromEntries(['v1', 'v2', 'v3'].map((name) => [name, { Filter: `Service.Meta.version == ${name}` }]));
    await configure('service-resolver', { Subsets });
    const Splits = [
      { ServiceSubset: 'v1', Weight: 90 },
      { ServiceSubset: 'v2', Weight: 10 },
    ];
    await configure('service-splitter', { Splits });
    await configure('service-router', {
      Routes: [{ Match: { HTTP: { PathExact: '/Test/Other' } }, Destination: { ServiceSubset: 'v3' } }],
    });
    await expect.poll(() => tally(20, 'Other')).toEqual({ v3: 20 });
    await expect.poll(() => call(), { interval: 1 }).toBe('v2');
    const { v1 = 0, v2 = 0 } = await tally(300);
    expect([v1 + v2, v2 > 0, v2 < 90]).toEqual([300, true, true]);
  });

  it('calls a route that has instances while the default route has none', async () => {
    const { call, add, configure } = await start('grpc');
    await add(serverOf(answering('canary')), { Tags: ['canary'] });
    const Subsets = { stable: { Filter: 'stable in Service.Tags' }, canary: { Filter: 'canary in Service.Tags' } };
    await configure('service-resolver', { Subsets, DefaultSubset: 'stable' });
    await expect.poll(() => call()).toMatch(/^UNAVAILABLE: .*no healthy/);
    await configure('service-router', {
      Routes: [{ Match: { HTTP: { PathExact: '/Test/Other' } }, Destination: { ServiceSubset: 'canary' } }],
    });
    await expect.poll(() => call('Other')).toBe('canary');
    expect(await call()).toMatch(/^UNAVAILABLE: no healthy upstream: stable\.api/);
  });

  it("retries and times out as the call's route says", async () => {
    const { call, add, configure, cluster } = await start('grpc');
    const attempts = new Map<string, number>();
    await add(
      serverOf(({ request }, done) => {
        attempts.set(request, (attempts.get(request) ?? 0) + 1);
        if (request === 'hang') return;
        if (attempts.get(request) === 1) done({ code: grpc.status.RESOURCE_EXHAUSTED, details: 'later' });
        else done(null, 'second attempt');
      }),
    );
    expect(await call('One', 'without a route')).toBe('RESOURCE_EXHAUSTED: later');
    await configure('service-router', {
      Routes: [{ Match: { HTTP: { PathPrefix: '/' } }, Destination: { RetryOn: ['resource-exhausted'], RequestTimeout: '20s' } }],
    });
    await expect.poll(() => call('One', String(attempts.size))).toBe('second attempt');
    const hanging = call('One', 'hang');
    await expect.poll(() => attempts.has('hang')).toBe(true);
    await cluster.clock.advance(20_000);
    expect(await hanging).toBe('DEADLINE_EXCEEDED: upstream request timeout');
  });

  it('carries more than 1,024 calls at a time', async () => {
    const { call, add, configure } = await start('grpc');
    const count = 1100;
    const Limits = { MaxConcurrentRequests: 2 * count, MaxPendingRequests: 2 * count };
    await configure('service-defaults', { UpstreamConfig: { Defaults: { Limits } } }, 'web');
    const held: grpc.sendUnaryData<string>[] = [];
    await add(
      serverOf((_call, done) => {
        if (held.push(done) === count) for (const answer of held) answer(null, 'together');
      }),
    );
    expect(await Promise.all(Array.from({ length: count }, () => call()))).toEqual(Array(count).fill('together'));
  });

  it('passes on deadlines, call credentials and cancellations', async () => {
    const { call, bidi, add } = await start('tcp');
    const started = Promise.withResolvers<grpc.ServerDuplexStream<string, string>>();
    const describeCall: Unary = (served, done) => {
      const leftMinutes = Math.round((Number(served.getDeadline()) - Date.now()) / 600_000) * 10;
      if (served.request !== 'hang') done(null, `${leftMinutes} minutes, ${String(served.metadata.get('authorization'))}`);
    };
    await add(serverOf(describeCall, started.resolve));
    const credentials = grpc.credentials.createFromMetadataGenerator((_, done) =>
      done(null, grpc.Metadata.fromHttp2Headers({ authorization: 'Bearer key' })),
    );
    expect(await call('One', 'request', undefined, { deadline: Date.now() + 3_600_000, credentials })).toBe('60 minutes, Bearer key');
    expect(await call('One', 'hang', undefined, { deadline: Date.now() + 50 })).toMatch(/^DEADLINE_EXCEEDED/);

    const stream = bidi().on('error', () => undefined);
    const served = await started.promise;
    stream.cancel();
    await once(served, 'cancelled');
    expect(served.cancelled).toBe(true);
  });

  it('carries large messages in both directions', async () => {
    const { web, add } = await start('tcp');
    await add(serverOf((call, done) => done(null, call.request)));
    const { call } = clientOf(web, { 'grpc.max_receive_message_length': -1 });
    const messages = ['a', 'b', 'c'].map((letter) => letter.repeat(12 * MIB));
    const answers = await Promise.all(messages.map((message) => call('One', message)));
    expect(answers.map((answer, at) => answer === messages[at])).toEqual([true, true, true]);
  });

  it('holds back the sender of a stream that is not read, and no other call', async () => {
    const { bidi, tally, add } = await start('tcp');
    await add(serverOf(answering('free')));
    const [stream, message, count] = [bidi(), 'x'.repeat(MIB / 4), 400];
    let sent = 0;
    for (let queued = 0; queued < count; queued++) stream.write(message, () => sent++);
    // grpc-js itself buffers without a limit until a stream is read for the first time.
    await once(stream.end(), 'readable');
    const isStalled = async (before = sent): Promise<boolean> => (await tally(20))['free'] === 20 && sent === before;
    await expect.poll(() => isStalled()).toBe(true);
    expect(sent).toBeLessThan(count);
    expect(await stream.reduce((sum: number, echo: string) => sum + echo.length, 0)).toBe(count * message.length);
  });

  it('ends a stream with UNAVAILABLE and the reason when its instance breaks away', async () => {
    const { api, bidi, serve } = await start('tcp');
    const server = createGrpcServer(api, serverOf(answering('up')));
    const accepted = once(server, 'connection');
    await serve(server);
    const stream = bidi();
    stream.write('first');
    await once(stream, 'data');
    const [socket] = (await accepted) as [Socket];
    socket.destroy();
    expect(await once(stream, 'error')).toMatchObject([{ code: grpc.status.UNAVAILABLE, details: expect.stringMatching(/closed/) }]);
  });

  it('lets a call wait for the first instance, also after the last one has left', async () => {
    const { api, call, serve } = await start('tcp');
    for (const name of ['first', 'second']) {
      await expect.poll(() => call()).toBe('UNAVAILABLE: api has no healthy instance');
      const waiting = call('One', 'request', new grpc.Metadata({ waitForReady: true }));
      const server = createGrpcServer(api, serverOf(answering(name)));
      await serve(server);
      expect(await waiting).toBe(name);
      server.close();
    }
  });

  it('ends its calls when the program leaves the mesh', async () => {
    const { web, call, bidi, add } = await start('tcp');
    await add(serverOf(answering('up')));
    const stream = bidi();
    stream.write('first');
    await once(stream, 'data');
    const [ended] = await Promise.all([once(stream, 'error'), web.close()]);
    expect(ended).toMatchObject([{ code: grpc.status.UNAVAILABLE }]);
    const left = 'UNAVAILABLE: the program has left the mesh';
    expect([await call(), await clientOf(web).call()]).toEqual([left, left]);
  });
});

it('a denied channel learns the rule, also with the protocol tcp', async () => {
  const { call, add, intend } = await start('tcp');
  await add(serverOf(answering('up')));
  await intend({ Action: 'deny' });
  await expect.poll(() => call()).toMatch(/^PERMISSION_DENIED: .*web => default\/api/);
});
