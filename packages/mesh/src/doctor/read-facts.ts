import { joinHostPort, messageOf } from '@lictor/base';
import type { CaRoots, CertificateLife, MemberStatus } from '@lictor/protocol/internal';
import type { Authorities, Fact, MemberFact } from './facts.ts';

// These functions turn the answers of the API into facts, for the agent and for a command whose agent cannot gather them.

interface ApiMember {
  readonly Name: string;
  readonly Addr: string;
  readonly Port: number;
  readonly Tags: Readonly<Record<string, string>>;
  readonly Status: number;
}

type ParseCertificate = (pem: string) => CertificateLife & { readonly spki: Uint8Array };

const MEMBER_STATUSES: Readonly<Record<number, MemberStatus>> = { 1: 'alive', 2: 'leaving', 3: 'left', 4: 'failed' };
const MESH_DISABLED = 'Connect must be enabled';

export function factOf<Value>(reading: Promise<Value>): Promise<Fact<Value>> {
  return reading.then(
    (value) => ({ value }),
    (error: unknown) => ({ missing: messageOf(error) }),
  );
}

export function memberFactOf({ Name, Addr, Port, Tags, Status }: ApiMember): MemberFact {
  return { name: Name, address: joinHostPort(Addr, Port), isServer: Tags['role'] === 'consul', status: MEMBER_STATUSES[Status] ?? 'left' };
}

/** @returns null when the mesh is disabled */
export async function readAuthorities(reading: Promise<CaRoots>, parse: ParseCertificate): Promise<Authorities | null> {
  const roots = await reading.catch((error: unknown) => (messageOf(error).includes(MESH_DISABLED) ? null : Promise.reject(error)));
  if (roots === null) return null;
  const active = roots.Roots.find(({ Active }) => Active);
  if (active === undefined) throw new Error('the CA has no active root');
  const root = parse(active.RootCert);
  // The other certificates of the chain are cross-signed copies of the root, which have its key.
  const intermediate = active.IntermediateCerts?.map((pem) => parse(pem)).findLast(({ spki }) => Buffer.compare(spki, root.spki) !== 0);
  return { root, intermediate };
}
