import { Buffer } from 'node:buffer';
import { isDeepStrictEqual } from 'node:util';
import type { AuthMethodInput } from '@lictor/sdk';
import { type KubeSecret, SECRETS } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import type { ControllerContext } from '../common/context.ts';
import { namesOf, TOKEN_AUDIENCE } from '../common/names.ts';
import { repeatRounds } from '../common/rounds.ts';
import { MANAGED } from './grants.ts';
import { ignoreMissing } from '../common/missing.ts';

/** The address at which the servers' pods reach the API server. */
export const API_HOST = 'https://kubernetes.default.svc';

/**
 * Keeps the auth method with which pods log in current from the reviewer's Secret.
 * @returns a promise that resolves when the method exists, and never rejects
 */
export function keepAuthMethod(apiHost: string, context: ControllerContext): Promise<void> {
  const { settings, servers, informers, signal } = context;
  const { authMethod: name, reviewer } = namesOf(settings);
  const { namespace } = settings.release;
  const secrets = informers.of(SECRETS, { namespace, fieldSelector: `metadata.name=${reviewer}` });
  const exists = Promise.withResolvers<void>();
  const queue = new WorkQueue(async () => {
    await secrets.synced;
    const stored = (await servers.acl.authMethods.read(name, { signal }).catch(ignoreMissing))?.value;
    // The description names no cluster, so that a new cluster takes the method over with a snapshot of the old one.
    if (stored !== undefined && stored.Description !== MANAGED) {
      throw new Error(`the auth method ${name} was not written by this controller: delete it, or choose another global.name`);
    }
    if (stored !== undefined) exists.resolve();
    const wanted = authMethodOf(name, apiHost, secrets.get({ namespace, name: reviewer }));
    if (wanted === undefined) throw new Error(`the Secret ${namespace}/${reviewer} has no token and ca.crt yet`);
    if (stored === undefined) await servers.acl.authMethods.create(wanted, { signal });
    else if (!isDeepStrictEqual(stored.Config, wanted.Config)) await servers.acl.authMethods.update(name, wanted, { signal });
    exists.resolve();
  }, context);
  secrets.onChange(() => queue.add(name));
  void repeatRounds(async () => queue.add(name), 'cannot check the auth method', context);
  return exists.promise;
}

function authMethodOf(name: string, apiHost: string, secret: KubeSecret | undefined): AuthMethodInput | undefined {
  const [token, caPem] = ['token', 'ca.crt'].map((key) => Buffer.from(secret?.data?.[key] ?? '', 'base64').toString());
  if (!token || !caPem) return undefined;
  return {
    Name: name,
    Type: 'kubernetes',
    Description: MANAGED,
    Config: { Host: apiHost, CACert: caPem, ServiceAccountJWT: token, BoundAudiences: [TOKEN_AUDIENCE] },
  };
}
