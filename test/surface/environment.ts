import { sourcesOf } from './sources.ts';

const PRODUCT = [
  'cli/bin',
  'cli/src',
  'agent/src',
  'api/src',
  'client-agent/src',
  'cloud/src',
  'config/src',
  'dev/src',
  'migrate/src',
  'telemetry/src',
  'server/src',
  'proxy/src',
  'sdk/src',
  'pki/src/tls',
  'base/src/system',
  'testing/src/containers',
];
const READ = /\benv(?:ironment)?(?:\.|\[')([A-Z][A-Z\d_]+)/g;
const NAMED = /'((?:CONSUL|HTTP|HTTPS|NO)_[A-Z_]+)'/g;
const DESTRUCTURED = /\b([A-Z][A-Z\d_]+): \w+ = ''/g;
/** Variables for the programs that `lock`, `watch` and watches start. */
const PASSED_ON = /\benv(?: = |: )\{ (CONSUL_[A-Z_]+):/g;
/** The command's wrapper tells the command these. */
const INTERNAL = ['LICTOR_PROGRAM', 'LICTOR_EXECUTABLE', 'LICTOR_IGNORES_HANGUP'];

/** Returns the environment variables that the product reads or sets. */
export function environmentEntries(): string[] {
  const names = PRODUCT.flatMap(sourcesOf).flatMap((text) =>
    [READ, NAMED, DESTRUCTURED, PASSED_ON].flatMap((pattern) => [...text.matchAll(pattern)].map(([, name = '']) => name)),
  );
  return [...new Set(names)].filter((name) => !INTERNAL.includes(name));
}
