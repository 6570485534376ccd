import { catalogProxyOf, representedBy } from '@lictor/mesh/internal';
import { envoyVersionWarning, isSameName, LictorError, type ProxyReport, type ServerRpc } from '@lictor/protocol/internal';
import { type AdsNode, type AdsVariant, decodeAdsNode, ResourceEncoder } from '@lictor/xds/internal';
import type { LocalServices, ProxySnapshots, ProxyStreams } from '../contracts/index.ts';
import { ByteBudget } from '../grpc/byte-budget.ts';
import type { GrpcCall } from '../grpc/call.ts';
import { reportTime } from '../proxy-streams/report.ts';
import type { StreamPermissions } from '../proxy-streams/stream-permissions.ts';
import type { AccessLogService } from './access-logs.ts';
import type { AdmissionDeps, AdmittedProxy, StreamAdmission } from './admission.ts';
import { AdsStream, type AdsStreamDeps } from './stream.ts';

export interface AdsDeps
  extends Omit<AdsStreamDeps, 'updates' | 'unknownNames' | 'encoder' | 'envoyVersion' | 'trafficLog'>,
    AdmissionDeps {
  readonly server: ServerRpc;
  readonly services: Pick<LocalServices, 'get'>;
  readonly proxySnapshots: ProxySnapshots;
  readonly proxyStreams: ProxyStreams;
  readonly accessLogs: Pick<AccessLogService, 'admit'>;
  readonly admission: StreamAdmission;
}

type KnownProxy = AdsNode & AdmittedProxy;

/** All streams can resume at once with 80 upstreams each, whose names are unknown until their configuration is built. */
const MAX_UNKNOWN_NAME_BYTES = 512 * 1024 * 1024;
/** How long a configured proxy keeps its configuration rather than get one with a failed upstream. New intentions wait for this too. */
const GAPS_WAIT_MS = 20_000;

/** Envoy's aggregated discovery service. Whatever goes wrong ends the stream: Envoy then keeps its configuration, and connects again. */
export class AdsService {
  readonly #deps: AdsDeps;
  readonly #encoder = new ResourceEncoder(() => this.#deps.metrics.incrCounter('xds.server.encoded'));
  readonly #unknownNames = new ByteBudget<GrpcCall>(MAX_UNKNOWN_NAME_BYTES, (call) =>
    call.fail(new LictorError('rate-limited', 'the xDS streams of this agent name too many resources that do not exist')),
  );

  constructor(deps: AdsDeps) {
    this.#deps = deps;
  }

  async serve(call: GrpcCall, variant: AdsVariant): Promise<void> {
    const { permissions, admission } = this.#deps;
    // The token is resolved first, so that a caller with an unknown token cannot learn which proxies exist.
    await permissions?.resolve(call.token);
    const proxy = await this.#find(variant, call);
    await admission.run(call, proxy, (granted) => this.#follow(call, variant, proxy, granted));
  }

  async #find(variant: AdsVariant, call: GrpcCall): Promise<KnownProxy> {
    const { token, signal } = call;
    const node = decodeAdsNode(variant, call.peek());
    const { proxyId, nodeName } = node;
    if (proxyId === '') throw new LictorError('invalid-argument', 'node.id must be the ID of a registered proxy');
    const config = this.#deps.config();
    const own = this.#deps.services.get(proxyId);
    const mayBeInCatalog = config.server && nodeName !== '';
    if (own !== undefined && (!mayBeInCatalog || isSameName(nodeName, config.nodeName))) return { ...node, service: representedBy(own) };
    if (!mayBeInCatalog) throw new LictorError('not-found', `unknown service ID: ${proxyId}`);
    const { value } = await this.#deps.server.call('Catalog.NodeServices', { node: nodeName, serviceId: proxyId }, { token, signal });
    return { ...node, service: representedBy(catalogProxyOf(value, proxyId).proxy), catalogNode: nodeName };
  }

  async #follow(call: GrpcCall, variant: AdsVariant, proxy: KnownProxy, { mayRepresent }: StreamPermissions): Promise<void> {
    const { clock, metrics, slices, config, proxySnapshots, proxyStreams } = this.#deps;
    const { proxyId: ProxyID, service: Service, catalogNode, software, version } = proxy;
    const logger = this.#deps.logger.with({ proxy: ProxyID });
    const warning = software === 'envoy' ? envoyVersionWarning(version) : undefined;
    if (warning !== undefined) logger.warn(warning);
    const grant = proxy.agentCluster === '' ? undefined : this.#deps.accessLogs.admit(call.token, proxy);
    const stream = new AdsStream(call, variant, {
      clock,
      metrics,
      slices,
      logger,
      updates: this.#deps.admission.updates,
      unknownNames: this.#unknownNames,
      encoder: this.#encoder,
      envoyVersion: version,
      trafficLog: grant && { cluster: proxy.agentCluster, name: grant.name },
    });
    const Stream = {
      Protocol: variant,
      Software: `${software} ${version}`.trim(),
      Address: call.peer,
      ConnectedAt: reportTime(clock.now()),
    };
    const report = (): ProxyReport => {
      const progress = stream.report();
      return {
        ProxyID,
        Node: catalogNode ?? config().nodeName,
        Service,
        Stream,
        ...progress,
        Warnings: progress.Warnings.concat(warning ?? []),
      };
    };

    const gaps = proxy.isConfigured ? new AbortController() : undefined;
    const gapsTimer = gaps && clock.setTimer(GAPS_WAIT_MS, () => gaps.abort());
    const options = {
      token: call.token,
      signal: call.signal,
      mayRepresent,
      isEnvoy: true,
      catalogNode,
      noGapsUntil: gaps?.signal,
      slices,
    };
    const following = proxySnapshots.follow({ ProxyID, Service: '', Upstreams: [] }, options, (snapshot) => {
      // The snapshot has the private key of its service, and the token was checked only for the former service.
      if (snapshot.Service !== Service) throw new LictorError('rejected', 'The proxy has another service now');
      gapsTimer?.cancel();
      grant?.update(snapshot, catalogNode ?? config().nodeName);
      stream.offer(snapshot);
    });
    proxyStreams.add(report);
    try {
      await Promise.race([following, stream.readRequests()]);
    } finally {
      proxyStreams.delete(report);
      grant?.close();
      gapsTimer?.cancel();
    }
  }
}
