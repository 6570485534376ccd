import type { ConfigEntryKind } from '@lictor/protocol/internal';
import type { ServiceIntentions } from '../intention/entry-schema.ts';
import type { ApiGateway } from './kinds/api-gateway.ts';
import type { BoundApiGateway } from './kinds/bound-api-gateway.ts';
import type { CertificateEntry } from './kinds/certificates.ts';
import type { ExportedServices } from './kinds/exported-services.ts';
import type { HttpRoute } from './kinds/http-route.ts';
import type { IngressGateway } from './kinds/ingress-gateway.ts';
import type { JwtProvider } from './kinds/jwt-provider.ts';
import type { Mesh } from './kinds/mesh.ts';
import type { ProxyDefaults } from './kinds/proxy-defaults.ts';
import type { ServiceDefaults } from './kinds/service-defaults.ts';
import type { ServiceResolver } from './kinds/service-resolver.ts';
import type { ServiceRouter } from './kinds/service-router.ts';
import type { ServiceSplitter } from './kinds/service-splitter.ts';
import type { TcpRoute } from './kinds/tcp-route.ts';
import type { TerminatingGateway } from './kinds/terminating-gateway.ts';

/** What the schema of each kind decodes to. */
interface Decoded {
  'api-gateway': ApiGateway;
  'bound-api-gateway': BoundApiGateway;
  'exported-services': ExportedServices;
  'file-system-certificate': CertificateEntry;
  'http-route': HttpRoute;
  'ingress-gateway': IngressGateway;
  'inline-certificate': CertificateEntry;
  'jwt-provider': JwtProvider;
  mesh: Mesh;
  'proxy-defaults': ProxyDefaults;
  'service-defaults': ServiceDefaults;
  'service-intentions': ServiceIntentions;
  'service-resolver': ServiceResolver;
  'service-router': ServiceRouter;
  'service-splitter': ServiceSplitter;
  'tcp-route': TcpRoute;
  'terminating-gateway': TerminatingGateway;
}

/** The fields that hold durations. Their decoded type is `number` like that of a count, so a test compares this list with the schemas. */
export type DurationField =
  | 'BaseEjectionTime'
  | 'BaseInterval'
  | 'CacheDuration'
  | 'ConnectTimeout'
  | 'IdleTimeout'
  | 'Interval'
  | 'MaxInterval'
  | 'RequestTimeout'
  | 'TTL';

/** The form in which a decoded value is written. Any field may be left out. A duration is text, because a number would mean nanoseconds. */
type Written<T> = T extends readonly (infer Item)[]
  ? readonly Written<Item>[]
  : T extends object
    ? string extends keyof T
      ? { readonly [key: string]: Written<T[keyof T]> }
      : { readonly [Field in keyof T]?: (Field extends DurationField ? string : Written<T[Field]>) | undefined }
    : T;

/** The kinds `mesh` and `proxy-defaults` have one entry each, whose name is fixed. */
type Naming<Kind> = Kind extends 'mesh'
  ? { readonly Name?: 'mesh' }
  : Kind extends 'proxy-defaults'
    ? { readonly Name?: 'global' }
    : { readonly Name: string };

/**
 * A config entry for writing, with exactly the fields of its kind, such as `TypedConfigEntry<'service-splitter'>`. Without a parameter it is
 * an entry of any kind. Durations are text, such as `'1.5s'`.
 */
export type TypedConfigEntry<Kind extends ConfigEntryKind = ConfigEntryKind> = Kind extends unknown
  ? { readonly Kind: Kind } & Naming<Kind> & Written<Omit<Decoded[Kind], 'Kind' | 'Name'>>
  : never;
