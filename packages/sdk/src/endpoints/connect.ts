import type { ExplainedDecision, ReportDelivery, RequestSketch } from '@lictor/mesh/internal';
import {
  type CaConfiguration,
  type CaConfigurationRequest,
  type CaRoots,
  foldName,
  type Intention,
  type IntentionPermission,
  type IntentionRequest,
  type IntentionSuggestions,
  type ObservedTraffic,
  type schema,
  type TapFilter,
  type TapPage,
  type TrafficReport,
  WILDCARD,
} from '@lictor/protocol/internal';
import { ApiError } from '../errors.ts';
import { apiPath } from '../http.ts';
import type { Answer, QueryOptions, WriteOptions } from '../query.ts';
import { ConfigApi } from './config.ts';
import { EndpointGroup, type InJson } from './endpoint-group.ts';

export type IntentionInput = InJson<
  Readonly<Partial<IntentionRequest>>,
  {
    readonly SourceName: string;
    readonly DestinationName: string;
    readonly Permissions?: readonly IntentionPermission[];
    readonly Meta?: Readonly<Record<string, string>>;
  }
>;

export type CaConfigurationInput = schema.Immutable<Partial<CaConfigurationRequest>>;

export interface TrafficOptions extends QueryOptions {
  /** The period before now whose calls are counted, as a Go duration of at most `168h`. Default: `1h`. */
  readonly window?: string;
  /** Returns only the calls from or to this service. Default: all calls. */
  readonly service?: string;
  /** Returns only the calls from this service. Default: all calls. */
  readonly source?: string;
  /** Returns only the calls to this service. Default: all calls. */
  readonly destination?: string;
  /** Adds `Instances`, the calls to each instance of `destination`. Default: false. */
  readonly instances?: boolean;
  /** Adds the counts of each minute. Default: false. */
  readonly series?: boolean;
}

export interface TapOptions extends QueryOptions, TapFilter {}

export interface IntentionCheck {
  readonly Allowed: boolean;
  /** True when the intentions deny the connection, and only audit mode lets it pass. */
  readonly Audited?: boolean;
}

export interface SuggestOptions extends QueryOptions {
  /** Considers only the calls to this service. Default: all calls. */
  readonly destination?: string;
  /** The period before now whose calls are considered, as a Go duration such as `24h`. Default: all that the servers have kept. */
  readonly window?: string;
}

const INTENTIONS = ['connect', 'intentions'] as const;

/** /v1/connect: the CA and the intentions. */
export class ConnectApi extends EndpointGroup {
  caRoots(options: QueryOptions = {}): Promise<Answer<CaRoots>> {
    return this.http.query(apiPath('connect', 'ca', 'roots'), options);
  }

  caConfiguration(options: QueryOptions = {}): Promise<Answer<Omit<CaConfiguration, 'ClusterID'>>> {
    return this.http.query(apiPath('connect', 'ca', 'configuration'), options);
  }

  async setCaConfiguration(configuration: CaConfigurationInput, options: WriteOptions = {}): Promise<void> {
    await this.http.text('PUT', apiPath('connect', 'ca', 'configuration'), { ...options, body: JSON.stringify(configuration) });
  }

  /** Returns which services have called which. Only Lictor has this. */
  traffic({ window, service, source, destination, series, instances, ...options }: TrafficOptions = {}): Promise<Answer<ObservedTraffic>> {
    const parameters = { window, service, source, destination, series: series || undefined, instances: instances || undefined };
    return this.http.query(apiPath('connect', 'traffic'), { ...options, parameters });
  }

  /**
   * Returns the calls that a service has received since the answer whose index is passed as `index`. It does not block. The first call begins
   * the tap, which ends ten seconds after the last. Only Lictor has this.
   */
  tap(service: string, { source, method, path, status, outcome, ...options }: TapOptions = {}): Promise<Answer<TapPage>> {
    return this.http.query(apiPath('connect', 'tap', service), { ...options, parameters: { source, method, path, status, outcome } });
  }

  /**
   * Reports the calls that a service has received to the agent, as proxies do. With Consul and the first release of Lictor, which lack the endpoint, the
   * result is `unsupported`.
   * @throws ApiError | TransportError when the same report may succeed later
   */
  async reportTraffic(report: TrafficReport, options: WriteOptions = {}): Promise<ReportDelivery> {
    try {
      await this.http.write('POST', apiPath('agent', 'lictor', 'traffic'), report, options);
      return 'taken';
    } catch (error) {
      if (!(error instanceof ApiError) || error.status === 429 || error.status >= 500) throw error;
      return error.status === 404 || error.status === 405 ? 'unsupported' : 'refused';
    }
  }

  intentions(options: QueryOptions = {}): Promise<Answer<readonly Intention[]>> {
    return this.http.list(apiPath(...INTENTIONS), options);
  }

  /** Returns an intention by its names, `[[partition/]namespace/]name`. Undefined when Consul answers 404, or 400 for an invalid name. */
  async intentionExact(source: string, destination: string, options: QueryOptions = {}): Promise<Answer<Intention | undefined>> {
    try {
      return await this.http.find(apiPath(...INTENTIONS, 'exact'), { ...options, parameters: { source, destination } });
    } catch (error) {
      if (!isExactUnknown(error)) throw error;
      const { value, meta } = await this.intentions(options);
      const wanted = [withNamespace(source), withNamespace(destination)].join();
      return { value: value.find((intention) => namesOf(intention) === wanted), meta };
    }
  }

  /** Returns an intention that was created through the deprecated endpoints, by its id; undefined when it does not exist. */
  async intentionById(id: string, options: QueryOptions = {}): Promise<Intention | undefined> {
    return (await this.http.find<Intention>(apiPath(...INTENTIONS, id), options)).value;
  }

  /** Creates an intention and returns its id. */
  async createIntention(intention: IntentionInput, options: WriteOptions = {}): Promise<string> {
    return (await this.http.write<{ readonly ID: string }>('POST', apiPath(...INTENTIONS), intention, options)).ID;
  }

  async updateIntention(id: string, intention: IntentionInput, options: WriteOptions = {}): Promise<void> {
    await this.http.write('PUT', apiPath(...INTENTIONS, id), intention, options);
  }

  /** Creates the intention, or replaces the one with the same source and destination. */
  async upsertIntention(intention: IntentionInput, options: WriteOptions = {}): Promise<void> {
    const parameters = {
      source: qualified(intention.SourceNS, intention.SourceName),
      destination: qualified(intention.DestinationNS, intention.DestinationName),
    };
    try {
      await this.http.write('PUT', apiPath(...INTENTIONS, 'exact'), intention, { ...options, parameters });
    } catch (error) {
      if (!isExactUnknown(error)) throw error;
      const { value: existing } = await this.intentionExact(parameters.source, parameters.destination, options);
      if (existing?.ID) await this.updateIntention(existing.ID, { ...intention, ID: existing.ID }, options);
      else await this.createIntention(intention, options);
    }
  }

  async deleteIntention(id: string, options: WriteOptions = {}): Promise<void> {
    await this.http.text('DELETE', apiPath(...INTENTIONS, id), options);
  }

  async deleteIntentionExact(source: string, destination: string, options: WriteOptions = {}): Promise<void> {
    try {
      await this.http.text('DELETE', apiPath(...INTENTIONS, 'exact'), { ...options, parameters: { source, destination } });
    } catch (error) {
      if (!isExactUnknown(error)) throw error;
      const { value: existing } = await this.intentionExact(source, destination, options);
      if (existing?.ID) await this.deleteIntention(existing.ID, options);
    }
  }

  /** Returns the intentions that match `name` as source or destination, highest precedence first. */
  async matchIntentions(by: 'source' | 'destination', name: string, options: QueryOptions = {}): Promise<Answer<readonly Intention[]>> {
    const parameters = { by, name };
    const { value, meta } = await this.http.query<Readonly<Record<string, readonly Intention[] | null>>>(apiPath(...INTENTIONS, 'match'), {
      ...options,
      parameters,
    });
    return { value: value[name] ?? [], meta };
  }

  /** @deprecated Use `intentionCheck`, and the field `Allowed` of its result. */
  async checkIntention(source: string, destination: string, options: QueryOptions = {}): Promise<boolean> {
    return (await this.intentionCheck(source, destination, options)).Allowed;
  }

  /** Returns whether the intentions allow a connection, and whether only audit mode does. */
  async intentionCheck(source: string, destination: string, options: QueryOptions = {}): Promise<IntentionCheck> {
    const parameters = { source, destination, 'source-type': 'consul' };
    const path = apiPath(...INTENTIONS, 'check');
    return (await this.http.query<IntentionCheck>(path, { ...options, parameters })).value;
  }

  /** Returns the decision for a connection, or for the request in the options, with its rule. Consul does not have this. */
  async explainIntention(
    source: string,
    destination: string,
    { method, path, header, ...options }: QueryOptions & RequestSketch = {},
  ): Promise<ExplainedDecision> {
    const parameters = { source, destination, method: method || undefined, path: path || undefined, header };
    return (await this.http.query<ExplainedDecision>(apiPath(...INTENTIONS, 'explain'), { ...options, parameters })).value;
  }

  /** Returns the intentions that the observed calls need. Consul does not have this. */
  suggestIntentions({ destination, window, ...options }: SuggestOptions = {}): Promise<Answer<IntentionSuggestions>> {
    const parameters = { destination: destination || undefined, window: window || undefined };
    return this.http.query(apiPath(...INTENTIONS, 'suggest'), { ...options, parameters });
  }

  /**
   * Turns audit mode on or off for a destination, or with `*` for the mesh, and keeps the rest of the config entry. Returns false when another client
   * has changed the entry at the same time, so that nothing was written. Consul does not have this.
   */
  async setAudit(destination: string, isOn: boolean, options: WriteOptions = {}): Promise<boolean> {
    const isMesh = destination === WILDCARD;
    const [Kind, Name, field] = isMesh
      ? (['mesh', 'mesh', 'AuditIntentions'] as const)
      : (['service-intentions', destination, 'Audit'] as const);
    const config = new ConfigApi(this.http);
    const { value: entry } = await config.find(Kind, Name, options);
    if ((entry?.[field] === true) === isOn) return true;
    const guarded = { ...options, cas: entry?.ModifyIndex ?? 0 };
    if (!isOn && Array.isArray(entry?.Sources) && entry.Sources.length === 0) return config.delete(Kind, Name, guarded);
    return config.set({ Kind, ...(!isMesh && { Name }), ...entry, [field]: isOn }, guarded);
  }
}

/** Consul before 1.9 has no endpoint for exact names and reads `exact` as an intention's id. */
function isExactUnknown(error: unknown): boolean {
  return error instanceof ApiError && /UUID must be 36 characters/.test(error.body);
}

function namesOf({ SourceNS, SourceName, DestinationNS, DestinationName }: Intention): string {
  return [withNamespace(qualified(SourceNS, SourceName)), withNamespace(qualified(DestinationNS, DestinationName))].join();
}

function withNamespace(name: string): string {
  return foldName(name.includes('/') ? name : `default/${name}`);
}

function qualified(namespace: string | undefined, name: string): string {
  return namespace ? `${namespace}/${name}` : name;
}
