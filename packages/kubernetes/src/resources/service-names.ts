import { isObject } from '@lictor/base';
import { type ConfigEntryKind, foldName, WILDCARD } from '@lictor/protocol/internal';
import { type LocalName, type NameTable, suffixOf } from '../identity/name-table.ts';
import { claimedNameOf } from './entry-spec.ts';
import type { EntryResourceKind, Resource } from './kinds.ts';

type Block = Record<string, unknown>;

/** A resource whose services have their names in the mesh. */
export interface ResolvedResource {
  readonly resource: Resource;
  readonly problems: readonly string[];
  /** What the status says about names that leave their namespace open. */
  readonly notes: readonly string[];
  /** The folded names, as the resource has them, on whose namespaces the result depends. */
  readonly mentioned: ReadonlySet<string>;
  /** The names of the mesh that must not pass to another namespace while the resource exists. */
  readonly needed: readonly string[];
}

/** The blocks of a spec that name a service, where `*` is each item. Those with the key `service` say where calls go. */
const REFERENCES: Readonly<Partial<Record<ConfigEntryKind, { readonly key: 'name' | 'service'; readonly paths: readonly string[] }>>> = {
  'exported-services': { key: 'name', paths: ['services.*'] },
  'ingress-gateway': { key: 'name', paths: ['listeners.*.services.*'] },
  'service-defaults': { key: 'name', paths: ['upstreamConfig.overrides.*'] },
  'service-intentions': { key: 'name', paths: ['sources.*'] },
  'service-resolver': { key: 'service', paths: ['redirect', 'failover.*', 'failover.*.targets.*'] },
  'service-router': { key: 'service', paths: ['routes.*.destination', 'routes.*.destination.splits.*'] },
  'service-splitter': { key: 'service', paths: ['splits.*'] },
  'terminating-gateway': { key: 'name', paths: ['services.*'] },
};

/** Returns the service that a resource configures, or undefined when its name counts in the whole mesh. */
export function subjectOf(kind: EntryResourceKind, resource: Resource, names: NameTable): LocalName | undefined {
  const name = claimedNameOf(kind, resource);
  if (!names.isNamespaced || !kind.entryKind.startsWith('service-') || name === '' || name === WILDCARD) return undefined;
  const named = kind.entryKind === 'service-intentions' ? blocksAt(resource.spec, ['destination'])[0]?.['namespace'] : undefined;
  return { name, namespace: textOf(named) || (resource.metadata.namespace ?? '') };
}

/** Returns the name of a resource's entry, and holds it for the service's namespace, so that a pod of another cannot come and inherit the entry. */
export function holdEntryName(kind: EntryResourceKind, resource: Resource, names: NameTable): string {
  const subject = subjectOf(kind, resource, names);
  if (subject === undefined) return claimedNameOf(kind, resource);
  const meshName = names.meshNameOf(subject.namespace, subject.name);
  names.hold(subject.namespace, meshName);
  return meshName;
}

/** Replaces each `name` and `namespace` of a service in a resource by its name in the mesh. */
export function resolveServiceNames(kind: EntryResourceKind, given: Resource, names: NameTable): ResolvedResource {
  if (!names.isNamespaced) return { resource: given, problems: [], notes: [], mentioned: new Set(), needed: [] };
  const spec: Block = structuredClone(given.spec ?? {});
  const subject = subjectOf(kind, given, names);
  const name = subject ? names.meshNameOf(subject.namespace, subject.name) : given.metadata.name;
  const resolver = new Resolver(names, given.metadata.namespace ?? '', subject);
  const { key = 'name', paths = [] } = REFERENCES[kind.entryKind] ?? {};
  for (const block of paths.flatMap((path) => blocksAt(spec, path.split('.')))) resolver.resolve(block, key);
  if (kind.entryKind === 'service-intentions') {
    for (const destination of blocksAt(spec, ['destination'])) resolver.resolve(destination, 'name', subject && name);
    if (Array.isArray(spec['sources'])) spec['sources'] = resolver.settleSources(blocksAt(spec, ['sources', '*']));
  }
  const { problems, notes, mentioned, needed } = resolver;
  return { resource: { metadata: { ...given.metadata, name }, spec }, problems, notes, mentioned, needed };
}

/** Resolves the references of one resource. The result depends on which namespaces have a service, and not on which had it first. */
class Resolver {
  readonly problems: string[] = [];
  readonly notes: string[] = [];
  readonly mentioned = new Set<string>();
  readonly needed: string[] = [];
  readonly #names: NameTable;
  readonly #namespace: string;
  readonly #subject: LocalName | undefined;
  /** The blocks that were taken to mean the service of another namespace. */
  readonly #inferred = new Set<Block>();
  /** The services of other namespaces that a block may have been meant to restrict. */
  readonly #possiblyRestricted = new Set<string>();

  constructor(names: NameTable, namespace: string, subject: LocalName | undefined) {
    this.#names = names;
    this.#namespace = namespace;
    this.#subject = subject;
    if (subject === undefined) return;
    this.mentioned.add(foldName(subject.name));
    if (names.namespacesOf(subject.name).size === 1) return;
    const meshName = names.meshNameOf(subject.namespace, subject.name);
    this.notes.push(`this applies only to "${subject.name}" of the namespace ${subject.namespace}, which is ${meshName} in the mesh`);
  }

  /** Edits a block in place. The services of peers and other datacenters have the names that they have there. */
  resolve(block: Block, key: 'name' | 'service', known?: string): void {
    const namespace = textOf(block['namespace']);
    const name = textOf(block[key]) || (key === 'service' && namespace ? (this.#subject?.name ?? '') : '');
    if (name === '' || block['peer'] || block['datacenter'] || block['datacenters']) return;
    delete block['namespace'];
    if (name === WILDCARD ? !['', 'default', WILDCARD].includes(namespace) : namespace === WILDCARD)
      this.problems.push(`spec: "${name}" in the namespace "${namespace}": a wildcard stands for all services of all namespaces`);
    if (name === WILDCARD) return;
    this.mentioned.add(foldName(name));
    const mayBeForeign = namespace === '' && key === 'name';
    block[key] = known ?? (mayBeForeign ? this.#infer(block, name) : undefined) ?? this.#inNamespace(namespace, name);
  }

  /** A source that names its namespace wins over one that was taken to mean the same. A restriction whose namespace is open denies in all. */
  settleSources(sources: readonly Block[]): Block[] {
    const named = new Set(sources.filter((source) => !this.#inferred.has(source) && !source['peer']).map(({ name }) => name));
    const denied = [...this.#possiblyRestricted.difference(named)].map((name) => ({ name, action: 'deny' }));
    return [...sources.filter((source) => !this.#inferred.has(source) || !named.has(source['name'])), ...denied];
  }

  /** Without a service of its own, a namespace means that of the only other one that has the name, unless that is a second copy of the same system. */
  #infer(block: Block, name: string): string | undefined {
    const all = [...this.#names.namespacesOf(name)].sort();
    if (all.length === 0 || all.includes(this.#namespace)) return undefined;
    const [only = ''] = all;
    const hasOwnSubject = only !== this.#subject?.namespace && this.#names.namespacesOf(this.#subject?.name ?? '').has(only);
    if (all.length === 1 && !hasOwnSubject) {
      this.#inferred.add(block);
      this.notes.push(`"${name}" is the service of the namespace ${only} while no other has one: add "namespace: ${only}"`);
      return this.#names.meshNameOf(only, name);
    }
    this.notes.push(`the namespace ${this.#namespace} has no service "${name}": add "namespace" if you mean that of ${all.join(' or ')}`);
    if (block['action'] !== 'allow') for (const each of all) this.#possiblyRestricted.add(this.#names.meshNameOf(each, name));
    return undefined;
  }

  #inNamespace(named: string, name: string): string {
    const namespace = named || this.#namespace;
    // A service outside of the cluster has no namespace, and manifests for Consul call that `default`.
    if (this.#names.namespacesOf(name).size === 0 && (named === '' || named === 'default')) return name;
    const meshName = this.#names.heldNameOf(namespace, name) ?? name + suffixOf(namespace);
    this.needed.push(meshName);
    return meshName;
  }
}

function blocksAt(value: unknown, [step, ...rest]: readonly string[]): Block[] {
  if (step === undefined) return isObject(value) ? [value] : [];
  if (step !== '*') return isObject(value) ? blocksAt(value[step], rest) : [];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap((item) => blocksAt(item, rest)) : [];
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}
