import { createPublicKey } from 'node:crypto';
import { COMMON_CA_CONFIG_KEYS, keyInfo, parseCertificate, parseCommonCaConfig, type RawCaConfig } from '@lictor/pki/internal';
import { foldKey, rejected } from '@lictor/protocol/internal';
import type { LeaderTaskDeps } from '../consensus/leader-task.ts';
import type { CaConfigFields } from '../fsm/commands/connect-ca.ts';
import { isSameCertificate, readActiveRoot, readCaConfig } from './roots.ts';

/** A configuration, and what its provider has made of it. */
interface Outcome {
  readonly config: CaConfigFields;
  readonly configKeys: readonly string[] | undefined;
  readonly rootPem: string;
  readonly signingPem: string;
}

const KEY_SETTINGS = [
  ['PrivateKeyType', 'keyType', 'type'],
  ['PrivateKeyBits', 'keyBits', 'bits'],
] as const;

const REMEDIES: ReadonlyMap<string, string> = new Map([
  ['consul', 'remove PrivateKey and RootCert too'],
  ['vault', 'choose a new RootPKIPath too'],
  ['aws-pca', 'change or remove ExistingARN too'],
]);

/**
 * Refuses a change of the kind of key that the provider has not carried out, and warns of other settings without an effect. Those are not
 * refused, because a configuration that is in use must stay writable.
 * @throws LictorError `rejected`
 */
export function checkSettingsApply({ config, configKeys, rootPem, signingPem }: Outcome, deps: LeaderTaskDeps): void {
  const common = parseCommonCaConfig(config.Config);
  const [stored, active] = [readCaConfig(deps.reader()), readActiveRoot(deps.reader())];
  const before = stored && active && parseCommonCaConfig(stored.Config);
  const keepsRoot = active !== undefined && isSameCertificate(rootPem, active.RootCert);
  const warn = (setting: string, reason: string): void => deps.logger.warn('a setting of the CA has no effect', { setting, reason });
  for (const [setting, wanted, found] of KEY_SETTINGS) {
    // Under a root that the operator has made, these settings are those of the intermediate.
    const kinds = (keepsRoot ? [rootPem] : [rootPem, signingPem]).map((pem) => keyOf(pem)[found]);
    if (!has(config.Config, setting) || kinds.includes(common[wanted])) continue;
    const { type, bits } = keyOf(rootPem);
    const reason = `the root keeps its ${type} key of ${bits} bits`;
    if (before === undefined || before[wanted] === common[wanted]) warn(setting, reason);
    else throw rejected(`cannot change ${setting}: ${reason}; ${REMEDIES.get(config.Provider) ?? 'the provider must make another root'}`);
  }
  if (keepsRoot && has(config.Config, 'RootCertTTL') && before?.rootCertTtlMs !== common.rootCertTtlMs) {
    warn('RootCertTTL', 'it applies only to the next root that the provider creates');
  }
  if (configKeys === undefined) return;
  const known = new Set([...COMMON_CA_CONFIG_KEYS, ...configKeys].map(foldKey));
  for (const key of Object.keys(config.Config)) if (!known.has(foldKey(key))) warn(key, `the provider ${config.Provider} does not know it`);
}

function has(config: RawCaConfig, setting: string): boolean {
  return Object.entries(config).some(([key, value]) => foldKey(key) === foldKey(setting) && value !== null);
}

function keyOf(pem: string): ReturnType<typeof keyInfo> {
  return keyInfo(createPublicKey({ key: parseCertificate(pem).spki, format: 'der', type: 'spki' }));
}
