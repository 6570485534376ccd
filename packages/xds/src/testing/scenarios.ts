import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { parse, stringify } from 'yaml';
import { RESOURCE_TYPES, type ResourceKind, type Resources } from '../proto/index.ts';

/**
 * The file `scenario.yaml` of a folder in resources/testdata/scenarios. Beside it are `snapshot.yaml`, which is the snapshot that an agent
 * makes for this proxy, and one golden file for each type of resource. In all of them `$PORT0` to `$PORT9` stand for free ports, and `$DIR`
 * for a folder with ca.pem, cert.pem and key.pem.
 */
export interface Scenario {
  /** The registration of the proxy or gateway. */
  readonly proxy: object;
  readonly entries?: readonly { readonly Kind: string; readonly Name?: string }[];
  /** Instances for the catalog. `Datacenter` may be dc2. */
  readonly instances?: readonly { readonly Datacenter?: string }[];
  readonly queries?: readonly object[];
  /** The peer `east` exists, and exports `db` by TCP and `api` by HTTP. */
  readonly hasPeer?: boolean;
  readonly warnings?: readonly string[];
}

/** The values that the placeholders of the files have in one run of a test. */
export interface Placeholders {
  readonly ports: readonly number[];
  readonly folder: string;
  /** The UUID in the trust domain of the peer `east`. */
  readonly peerClusterId?: string | undefined;
}

const FOLDER = join(import.meta.dirname, '../resources/testdata/scenarios');
const CLUSTER_ID = '11111111-2222-3333-4444-555555555555';
const INPUT_FILES = ['scenario.yaml', 'snapshot.yaml'];
const KINDS = Object.keys(RESOURCE_TYPES) as ResourceKind[];
/** The fields of a snapshot that differ from run to run. Envoy's resources depend on none of them, so the stored snapshots omit them. */
const VOLATILE_FIELD = /^((Create|Modify)Index|Hash|SerialNumber|SigningKeyID|Not(Before|After)|Valid(Before|After)|LastTransitionTime)$/;

export const SCENARIO_NAMES = readdirSync(FOLDER);

export function readScenario(name: string, placeholders: Placeholders): Scenario {
  return parse(fillIn(readFile(name, 'scenario.yaml'), placeholders)) as Scenario;
}

export function readSnapshot(name: string, placeholders: Placeholders): ProxySnapshot {
  const text = fillIn(readFile(name, 'snapshot.yaml'), placeholders);
  return parse(text.replaceAll(/\bCLUSTER\b/g, CLUSTER_ID).replaceAll(/\bPEER\b/g, placeholders.peerClusterId ?? '')) as ProxySnapshot;
}

/** The texts of the golden files, by their names. */
export function readGolden(name: string): Record<string, string> {
  const files = readdirSync(join(FOLDER, name)).filter((file) => !INPUT_FILES.includes(file));
  return Object.fromEntries(files.map((file) => [file, readFile(name, file)]));
}

export function writeGolden(name: string, files: Record<string, string>): void {
  for (const file of Object.keys(readGolden(name))) rmSync(join(FOLDER, name, file));
  for (const [file, text] of Object.entries(files)) writeFile(name, file, text);
}

export function readFile(name: string, file: string): string {
  return readFileSync(join(FOLDER, name, file), 'utf8');
}

export function writeFile(name: string, file: string, text: string): void {
  writeFileSync(join(FOLDER, name, file), text);
}

/** The texts that the golden files should have for these resources. */
export function printResources(resources: Resources, placeholders: Placeholders): Record<string, string> {
  const virtualIps = new Set<string>();
  const print = (kind: ResourceKind): string => {
    // Clusters and listeners ask for their secrets in either order.
    const list =
      kind === 'secrets' ? resources.secrets.toSorted(({ name: a = '' }, { name: b = '' }) => a.localeCompare(b)) : resources[kind];
    const json = JSON.stringify(list)
      .replace(/"-----BEGIN ([A-Z ]+)-----[^"]*"/g, '"($1)"')
      .replace(/\b240\.0\.0\.\d+/g, (address) => `VIRTUAL_IP${[...virtualIps.add(address)].indexOf(address)}`);
    return printYaml(json, placeholders);
  };
  return Object.fromEntries(KINDS.filter((kind) => (resources[kind] ?? []).length > 0).map((kind) => [`${kind}.yaml`, print(kind)]));
}

/** The text that `snapshot.yaml` should have. Certificates and keys keep only their frames, because the translation does not parse them. */
export function printSnapshot(snapshot: ProxySnapshot, placeholders: Placeholders): string {
  const virtualIps = new Set<string>();
  const json = JSON.stringify(snapshot, (field, value: unknown) => (VOLATILE_FIELD.test(field) ? undefined : value))
    .replace(/-----BEGIN ([A-Z ]+)-----[^"-]*-----END \1-----(\\n)?/g, '-----BEGIN $1----- -----END $1-----')
    .replace(/"([0-9a-f]{2}:){19,}[0-9a-f]{2}"/g, '"FINGERPRINT"')
    .replace(/\b240\.0\.0\.\d+/g, (address) => `240.0.0.${[...virtualIps.add(address)].indexOf(address) + 1}`);
  return printYaml(json, placeholders);
}

function printYaml(json: string, { ports, folder, peerClusterId }: Placeholders): string {
  const stable = json
    .replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, (id) => (id === peerClusterId ? 'PEER' : 'CLUSTER'))
    .replaceAll(folder, '$DIR');
  const text = stringify(JSON.parse(stable), { lineWidth: 0, indentSeq: false });
  const port = new RegExp(`(?<=port(?:_value|Value")?: |[\\w\\]][:_]|name: ")(${ports.join('|')})\\b`, 'gi');
  return text.replace(port, (digits) => `$PORT${ports.indexOf(Number(digits))}`);
}

function fillIn(text: string, { ports, folder }: Placeholders): string {
  return text.replaceAll('$DIR', folder).replace(/\$PORT(\d)/g, (_all, at: number) => String(ports[at]));
}
