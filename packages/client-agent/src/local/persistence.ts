import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { CheckUpdateStatus } from '@lictor/api/internal';
import { isObject, isShortage, type Logger, messageOf } from '@lictor/base';
import { writeFileAtomic } from '@lictor/base/system';
import { type CheckDefinition, type HealthCheck, LictorError, type NodeService } from '@lictor/protocol/internal';
import { DurableFiles } from './durable-files.ts';

export interface StoredService {
  readonly service: NodeService;
  readonly token: string;
}

export interface StoredCheck {
  readonly check: HealthCheck;
  /** The check's definition; absent for maintenance checks. */
  readonly definition?: CheckDefinition;
  /** Absent in the files of earlier releases, which also kept the files of checks that they no longer ran. */
  readonly isActive?: true;
  readonly token: string;
}

/** The last report of a TTL check, which is restored after a restart. */
export interface StoredCheckState {
  readonly checkId: string;
  readonly status: CheckUpdateStatus;
  readonly output: string;
  /** The wall-clock time at which the TTL expires, ms. */
  readonly expiresAtMs: number;
}

export interface StoredRows {
  readonly services: readonly StoredService[];
  readonly checks: readonly StoredCheck[];
  readonly checkStates: readonly StoredCheckState[];
}

/**
 * The registrations on disk, which are restored after a restart. The methods `load...` see changes at once; the changes are on disk when
 * `settled` resolves.
 */
export interface LocalStore {
  loadServices(): readonly StoredService[];
  loadChecks(): readonly StoredCheck[];
  loadCheckState(checkId: string): StoredCheckState | undefined;
  loadSidecarPorts(): Readonly<Record<string, number>>;
  loadExposedPorts(): ReadonlyMap<string, number>;
  saveService(stored: StoredService): void;
  removeService(id: string): void;
  saveCheck(stored: StoredCheck): void;
  removeCheck(id: string): void;
  saveCheckState(state: StoredCheckState): void;
  removeCheckState(checkId: string): void;
  /** Removes the TTL reports of all other checks, such as those that were deleted from the files while the agent was stopped. */
  retainCheckStates(checkIds: Iterable<string>): void;
  saveSidecarPorts(ports: Readonly<Record<string, number>>): void;
  saveExposedPorts(ports: ReadonlyMap<string, number>): void;
  /** Resolves when all changes are on disk. @throws LictorError `internal` when a write fails */
  settled(): Promise<void>;
}

const nothing = (): void => undefined;

/** Stores nothing, for -dev. */
export const memoryStore: LocalStore = {
  loadServices: () => [],
  loadChecks: () => [],
  loadCheckState: () => undefined,
  loadSidecarPorts: () => ({}),
  loadExposedPorts: () => new Map(),
  saveService: nothing,
  removeService: nothing,
  saveCheck: nothing,
  removeCheck: nothing,
  saveCheckState: nothing,
  removeCheckState: nothing,
  retainCheckStates: nothing,
  saveSidecarPorts: nothing,
  saveExposedPorts: nothing,
  settled: () => Promise.resolve(),
};

const VERSION = 1;
/** A higher number in a file is damage, and not the version of a later release. */
const MAX_VERSION = 1000;

/**
 * Stores each row as a JSON file under `dataDir`/services, checks or checks/state. A damaged file is renamed and reported, and the agent
 * starts. A file of a newer version is left alone, and loading it throws, because the agent would otherwise deregister its services.
 */
export function createFileStore(dataDir: string, logger: Logger): LocalStore {
  const { folders, portsFile, exposedPortsFile } = pathsIn(dataDir);
  for (const folder of Object.values(folders)) mkdirSync(folder, { recursive: true, mode: 0o700 });
  const loadAll = <T>(folder: string, isValid: (value: unknown) => value is T): T[] =>
    rowFilesIn(folder).flatMap((file) => readRow(file, isValid, logger) ?? []);
  const files = new DurableFiles();
  const write = (file: string, value: object): void => files.put(file, encodeRow(value));
  const state = (checkId: string): string => join(folders.states, fileName(checkId));
  return {
    loadServices: () => loadAll(folders.services, isStoredService),
    loadChecks: () => loadAll(folders.checks, isStoredCheck),
    loadCheckState: (checkId) => {
      // A pending change is newer than the file.
      const pending = files.peek(state(checkId));
      if (pending === undefined) return readRow(state(checkId), isStoredCheckState, logger);
      const value: unknown = pending === null ? undefined : JSON.parse(pending);
      return isStoredCheckState(value) ? value : undefined;
    },
    loadSidecarPorts: () => readRow(portsFile, isPorts, logger)?.ports ?? {},
    loadExposedPorts: () => new Map(Object.entries(readRow(exposedPortsFile, isPorts, logger)?.ports ?? {})),
    saveService: (stored) => write(join(folders.services, fileName(stored.service.ID)), stored),
    removeService: (id) => files.remove(join(folders.services, fileName(id))),
    saveCheck: (stored) => write(join(folders.checks, fileName(stored.check.CheckID)), stored),
    removeCheck: (id) => files.remove(join(folders.checks, fileName(id))),
    saveCheckState: (stored) => write(state(stored.checkId), stored),
    removeCheckState: (checkId) => files.remove(state(checkId)),
    retainCheckStates: (checkIds) => {
      const kept = new Set(Array.from(checkIds, state));
      for (const file of rowFilesIn(folders.states)) if (!kept.has(file)) files.remove(file);
    },
    saveSidecarPorts: (ports) => write(portsFile, { ports }),
    saveExposedPorts: (ports) => write(exposedPortsFile, { ports: Object.fromEntries(ports) }),
    settled: () =>
      files.settled().catch((error: unknown) => {
        const reason = messageOf(error);
        throw new LictorError('internal', `failed to persist registration: ${reason}`, { cause: error });
      }),
  };
}

/** Replaces all stored registrations, before an agent opens its store. Sidecars keep the ports that they have in `rows`. */
export function replaceStoredRows(dataDir: string, { services, checks, checkStates }: StoredRows): void {
  const { folders, portsFile } = pathsIn(dataDir);
  for (const folder of Object.values(folders)) {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }
  const write = (file: string, value: object): void => writeFileAtomic(file, encodeRow(value), 0o600);
  for (const stored of services) write(join(folders.services, fileName(stored.service.ID)), stored);
  for (const stored of checks) write(join(folders.checks, fileName(stored.check.CheckID)), stored);
  for (const stored of checkStates) write(join(folders.states, fileName(stored.checkId)), stored);
  const sidecars = services.map(({ service }) => service).filter((service) => service.LocallyRegisteredAsSidecar);
  write(portsFile, { ports: Object.fromEntries(sidecars.map(({ ID, Port }) => [ID, Port])) });
}

function pathsIn(dataDir: string) {
  return {
    folders: { services: join(dataDir, 'services'), checks: join(dataDir, 'checks'), states: join(dataDir, 'checks', 'state') },
    portsFile: join(dataDir, 'services', 'sidecar-ports.json'),
    exposedPortsFile: join(dataDir, 'checks', 'exposed-ports.json'),
  };
}

function rowFilesIn(folder: string): string[] {
  return readdirSync(folder)
    .filter((name) => /^[0-9a-f]{64}\.json$/.test(name))
    .sort()
    .map((name) => join(folder, name));
}

function encodeRow(value: object): string {
  return JSON.stringify({ version: VERSION, ...value });
}

/** The file name of a row: a hash, because IDs may contain any text. */
function fileName(id: string): string {
  return `${createHash('sha256').update(id).digest('hex')}.json`;
}

function readRow<T>(file: string, isValid: (value: unknown) => value is T, logger: Logger): T | undefined {
  if (!existsSync(file)) return undefined;
  try {
    const value: unknown = JSON.parse(readFileSync(file, 'utf8'));
    if (isValid(value)) return value;
    const version = versionOf(value);
    if (version !== undefined && version > VERSION && version <= MAX_VERSION) {
      throw new LictorError('internal', `${file} was written by a newer version (format ${version}, this one knows ${VERSION})`);
    }
    throw new Error('unexpected content');
  } catch (error) {
    if (error instanceof LictorError || isShortage(error)) throw error;
    const aside = `${file}.damaged`;
    renameSync(file, aside);
    logger.error('a damaged file was renamed; its content is ignored', {
      file,
      kept_as: aside,
      error: messageOf(error),
    });
    return undefined;
  }
}

function hasCurrentVersion(value: unknown): value is Record<string, unknown> {
  return versionOf(value) === VERSION;
}

function versionOf(value: unknown): number | undefined {
  return isObject(value) && typeof value.version === 'number' ? value.version : undefined;
}

function isStoredService(value: unknown): value is StoredService {
  return hasCurrentVersion(value) && typeof value.token === 'string' && hasText(value.service, 'ID') && hasText(value.service, 'Service');
}

function isStoredCheck(value: unknown): value is StoredCheck {
  return hasCurrentVersion(value) && typeof value.token === 'string' && hasText(value.check, 'CheckID');
}

function isStoredCheckState(value: unknown): value is StoredCheckState {
  return (
    hasCurrentVersion(value) &&
    typeof value.checkId === 'string' &&
    typeof value.output === 'string' &&
    typeof value.expiresAtMs === 'number'
  );
}

function isPorts(value: unknown): value is { readonly ports: Record<string, number> } {
  return hasCurrentVersion(value) && isObject(value.ports) && Object.values(value.ports).every(Number.isInteger);
}

function hasText(value: unknown, key: string): boolean {
  return isObject(value) && typeof value[key] === 'string';
}
