import type { ConfigFiles } from '../files.ts';
import { ConfigFileError } from '../source/file-error.ts';
import { loadConfig, type LoadEnvironment, type LoadRequest, NOTHING_REQUESTED } from '../load.ts';
import { completeConfig, type RuntimeConfig as ReleasedConfig } from '../released.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import type { InterfaceAddress } from '../sockaddr/index.ts';
import { systemLoadEnvironment } from '../system.ts';

export const LOOPBACK: InterfaceAddress = { name: 'lo', address: '127.0.0.1', isIpv4: true, cidr: '127.0.0.1/8', isLoopback: true };
export const PRIVATE: InterfaceAddress = { name: 'eth0', address: '10.0.0.5', isIpv4: true, cidr: '10.0.0.5/24', isLoopback: false };

/** Files in memory. `/dir/a.json` also creates the folder `/dir`. */
export function memoryFiles(texts: Readonly<Record<string, string>>): ConfigFiles {
  const isFolder = (path: string): boolean => Object.keys(texts).some((name) => name.startsWith(`${path}/`));
  const missing = (): ConfigFileError => new ConfigFileError('no such file or directory');
  return {
    isDirectory: (path) => {
      if (texts[path] !== undefined) return false;
      if (isFolder(path)) return true;
      throw missing();
    },
    list: (path) => [
      ...new Set(
        Object.keys(texts).flatMap((name) => (name.startsWith(`${path}/`) ? [name.slice(path.length + 1).split('/')[0] ?? ''] : [])),
      ),
    ],
    read: (path) => {
      const text = texts[path];
      if (text === undefined) throw missing();
      return text;
    },
  };
}

export function testEnvironment(texts: Readonly<Record<string, string>> = {}, interfaces = [LOOPBACK, PRIVATE]): LoadEnvironment {
  const files = memoryFiles(texts);
  const secrets = { readFile: (path: string) => files.read(path), readVariable: () => undefined };
  return { hostname: 'host1', listInterfaces: () => interfaces, files, secrets };
}

/** Loads these files in their order, with -dev. */
export function loadTexts(texts: Readonly<Record<string, string>>, request: Partial<LoadRequest> = {}): RuntimeConfig {
  return loadConfig({ ...NOTHING_REQUESTED, isDevMode: true, configPaths: Object.keys(texts), ...request }, testEnvironment(texts));
}

/** The defaults of -dev on loopback and free ports, with a test's own changes. */
export function createTestConfig(overrides: Partial<ReleasedConfig> = {}): RuntimeConfig {
  const loaded = loadConfig({ ...NOTHING_REQUESTED, isDevMode: true }, systemLoadEnvironment);
  const loopback = { host: '127.0.0.1', port: 0 };
  return completeConfig({
    ...loaded,
    nodeName: 'test',
    nodeId: 'b7954a44-6b47-d167-ce15-bd81dcdc2d54',
    httpListen: [loopback],
    httpsListen: [],
    grpcListen: [loopback],
    grpcTlsListen: [],
    dnsListen: [loopback],
    ...overrides,
  });
}
