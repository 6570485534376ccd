import { isObject } from '@lictor/base';
import type { ConfigEntry } from '@lictor/protocol/internal';
import { destinationsOf, objectsOf, textOf } from '../../state/tables/config-entries.ts';
import type { NameKey } from './name-rule.ts';

/** Looks up config entries as they would be after the proposed change. */
export type EntryLookup = (kind: ConfigEntry['Kind'], name: string) => ConfigEntry | undefined;

interface Target {
  readonly service: string;
  readonly subset: string;
  /** Empty for the local datacenter. */
  readonly datacenter: string;
  readonly peer: string;
}

const HTTP_LIKE: ReadonlySet<string> = new Set(['http', 'http2', 'grpc']);

/** Limits how many splitters in a row are followed, and with it the work that one write can cause. */
const MAX_DEPTH = 64;

class ChainProblem extends Error {}

/**
 * Returns why the discovery chain of a service cannot be compiled, with Consul's message, or undefined when it can. All services in a chain
 * must have one protocol, routers and splitters require an L7 protocol, referenced subsets must exist, and references must not be circular.
 *
 * The leader has compiled the chains before it proposed the change. This check guards against concurrent changes, and cannot be replaced by
 * the compiler: it decides how entries of old logs are applied, so it must never change.
 */
export function findChainProblem(lookUp: EntryLookup, service: string, keyOf: NameKey): string | undefined {
  try {
    new ChainCheck(lookUp, service, keyOf).run();
    return undefined;
  } catch (thrown) {
    if (thrown instanceof ChainProblem) return thrown.message;
    throw thrown;
  }
}

export function isHttpLike(protocol: string): boolean {
  return HTTP_LIKE.has(protocol);
}

/**
 * The protocol as Consul's discovery chain determines it: service-defaults without a protocol mean tcp, even when proxy-defaults set
 * another one.
 */
export function protocolOf(lookUp: EntryLookup, service: string): string {
  const own = lookUp('service-defaults', service);
  if (own !== undefined) return textOf(own.Protocol).toLowerCase() || 'tcp';
  const config = lookUp('proxy-defaults', 'global')?.Config;
  const shared = isObject(config) && Object.hasOwn(config, 'protocol') ? textOf(config.protocol) : '';
  return shared.toLowerCase() || 'tcp';
}

class ChainCheck {
  readonly #lookUp: EntryLookup;
  readonly #service: string;
  readonly #keyOf: NameKey;
  readonly #resolved = new Set<string>();
  /** Splitters that were followed completely. Several paths can lead to one splitter; following it once keeps the work linear. */
  readonly #split = new Set<string>();
  #protocol = '';
  #usesL7 = false;

  constructor(lookUp: EntryLookup, service: string, keyOf: NameKey) {
    this.#lookUp = lookUp;
    this.#service = service;
    this.#keyOf = keyOf;
  }

  run(): void {
    const router = this.#lookUp('service-router', this.#service);
    const path = router === undefined ? [] : [`router:${router.Name}.default.default`];
    if (router !== undefined) {
      this.#usesL7 = true;
      this.#noteProtocol(router.Name);
      for (const destination of destinationsOf(router)) {
        this.#follow(localTarget(textOf(destination.Service) || this.#service, textOf(destination.ServiceSubset)), path);
      }
    }
    this.#follow(localTarget(this.#service, ''), path);
    if (this.#usesL7 && !isHttpLike(this.#protocol)) {
      throw new ChainProblem(
        `discovery chain ${quote(this.#service)} uses a protocol ${quote(this.#protocol)} that does not permit advanced routing or splitting behavior`,
      );
    }
  }

  /** Follows the service's splitter when the target has no subset, else its resolver. */
  #follow(target: Target, path: readonly string[]): void {
    const splitter = target.subset === '' ? this.#lookUp('service-splitter', target.service) : undefined;
    if (splitter === undefined) return this.#resolve(target);
    this.#usesL7 = true;
    const node = `splitter:${splitter.Name}.default.default`;
    if (this.#split.has(node)) return;
    const here = [...path, node];
    if (path.includes(node) || here.length > MAX_DEPTH) throw new ChainProblem(`detected circular reference: [${here.join(' -> ')}]`);
    for (const split of objectsOf(splitter.Splits)) {
      const service = textOf(split.Service) || splitter.Name;
      const next = localTarget(service, textOf(split.ServiceSubset));
      if (this.#keyOf(service) === this.#keyOf(splitter.Name)) this.#resolve(next);
      else this.#follow(next, here);
    }
    this.#split.add(node);
  }

  #resolve(first: Target, isFailover = false): void {
    /** Targets on the current redirect path, by key. */
    const redirects = new Map<string, string>();
    let target = first;
    for (;;) {
      const id = targetId(target);
      const key = this.#keyOf(id);
      if (this.#resolved.has(key)) return;
      if (target.peer === '') this.#noteProtocol(target.service);
      if (redirects.has(key)) {
        throw new ChainProblem(`detected circular resolver redirect: [${[...redirects.values(), id].join(' -> ')}]`);
      }
      redirects.set(key, id);
      const resolver = this.#lookUp('service-resolver', target.service);
      const next = nextTarget(target, resolver, this.#keyOf);
      if (next === undefined) return this.#settle(target, resolver, isFailover);
      target = next;
    }
  }

  #settle(target: Target, resolver: ConfigEntry | undefined, isFailover: boolean): void {
    const subsets = isObject(resolver?.Subsets) ? resolver.Subsets : {};
    if (target.subset !== '' && !Object.hasOwn(subsets, target.subset)) {
      throw new ChainProblem(`service ${quote(target.service)} does not have a subset named ${quote(target.subset)}`);
    }
    this.#resolved.add(this.#keyOf(targetId(target)));
    if (isFailover || !isObject(resolver?.Failover)) return;
    const failover = Object.hasOwn(resolver.Failover, target.subset) ? resolver.Failover[target.subset] : resolver.Failover['*'];
    if (!isObject(failover)) return;
    const places = [failover, ...objectsOf(failover.Targets)].filter((place) => textOf(place.Service) !== '' && textOf(place.Peer) === '');
    for (const place of places) this.#resolve(localTarget(textOf(place.Service), textOf(place.ServiceSubset)), true);
  }

  #noteProtocol(service: string): void {
    const protocol = protocolOf(this.#lookUp, service);
    if (this.#protocol === '') this.#protocol = protocol;
    if (this.#protocol === protocol) return;
    throw new ChainProblem(
      `discovery chain ${quote(this.#service)} uses inconsistent protocols; service ${quote(service)} has ${quote(protocol)} which is not ${quote(this.#protocol)}`,
    );
  }
}

/** The next target according to a resolver: its redirect, else its default subset. */
function nextTarget(target: Target, resolver: ConfigEntry | undefined, keyOf: NameKey): Target | undefined {
  if (resolver === undefined || target.peer !== '') return undefined;
  if (isObject(resolver.Redirect)) {
    const { Redirect: redirect } = resolver;
    const service = textOf(redirect.Service) || target.service;
    const redirected: Target = {
      service,
      // A subset belongs to its service, so a redirect to another service drops it.
      subset: textOf(redirect.ServiceSubset) || (keyOf(service) === keyOf(target.service) ? target.subset : ''),
      datacenter: textOf(redirect.Datacenter) || target.datacenter,
      peer: textOf(redirect.Peer),
    };
    if (keyOf(targetId(redirected)) !== keyOf(targetId(target))) return redirected;
  }
  const fallback = textOf(resolver.DefaultSubset);
  return target.subset === '' && fallback !== '' ? { ...target, subset: fallback } : undefined;
}

function localTarget(service: string, subset: string): Target {
  return { service, subset, datacenter: '', peer: '' };
}

function targetId({ service, subset, datacenter, peer }: Target): string {
  const place = peer === '' ? datacenter : `external.${peer}`;
  return [subset, service, 'default', 'default', place].filter((part) => part !== '').join('.');
}

function quote(text: string): string {
  return JSON.stringify(text);
}
