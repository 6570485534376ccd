import type { Client } from '@grpc/grpc-js';
import { joinHostPort, parseHostPortOr } from '@lictor/base';
import { preferIpv4 } from '@lictor/base/system';
import type { Probe, ProbeResult } from '../runner.ts';
import { DEFAULT_GRPC_PORT, type ProbeContext, startDeadline, timeoutMs } from './context.ts';
import { dialErrorText } from './go-errors.ts';
import { resolverOf } from './lookup.ts';

const SERVING = 1;
const STATUS_NAMES = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'];

/** Calls grpc.health.v1.Health/Check at `host:port[/service]`. The gRPC client is loaded with the first such check. */
export function createGrpcProbe(context: ProbeContext): Probe {
  const { definition } = context;
  const slash = definition.GRPC.indexOf('/');
  const address = slash === -1 ? definition.GRPC : definition.GRPC.slice(0, slash);
  const service = slash === -1 ? '' : definition.GRPC.slice(slash + 1);
  return async (signal) => {
    let client: Client;
    try {
      const dialled = context.refuseLinkLocal ? await resolveTarget(context, address) : address;
      const { createProbeClient } = await import('./grpc-client.ts');
      client = await createProbeClient(context, address, dialled);
    } catch (error) {
      return { status: 'critical', output: dialErrorText('tcp', address, error) };
    }
    using deadline = startDeadline(context.clock, timeoutMs(definition), signal);
    try {
      return await new Promise<ProbeResult>((resolve) => {
        const call = client.makeUnaryRequest('/grpc.health.v1.Health/Check', encodeRequest, decodeStatus, service, (error, status) => {
          if (deadline.isOver())
            resolve({ status: 'critical', output: 'rpc error: code = DeadlineExceeded desc = context deadline exceeded' });
          else resolve(describe(definition.GRPC, error, status));
        });
        deadline.signal.addEventListener('abort', () => call.cancel(), { once: true });
      });
    } finally {
      client.close();
    }
  };
}

/** Resolves the host in `host[:port]` once, so that a second DNS answer cannot lead to another address. */
async function resolveTarget(context: ProbeContext, address: string): Promise<string> {
  const target = parseHostPortOr(address, DEFAULT_GRPC_PORT);
  const host = preferIpv4(await resolverOf(context)(target.host || '127.0.0.1'));
  return joinHostPort(host, target.port);
}

function describe(target: string, error: Error | null, status: number | undefined): ProbeResult {
  if (error !== null) return { status: 'critical', output: errorText(error) };
  if (status === SERVING) return { status: 'passing', output: `gRPC check ${target}: success` };
  return { status: 'critical', output: `gRPC ${target} serving status: ${STATUS_NAMES[status ?? 0] ?? String(status)}` };
}

function errorText(error: Error & { readonly code?: number; readonly details?: string }): string {
  const name = error.code === undefined ? 'Unknown' : (CODE_NAMES[error.code] ?? String(error.code));
  return `rpc error: code = ${name} desc = ${error.details ?? error.message}`;
}

const CODE_NAMES: Readonly<Record<number, string>> = {
  1: 'Canceled',
  2: 'Unknown',
  3: 'InvalidArgument',
  4: 'DeadlineExceeded',
  5: 'NotFound',
  6: 'AlreadyExists',
  7: 'PermissionDenied',
  8: 'ResourceExhausted',
  9: 'FailedPrecondition',
  10: 'Aborted',
  11: 'OutOfRange',
  12: 'Unimplemented',
  13: 'Internal',
  14: 'Unavailable',
  15: 'DataLoss',
  16: 'Unauthenticated',
};

/** Encodes HealthCheckRequest, whose field 1 is the service's name. */
function encodeRequest(service: string): Buffer {
  const name = Buffer.from(service);
  return name.length === 0 ? name : Buffer.concat([Buffer.from([0x0a, ...varint(name.length)]), name]);
}

function varint(value: number): readonly number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}

/** Decodes HealthCheckResponse, whose field 1 is a varint; a missing one means UNKNOWN. */
function decodeStatus(bytes: Buffer): number {
  return bytes.length >= 2 && bytes[0] === 0x08 ? (bytes[1] ?? 0) : 0;
}
