import { seededRandom } from '@lictor/base';
import { volume } from '@lictor/test-kit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findConsul, startPair } from '../agents.ts';
import { populate, tryPolicies } from './acl-trial.ts';
import { generatePolicy } from './generate/acl.ts';
import { Chooser } from './generate/chooser.ts';

const SEED = Number(process.env['LICTOR_SEED'] ?? 1);
const TOKENS = volume(6, 40) * Number(process.env['LICTOR_ROUNDS'] ?? 1);
const SETTINGS = ['deny', 'allow'].flatMap((policy) =>
  [false, true].map((lists) => `default_policy = "${policy}" enable_key_list_policy = ${lists}`),
);
const consul = findConsul();

describe.skipIf(consul === undefined)('Lictor and Consul 1.8.7', () => {
  it.each(SETTINGS)('let tokens with random policies see and do the same (%s)', async (settings) => {
    const pair = await startPair(consul ?? '', settings);
    onTestFinished(() => pair.stop());
    await Promise.all([populate(pair.ours), populate(pair.theirs)]);
    const choose = new Chooser(seededRandom(SEED * SETTINGS.length + SETTINGS.indexOf(settings)));
    for (let token = 0; token < TOKENS; token++) {
      const policies = Array.from({ length: choose.integer(1, 3) }, () => generatePolicy(choose));
      const name = `token-${token}`;
      const [ours, theirs] = await Promise.all([tryPolicies(pair.ours, name, policies), tryPolicies(pair.theirs, name, policies)]);
      const differences = [...theirs]
        .filter(([request, outcome]) => ours.get(request) !== outcome)
        .map(([request, outcome]) => `${request}: Lictor ${ours.get(request)}, Consul ${outcome}`);
      expect(differences, `seed ${SEED}, policies:\n${policies.join('\n---\n')}\n`).toEqual([]);
    }
  });
});
