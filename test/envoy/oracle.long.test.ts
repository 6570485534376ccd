import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { volume } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../support/process.ts';
import { ENVOY } from '../traffic/support/mesh.ts';
import { randomMesh, type Trial } from './support/oracle/random.ts';
import { type Outcome, Side } from './support/oracle/side.ts';

const FIRST_SEED = Number(process.env['LICTOR_ORACLE_SEED'] ?? 1);
/** So many meshes from the seed 1 show each difference that the docs list. */
const ALL_DIFFERENCES_MESHES = 201;
const MESHES = volume(18, ALL_DIFFERENCES_MESHES, 'LICTOR_ORACLE_MESHES');

/** What changes only with new processes. The mesh with the seed N runs in the deployment N modulo 3. */
const DEPLOYMENTS = [
  { protocol: 'http', normalization: {} },
  { protocol: 'http2', normalization: { PathWithEscapedSlashesAction: 'KEEP_UNCHANGED' } },
  { protocol: 'grpc', normalization: { PathWithEscapedSlashesAction: 'UNESCAPE_AND_FORWARD', MergeSlashes: true } },
];

type Situation = (trial: Trial, builtIn: Outcome, envoy: Outcome, protocol: string) => boolean;

const isLocalReply: Situation = (_, builtIn, envoy) => builtIn.application === undefined && envoy.application === undefined;

const reasonOf = (outcome: Outcome): string => decodeURI(outcome['response grpc-message'] ?? '') || (outcome['response body'] ?? '');

/** The meanings of the table's column "When". They excuse nothing without a row. */
const SITUATIONS: Readonly<Record<string, Situation>> = {
  Always: () => true,
  'A proxy answers': isLocalReply,
  'A path is ambiguous': (trial, builtIn, envoy, protocol) =>
    isLocalReply(trial, builtIn, envoy, protocol) &&
    reasonOf(builtIn).includes('encoded slash') &&
    reasonOf(envoy) === 'RBAC: access denied',
  'A segment has only parameters': (_, builtIn, envoy) =>
    /^[^?]*\/;/.test(builtIn.target ?? '') && reasonOf(envoy) === 'RBAC: access denied',
  // The path may be the caller's, which a gateway merges, or the result of a rewrite. Both proxies must still allow it, or both deny it.
  'A path has only slashes': ({ target }, builtIn, envoy) =>
    [target, envoy.target ?? ''].some((each) => /^\/{2,}$/.test(new URL(`http://api${each}`).pathname)) &&
    (builtIn.application === undefined) === (envoy.application === undefined),
  'A hop uses HTTP/1.1': ({ version }, _builtIn, _envoy, protocol) => version === 'HTTP/1.1' || protocol === 'http',
  'A client of a gateway is on loopback': ({ entry }) => entry === 'ingress',
};

/** The rows of the table in the docs, which is the only list of exceptions. */
function readExceptions() {
  const section = readFileSync(join(ROOT, 'packages/proxy/PROTOCOL.md'), 'utf8').split('## Differences from Envoy')[1] ?? '';
  return [...section.matchAll(/^\| (`.*?`) \| (.*?) \|/gm)].map(([row, parts = '', when = '']) => {
    const applies = SITUATIONS[when];
    if (applies === undefined) throw new Error(`the test does not know the situation of ${row}`);
    return { row, parts: parts.slice(1, -1).split('`, `'), applies };
  });
}

/** The generator writes the variable for the status as `code=%RESPONSE_CODE%`. */
function isNameOf(name: string, part: string, builtIn: Outcome): boolean {
  return name === part || name === 'everything' || (name === '%RESPONSE_CODE%' && /code=\d/.test(builtIn[part] ?? ''));
}

describe.skipIf(ENVOY === undefined)('the built-in proxy and Envoy', () => {
  const exceptions = readExceptions();
  const unused = new Set(exceptions.map(({ row }) => row));
  let compared = 0;

  it.for(DEPLOYMENTS)('treat random requests alike in random meshes of $protocol', async (deployment) => {
    const { protocol, normalization } = deployment;
    const seeds = Array.from({ length: MESHES }, (_, at) => FIRST_SEED + at).filter((seed) => DEPLOYMENTS[seed % 3] === deployment);
    const sides = await Promise.all([Side.create('built-in'), Side.create('Envoy')]);
    onTestFinished(async () => void (await Promise.all(sides.map(({ mesh }) => mesh.stop()))));
    await Promise.all(sides.map((side) => side.start(protocol, normalization)));
    const failures: string[] = [];
    for (const seed of seeds) {
      const plan = randomMesh(seed);
      await Promise.all(sides.map((side) => side.apply(plan, `mesh-${seed}`)));
      for (const trial of plan.trials) {
        const [builtIn, envoy] = await Promise.all([sides[0].send(trial), sides[1].send(trial)]);
        const differing = Object.keys({ ...builtIn, ...envoy }).filter((part) => builtIn[part] !== envoy[part]);
        const unexcused = differing.filter((part) => {
          const exception = exceptions.find(
            ({ parts, applies }) => parts.some((name) => isNameOf(name, part, builtIn)) && applies(trial, builtIn, envoy, protocol),
          );
          if (exception !== undefined) unused.delete(exception.row);
          return exception === undefined;
        });
        if (unexcused.length === 0 && builtIn.failure === undefined && envoy.failure === undefined) continue;
        const summary = unexcused.map((part) => `${part}: ${builtIn[part]?.slice(0, 80)} / ${envoy[part]?.slice(0, 80)}`).join('; ');
        const details = JSON.stringify({ ...plan, trials: undefined, trial, builtIn, envoy }).replaceAll(/y{100,}/g, 'y...');
        failures.push(`LICTOR_ORACLE_SEED=${seed} ${trial.entry} ${trial.version} ${trial.target} differs in ${summary}\n${details}`);
      }
      compared++;
    }
    if (failures.length > 0) expect.fail(failures.join('\n'));
  });

  it('differ in every way that the docs list', ({ skip }) => {
    if (compared < ALL_DIFFERENCES_MESHES) skip('too few meshes were compared');
    expect([...unused]).toEqual([]);
  });
});
