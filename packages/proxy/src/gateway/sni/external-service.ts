import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { isShortage, joinHostPort, messageOf } from '@lictor/base';
import { isHttpLike, usesHttp2 } from '@lictor/mesh/internal';
import { Trust } from '@lictor/pki/internal';
import { Secret, type TerminatedService } from '@lictor/protocol/internal';
import type { CancelDial, DialDone, HttpHandler } from '@lictor/traffic/internal';
import type { ApplicationTarget } from '../../inbound/context.ts';
import { clusterOfServerName } from '../../observe/envoy-labels.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import { TargetDialer } from './target-dialer.ts';

/** The instances of a service outside the mesh, as a terminating gateway reaches them. */
export class ExternalService implements ApplicationTarget {
  address = '';
  cluster = clusterOfServerName('');
  authority: string | undefined;
  readonly handle: HttpHandler;
  readonly #dialer: TargetDialer;
  #revision = '';
  #tls: ConnectionOptions | Error | undefined;

  constructor(context: ServiceContext, serverName: string) {
    this.#dialer = new TargetDialer(context, serverName);
    this.handle = this.#dialer.target.handle;
  }

  /** Why the service's TLS files are unusable, which fails every connection to it. Undefined when they are usable or not needed. */
  get problem(): string | undefined {
    return this.#tls instanceof Error ? this.#tls.message : undefined;
  }

  update(service: TerminatedService): void {
    const { Link, Inbound } = service;
    this.cluster = clusterOfServerName(service.ServerName);
    const rewrites = Link.AutoHostRewrite === true && isHttpLike(Inbound.Protocol);
    this.authority = rewrites ? service.Endpoints.find(({ Host }) => isIP(Host) === 0)?.Host : undefined;
    // The Host header is rewritten before an instance is chosen, so only instances with that host name are usable. Consul has the same
    // limit.
    const Endpoints = service.Endpoints.filter(({ Host }) => Host === (this.authority ?? Host));
    this.address = Endpoints.map(({ Host, Port }) => joinHostPort(Host, Port)).join();
    const revision = JSON.stringify([Link.CAFile, Link.CertFile, Link.SNI]);
    try {
      this.#tls = originatedTls(service);
    } catch (error) {
      // A shortage says nothing about the files, and the next update may be hours away.
      const keepsLastRead = isShortage(error) && revision === this.#revision;
      if (!keepsLastRead) this.#tls = new Error(`the TLS files of ${service.Service} are unusable: ${messageOf(error)}`);
    }
    this.#dialer.update({ ...service, Endpoints }, Inbound.Protocol, this.#tls);
    // Pooled connections were verified with the previous TLS settings, so they are not reused once those have changed.
    if (revision !== this.#revision) this.#dialer.target.retire();
    this.#revision = revision;
  }

  dial(done: DialDone): CancelDial {
    return this.#dialer.dial(done);
  }

  close(): void {
    this.#dialer.target.drain();
  }
}

function originatedTls({ Inbound, Link: { CAFile, CertFile, KeyFile, SNI } }: TerminatedService): ConnectionOptions | undefined {
  if (CAFile === undefined) return undefined;
  const read = (path?: string): string => (path === undefined ? '' : readFileSync(path, 'utf8'));
  const trust = new Trust({ caPems: [read(CAFile)], certPem: read(CertFile), keyPem: new Secret(read(KeyFile)) });
  return {
    ...trust.optionsFor(SNI ?? ''),
    // As with Envoy, a linked service without `SNI` may present any certificate that its CAs have signed.
    ...(SNI === undefined && { checkServerIdentity: () => undefined }),
    ALPNProtocols: usesHttp2(Inbound.Protocol) ? ['h2'] : undefined,
  };
}
