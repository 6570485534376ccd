import { LictorError } from '@lictor/protocol/internal';
import { MAX_NAME_LENGTH, type ResourceKind } from '../proto/envoy.ts';
import { combinedVersion } from './encoder.ts';
import type { Accepted, AdsRequest, AdsResponse, AdsVariant, EncodedResource, Rejection, ResourcesByName } from './types.ts';

const WILDCARD_NAME = '*';
const MAX_NAMES = 10_000;
/** The approximate memory that a string and its entry in a set need besides the characters. */
const BYTES_PER_TEXT = 64;
/** The version of a resource that the proxy may have in any version, or not at all. */
const UNCERTAIN = { version: '' };

/**
 * One proxy's subscription to one kind of resources: the names that it wants, and the versions that it has.
 *
 * 1. At most one response is unanswered. Changes in the meantime go into the next one, so a slow proxy needs no queue.
 * 2. A rejected version is sent again only after `forceResend`.
 * 3. After a NACK of several resources the delta variant sends them one by one. That finds the faulty one, and delivers the others.
 * 4. The substitute for a rejected resource is sent once. The resource still counts as rejected.
 */
export class Subscription {
  #available: ResourcesByName = new Map();
  /** True from when the proxy was found to have exactly what it should, until anything changes. A change mostly concerns only one kind. */
  #isSettled = false;
  readonly #kind: ResourceKind;
  readonly #variant: AdsVariant;
  readonly #names = new Set<string>();
  /** The resources that the proxy has accepted. Of those from an earlier stream only the version is known. */
  readonly #held = new Map<string, EncodedResource | { readonly version: string }>();
  /** The names that are sent next whatever version the proxy has, because it waits for them. */
  readonly #forced = new Set<string>();
  readonly #rejected = new Map<string, { readonly version: string; readonly detail: string }>();
  /** The substitutes that have not been sent yet. */
  #substitutes: Map<string, EncodedResource> | undefined;
  #pending: AdsResponse | undefined;
  #phase: 'unasked' | 'asked' | 'answered' = 'unasked';
  #hasNamed = false;

  constructor(kind: ResourceKind, variant: AdsVariant) {
    this.#kind = kind;
    this.#variant = variant;
  }

  /** The resources that exist for this proxy. */
  get available(): ResourcesByName {
    return this.#available;
  }

  set available(resources: ResourcesByName) {
    this.#isSettled &&= resources === this.#available;
    this.#available = resources;
    this.#substitutes = undefined;
  }

  /** Offers resources in place of the rejected ones with the same names, until the available resources are set again. */
  substitute(resources: ResourcesByName): void {
    this.#substitutes = new Map(resources.entries().filter(([, { error }]) => error === undefined));
  }

  get isAsked(): boolean {
    return this.#phase !== 'unasked';
  }

  get canSend(): boolean {
    return this.isAsked && this.#pending === undefined && !this.#isSettled;
  }

  /** True when the proxy treats the next response as the complete set, so that no resource may be left out of it. */
  get expectsAll(): boolean {
    return this.#isRoot && (this.#variant === 'sotw' || (this.#phase === 'asked' && this.#held.size === 0));
  }

  /** Listeners and clusters name the resources of the other kinds, and only they have wildcards. */
  get #isRoot(): boolean {
    return this.#kind === 'listeners' || this.#kind === 'clusters';
  }

  wants(name: string): boolean {
    return this.#names.has(name) || (this.#isRoot && this.#names.has(WILDCARD_NAME));
  }

  /** The version that the proxy has for certain, or empty. */
  versionOf(name: string): string {
    return this.#held.get(name)?.version ?? '';
  }

  isRejected(name: string): boolean {
    return this.#rejectionOf(name) !== undefined;
  }

  /** @returns whether the request answers the pending response. @throws LictorError `too-large` */
  receive(request: AdsRequest): boolean {
    this.#isSettled = false;
    const answered = this.#pending?.nonce === request.nonce ? this.#pending : undefined;
    if (answered !== undefined) {
      this.#pending = undefined;
      if (request.error === undefined) this.#accept(answered);
      else this.#reject(answered, request.error);
    }
    this.#changeNames(request);
    if (!this.isAsked) this.#resume(request.initialVersions);
    for (const name of this.#held.keys()) if (!this.wants(name)) this.#held.delete(name);
    for (const name of this.#rejected.keys()) if (!this.wants(name) || !this.isRejected(name)) this.#rejected.delete(name);
    return answered !== undefined;
  }

  /** Makes these resources due even when the proxy has their present version, or has rejected it. */
  forceResend(names: readonly string[]): void {
    this.#isSettled &&= names.length === 0;
    for (const name of names) if (this.wants(name)) this.#forced.add(name);
  }

  /** The resources that have to be sent. */
  due(): EncodedResource[] {
    return this.#wanted().flatMap((resource) => {
      const { name, version, error } = resource;
      if (!this.isRejected(name)) return this.#forced.has(name) || this.versionOf(name) !== version ? resource : [];
      const substitute = this.#substitutes?.get(name);
      if (substitute !== undefined && substitute.version !== this.versionOf(name)) return substitute;
      return this.#forced.has(name) && error === undefined ? resource : [];
    });
  }

  /** True when a resource has to wait for the answer to an earlier response. */
  hasBacklog(): boolean {
    return this.#pending !== undefined && !new Set(this.due()).isSubsetOf(new Set(this.#pending.resources));
  }

  /** The names that the proxy has, and that no longer exist. */
  obsolete(): string[] {
    return [...this.#held.keys()].filter((name) => !this.available.has(name));
  }

  /** True when the proxy has accepted the present version of all that it wants. */
  isCurrent(): boolean {
    if (this.#isSettled) return true;
    return this.#pending === undefined && this.#wanted().every(({ name, version }) => this.versionOf(name) === version);
  }

  /** The size of the names and versions that the proxy has reported and that match no resource. The others are bounded by the resources. */
  unknownBytes(): number {
    if (this.#isSettled) return 0;
    let bytes = 0;
    const countName = (name: string): void => {
      if (name !== WILDCARD_NAME && !this.available.has(name)) bytes += BYTES_PER_TEXT + name.length;
    };
    this.#names.forEach(countName);
    this.#pending?.removed.forEach(countName);
    for (const [name, { version }] of this.#held) {
      if (this.available.get(name)?.version !== version) bytes += BYTES_PER_TEXT + name.length + version.length;
    }
    return bytes;
  }

  accepted(): Accepted {
    const held = [...this.#held.values()].filter((one) => one !== UNCERTAIN);
    return { kind: this.#kind, count: held.length, version: combinedVersion(held) };
  }

  rejections(): Rejection[] {
    if (this.#isSettled) return [];
    const names = this.#wanted()
      .map(({ name }) => name)
      .filter((name) => this.isRejected(name));
    const byDetail = Map.groupBy(names, (name) => this.#rejectionOf(name)!);
    return [...byDetail].map(([detail, group]) => ({ kind: this.#kind, names: group, detail }));
  }

  /** Makes the next response. Undefined when there is nothing to send. */
  send(due: readonly EncodedResource[], obsolete: readonly string[], nonce: string): AdsResponse | undefined {
    // A proxy that is told that a name does not exist stops waiting for it.
    const removed = [...new Set([...obsolete, ...[...this.#forced].filter((name) => !this.available.has(name))])];
    if (due.length + removed.length === 0 && !(this.#isRoot && this.#phase === 'asked')) {
      this.#isSettled = this.#forced.size === 0 && this.isCurrent() && this.unknownBytes() === 0;
      return undefined;
    }
    const resources = this.#variant === 'delta' ? this.#isolateSuspects(due) : this.#isRoot ? this.#wholeState(due, removed) : due;
    for (const name of [...removed, ...resources.map((resource) => resource.name)]) this.#forced.delete(name);
    for (const resource of resources) if (this.#substitutes?.get(resource.name) === resource) this.#substitutes.delete(resource.name);
    this.#phase = 'answered';
    return (this.#pending = { kind: this.#kind, nonce, resources, removed });
  }

  #rejectionOf(name: string): string | undefined {
    const [resource, rejected] = [this.available.get(name), this.#rejected.get(name)];
    return resource?.error ?? (rejected?.version === resource?.version ? rejected?.detail : undefined);
  }

  #wanted(): EncodedResource[] {
    return [...this.available.values()].filter(({ name }) => this.wants(name));
  }

  /** Sends the resources of a rejected response one at a time, after all others, to find the faulty one. */
  #isolateSuspects(due: readonly EncodedResource[]): readonly EncodedResource[] {
    const unsuspected = due.filter(({ name }) => this.#held.get(name) !== UNCERTAIN && !this.isRejected(name));
    return unsuspected.length > 0 ? unsuspected : due.slice(0, 1);
  }

  #wholeState(due: readonly EncodedResource[], removed: readonly string[]): readonly EncodedResource[] {
    const dueByName = new Map(due.map((resource) => [resource.name, resource]));
    const present = this.#wanted().flatMap(
      (each) => dueByName.get(each.name) ?? (each.error === undefined ? each : this.#held.get(each.name)) ?? [],
    );
    const gone = new Set(removed);
    const kept = this.obsolete().flatMap((name) => (gone.has(name) ? [] : this.#held.get(name)!));
    return [...present, ...kept].filter((held): held is EncodedResource => 'bytes' in held);
  }

  #accept({ resources, removed }: AdsResponse): void {
    for (const name of removed) this.#held.delete(name);
    for (const resource of resources) {
      this.#held.set(resource.name, resource);
      if (this.#rejected.get(resource.name)?.version === resource.version) this.#rejected.delete(resource.name);
    }
  }

  #reject({ resources, removed }: AdsResponse, detail: string): void {
    const changed = resources.filter(({ name, version }) => this.versionOf(name) !== version);
    // When a response with only removals is rejected, they count as done, because the proxy would reject them again each time.
    if (changed.length === 0 || this.#variant === 'sotw') for (const name of removed) this.#held.delete(name);
    for (const { name, version } of changed) {
      // Envoy applies the valid part of some responses that it rejects.
      if (changed.length > 1 || this.#variant === 'sotw') this.#held.set(name, UNCERTAIN);
      const isSubstitute = this.isRejected(name) && version !== this.available.get(name)?.version;
      if (!isSubstitute && (changed.length === 1 || this.#variant === 'sotw')) this.#rejected.set(name, { version, detail });
    }
  }

  #changeNames({ subscribe, unsubscribe }: AdsRequest): void {
    const isDelta = this.#variant === 'delta';
    this.#hasNamed ||= subscribe.length + unsubscribe.length > 0;
    // A proxy that has never named a resource wants all of them.
    const named = new Set(this.#hasNamed ? subscribe : [WILDCARD_NAME]);
    for (const name of isDelta ? unsubscribe : this.#names.difference(named)) {
      this.#names.delete(name);
      this.#forced.delete(name);
    }
    for (const name of named) {
      if (name !== WILDCARD_NAME && (isDelta || !this.#names.has(name))) this.#forced.add(name);
      if (this.#names.add(name).size > MAX_NAMES || name.length > MAX_NAME_LENGTH) {
        throw new LictorError('too-large', `a stream may name ${MAX_NAMES} ${this.#kind} of ${MAX_NAME_LENGTH} characters`);
      }
    }
  }

  #resume(versions: AdsRequest['initialVersions']): void {
    this.#phase = 'asked';
    for (const [name, version] of Object.entries(versions)) {
      if (Math.max(name.length, version.length) > MAX_NAME_LENGTH) {
        throw new LictorError('too-large', `a name or version of ${this.#kind} may have ${MAX_NAME_LENGTH} characters`);
      }
      this.#held.set(name, { version });
      this.#forced.delete(name);
    }
  }
}
