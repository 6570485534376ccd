import { assignCheckIds, defaultSidecarChecks } from '@lictor/mesh/internal';
import { checkDefinition, type HealthCheck, healthCheck, nodeService, schema } from '@lictor/protocol/internal';
import { createCheckRow } from '../local/rows.ts';
import type { StoredCheck, StoredCheckState, StoredRows, StoredService } from './persistence.ts';

// This file reads the registrations that an agent of Consul 1.8 to 1.21 has stored.

const { boolean, decode, integer, object, oneOf, optional, string } = schema;

/** The folders of Consul's `data_dir` that hold registrations. */
export const CONSUL_FOLDERS = ['services', 'checks', 'checks/state'] as const;
/** Consul names a file by the hash of its row's ID: MD5 up to 1.10, and SHA-256 since. */
export const CONSUL_FILE_NAME = /^(?:[0-9a-f]{32}){1,2}$/;

const serviceFile = object({ Token: string(), Service: nodeService, LocallyRegisteredAsSidecar: boolean() });
const checkFile = object({ Token: string(), Check: healthCheck, ChkType: optional(checkDefinition) });
const stateFile = object({ CheckID: string(), Status: oneOf('passing', 'warning', 'critical'), Output: string(), Expires: integer() });

export interface ConsulFile {
  readonly folder: (typeof CONSUL_FOLDERS)[number];
  readonly path: string;
  readonly text: string;
}

/** Converts Consul's files to the rows that this agent stores. A damaged file is skipped, as Consul does, and its path is returned. */
export function parseConsulFiles(files: readonly ConsulFile[]): StoredRows & { readonly damaged: readonly string[] } {
  const damaged: string[] = [];
  const parseFolder = <Row>(folder: ConsulFile['folder'], parse: (json: unknown) => Row): Row[] =>
    files
      .filter((file) => file.folder === folder)
      .flatMap(({ path, text }) => {
        try {
          return [parse(JSON.parse(text))];
        } catch {
          // The parser's error is dropped, because it may quote the token.
          damaged.push(path);
          return [];
        }
      });
  const [services, checks] = [parseFolder('services', parseService), parseFolder('checks', parseCheck)];
  return {
    services,
    checks: [...checks, ...services.flatMap((service) => missingDefaultChecks(service, checks))],
    checkStates: parseFolder('checks/state', parseCheckState),
    damaged,
  };
}

/**
 * At each start Consul gives every stored sidecar the default checks, and deletes the files that have their IDs. So a sidecar lacks them
 * unless a check from its registration still has a file. Checks that were added later, such as maintenance mode, have other IDs.
 */
function missingDefaultChecks({ service, token }: StoredService, stored: readonly StoredCheck[]): StoredCheck[] {
  if (service.LocallyRegisteredAsSidecar !== true) return [];
  const ownId = `service:${service.ID}`;
  if (stored.some(({ check }) => [ownId, `${ownId}:1`, `${ownId}:2`].includes(check.CheckID))) return [];
  return assignCheckIds(service, defaultSidecarChecks(service)).map((definition) => ({
    token,
    definition,
    check: createCheckRow('', definition, service, undefined, 'service'),
  }));
}

function parseService(json: unknown): StoredService {
  const { Token, Service, LocallyRegisteredAsSidecar } = decode(serviceFile, json);
  if (Service.ID === '' || Service.Service === '') throw new Error('the service has no name');
  return { token: Token, service: { ...Service, ...(LocallyRegisteredAsSidecar && { LocallyRegisteredAsSidecar }) } };
}

function parseCheck(json: unknown): StoredCheck {
  const { Token, Check, ChkType } = decode(checkFile, json);
  if (Check.CheckID === '') throw new Error('the check has no ID');
  const check: HealthCheck = { ...Check, Definition: {} };
  if (ChkType === undefined) return { token: Token, check };
  // The definition of a service's check lacks the names that Consul derived for its row. A first status applies only to a new check.
  const { CheckID, Name, Notes, ServiceID } = check;
  return { token: Token, check, definition: { ...ChkType, ID: CheckID, CheckID, Name, Notes, ServiceID, Status: '' } };
}

function parseCheckState(json: unknown): StoredCheckState {
  const { CheckID, Status, Output, Expires } = decode(stateFile, json);
  return { checkId: CheckID, status: Status, output: Output, expiresAtMs: Expires * 1000 };
}
