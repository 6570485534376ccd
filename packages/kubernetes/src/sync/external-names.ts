import type { Service } from '../api/resources.ts';
import { GROUP, releaseLabels } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';

/** The name of a Service is a DNS label that begins with a letter (RFC 1035). */
const SERVICE_NAME = /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/;
/** What it points to consists of labels that may begin with a digit too (RFC 1123). */
const DNS_LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

export interface ExternalNames {
  /** The Services that shall exist, by their names. */
  readonly services: ReadonlyMap<string, Service>;
  /** The names of the catalog that Kubernetes would refuse. */
  readonly invalid: ReadonlySet<string>;
}

/** Returns an ExternalName Service for each service of the catalog, except those with the tag of copies from Kubernetes. */
export function externalNamesOf(tagsByName: Readonly<Record<string, readonly string[]>>, settings: Settings): ExternalNames {
  const { syncCatalog, global, release } = settings;
  const labels = labelsOf(settings);
  const services = new Map<string, Service>();
  const invalid = new Set<string>();
  for (const [catalogName, tags] of Object.entries(tagsByName)) {
    if (tags.includes(syncCatalog.k8sTag)) continue;
    const label = catalogName.toLowerCase();
    const name = syncCatalog.k8sPrefix.toLowerCase() + label;
    if (!SERVICE_NAME.test(name) || !DNS_LABEL.test(label)) {
      invalid.add(catalogName);
      continue;
    }
    services.set(name, {
      metadata: { namespace: release.namespace, name, labels, annotations: { [`${GROUP}/service-sync`]: 'false' } },
      spec: { type: 'ExternalName', externalName: `${label}.service.${global.domain.toLowerCase()}` },
    });
  }
  return { services, invalid };
}

/** Whether this release made the Service as a copy. A person who changes its type or removes one of its labels takes it over. */
export function isExternalCopy({ metadata, spec }: Service, settings: Settings): boolean {
  return spec?.type === 'ExternalName' && Object.entries(labelsOf(settings)).every(([key, value]) => metadata.labels?.[key] === value);
}

function labelsOf(settings: Settings): Readonly<Record<string, string>> {
  return { ...releaseLabels(settings), consul: 'true' };
}
