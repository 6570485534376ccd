import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { COMPONENTS_FILE, formatLicense, LICENSES_FILE } from '../lib/components.mjs';
import { step } from '../lib/runtime.mjs';
import { textFile } from './files.mjs';

/** Returns Lictor's licence, and the SBOM and the licences of the bundle and Node. They are the same for all platforms. */
export function noticesOf({ clone, cli, version, nodeVersion, time }, nodeLicense) {
  const bundle = join(cli, 'dist', 'bundle');
  const license = { path: 'LICENSE', source: join(clone, 'LICENSE') };
  // Tests of upgrades pack releases before 0.3.0, whose bundles have no such list.
  if (!existsSync(join(bundle, COMPONENTS_FILE))) {
    step(`${bundle} has no ${COMPONENTS_FILE}, so the SBOM and the licences of others are left out`);
    return [license];
  }
  const node = { type: 'platform', name: 'node', version: nodeVersion, license: 'MIT', purl: `pkg:generic/node@${nodeVersion}` };
  const lictor = { type: 'application', name: 'lictor', version, license: 'Apache-2.0', purl: `pkg:generic/lictor@${version}` };
  const components = [...JSON.parse(readFileSync(join(bundle, COMPONENTS_FILE), 'utf8')), node];
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { timestamp: time.toISOString(), component: asCycloneDx(lictor) },
    components: components.map(asCycloneDx),
    dependencies: [{ ref: lictor.purl, dependsOn: components.map(({ purl }) => purl) }],
  };
  return [
    license,
    textFile(LICENSES_FILE, readFileSync(join(bundle, LICENSES_FILE), 'utf8') + formatLicense({ ...node, text: nodeLicense })),
    textFile('sbom.cdx.json', `${JSON.stringify(sbom, undefined, 2)}\n`),
  ];
}

function asCycloneDx({ type = 'library', name, version, license, purl }) {
  return { type, 'bom-ref': purl, name, version, purl, licenses: [{ expression: license }] };
}
