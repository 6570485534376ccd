// node scripts/gateway-api-definitions.mjs CLONE
//
// Writes the chart's copies of the Gateway API's definitions, from a clone of https://github.com/kubernetes-sigs/gateway-api.
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { parse, stringify } from 'yaml';

// A cluster with the admission policy of release 1.5 or later refuses the definitions of earlier ones.
const RELEASE = 'v1.5.1';
// This release has TCPRoute only in its experimental channel.
const CHANNELS = {
  backendtlspolicies: 'standard',
  gatewayclasses: 'standard',
  gateways: 'standard',
  grpcroutes: 'standard',
  httproutes: 'standard',
  listenersets: 'standard',
  referencegrants: 'standard',
  tcproutes: 'experimental',
  tlsroutes: 'standard',
};
const FOLDER = new URL('../deploy/helm/lictor/files/gateway-api/', import.meta.url);

const [clone] = process.argv.slice(2);
if (clone === undefined) throw new Error('name a clone of kubernetes-sigs/gateway-api');

mkdirSync(FOLDER, { recursive: true });
for (const [plural, channel] of Object.entries(CHANNELS)) {
  const path = `config/crd/${channel}/gateway.networking.k8s.io_${plural}.yaml`;
  const text = execFileSync('git', ['-C', clone, 'show', `${RELEASE}:${path}`], { encoding: 'utf8', maxBuffer: 2 ** 24 });
  // A field that is named `description` has an object as its value, and stays.
  const { status: _, ...definition } = parse(text, (key, value) =>
    key === 'description' && typeof value === 'string' ? undefined : value,
  );
  definition.metadata.labels = { ...definition.metadata.labels, 'consul.hashicorp.com/installed-by': 'lictor' };
  // The uninstall decides whether another controller needs the definition, so Helm must not delete it.
  definition.metadata.annotations['helm.sh/resource-policy'] = 'keep';
  // Versions that share one object for their equal schemas are written with an alias.
  const [first, ...others] = definition.spec.versions;
  for (const version of others) if (isDeepStrictEqual(version.schema, first.schema)) version.schema = first.schema;
  writeFileSync(new URL(`${plural}.yaml`, FOLDER), noticeOf(path) + stringify(definition, { lineWidth: 0, indentSeq: false }));
}

function noticeOf(path) {
  return `# Copyright The Kubernetes Authors. Licensed under the Apache License, Version 2.0: http://www.apache.org/licenses/LICENSE-2.0
# From ${path} of Gateway API ${RELEASE}, https://github.com/kubernetes-sigs/gateway-api
# Changed by scripts/gateway-api-definitions.mjs, which removes the descriptions and the status, and adds a label and an annotation.
`;
}
