import { type Authorizer, requireAccess } from '@lictor/mesh';
import { envoyVersionWarning, LictorError } from '@lictor/protocol';
import { ADS_SERVICE, type AdsVariant, decodeAdsNode, ResourceEncoder } from '@lictor/xds';
import type { LocalServices, ProxySnapshots, RuntimeConfig, TokenRights } from '../contracts/index.ts';
import type { GrpcCall, GrpcServices } from '../grpc/call.ts';
import { requireDuringCall } from '../grpc/rights.ts';
import { representedBy } from '../proxy-snapshot/index.ts';
import { AdsStream, type AdsStreamDeps } from './stream.ts';
import { UpdateLimit } from './update-limit.ts';

export interface AdsDeps extends Omit<AdsStreamDeps, 'updates' | 'encoder' | 'envoyVersion'> {
  readonly config: () => RuntimeConfig;
  readonly services: Pick<LocalServices, 'get'>;
  readonly proxySnapshots: ProxySnapshots;
  readonly rights?: TokenRights | undefined;
}

/** Envoy's aggregated discovery service. Whatever goes wrong ends the stream: Envoy then keeps its configuration, and connects again. */
export function createAdsService(deps: AdsDeps): GrpcServices {
  const shared = { ...deps, encoder: new ResourceEncoder(), updates: new UpdateLimit(deps.clock, () => deps.config().xdsUpdatesPerSecond) };
  return {
    [ADS_SERVICE]: {
      DeltaAggregatedResources: (call) => serve(call, 'delta', shared),
      StreamAggregatedResources: (call) => serve(call, 'sotw', shared),
    },
  };
}

async function serve(call: GrpcCall, variant: AdsVariant, deps: AdsDeps & Omit<AdsStreamDeps, 'envoyVersion'>): Promise<void> {
  const node = decodeAdsNode(variant, call.first);
  if (node.proxyId === '') throw new LictorError('invalid-argument', 'node.id must be the ID of a registered proxy');
  const registered = deps.services.get(node.proxyId);
  if (registered === undefined) throw new LictorError('not-found', `unknown service ID: ${node.proxyId}`);
  const service = representedBy(registered);
  const mayRepresent = await requireServiceWrite(call, service, deps.rights);

  const logger = deps.logger.with({ proxy: node.proxyId });
  const warning = node.software === 'envoy' ? envoyVersionWarning(node.version) : undefined;
  if (warning !== undefined) logger.warn(warning);
  const stream = new AdsStream(call, variant, { ...deps, logger, envoyVersion: node.version });
  const options = { token: call.token, signal: call.signal, mayRepresent, isEnvoy: true };
  const following = deps.proxySnapshots.follow({ ProxyID: node.proxyId, Service: '', Upstreams: [] }, options, (snapshot) => {
    // The snapshot has the private key of its service, for which the token was not checked.
    if (snapshot.Service !== service) throw new LictorError('unavailable', 'The proxy has another service now');
    stream.offer(snapshot);
  });
  await Promise.race([following, stream.readRequests()]);
}

/** @returns a test for the further services of a terminating gateway. The call ends when one of its answers no longer holds */
async function requireServiceWrite(call: GrpcCall, service: string, rights: TokenRights | undefined): Promise<(name: string) => boolean> {
  const answers = new Map<string, boolean>();
  let current: Authorizer | undefined;
  const mayWrite = (name: string): boolean => current?.allows('service', name, 'write') === true;
  await requireDuringCall(call, rights, (authorizer) => {
    current = authorizer;
    requireAccess(authorizer, 'service', service, 'write');
    if (answers.entries().some(([name, answer]) => mayWrite(name) !== answer))
      throw new LictorError('unavailable', 'The rights of the token have changed');
  });
  return (name) => answers.set(name, answers.get(name) ?? mayWrite(name)).get(name)!;
}
