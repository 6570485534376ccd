import type { AutopilotConfiguration, CaConfiguration, CaRoots, IssuedCert, PreparedQuery, Session } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { encodeJson } from '../reply/encode-json.ts';
import { sessionJson } from '../v1/session.ts';
import { autopilotConfigurationJson } from './autopilot.ts';
import { caConfigurationJson, serializeCaRoots, serializeLeaf } from './connect.ts';
import { preparedQueryJson } from './prepared-query.ts';

const INDEXES = { CreateIndex: 1, ModifyIndex: 2 };
const json = (value: unknown): string => encodeJson(value, false);

/** The order of the fields and the omitted ones are those of Consul's answers. */
describe('the JSON', () => {
  it('of a session has its lock delay in nanoseconds, and null instead of an empty list of service checks', () => {
    const session: Session = {
      ID: 'a',
      Name: '',
      Node: 'n1',
      LockDelay: 15_000.5,
      Behavior: 'release',
      TTL: '',
      NodeChecks: [],
      ServiceChecks: [],
      ...INDEXES,
    };
    const head = '{"ID":"a","Name":"","Node":"n1","LockDelay":15000500000,"Behavior":"release","TTL":"","NodeChecks":[],"ServiceChecks":';
    expect(json(sessionJson(session))).toBe(`${head}null,"CreateIndex":1,"ModifyIndex":2}`);
    const checked = { ...session, ServiceChecks: [{ ID: 'c', Namespace: '' }] };
    expect(json(sessionJson(checked))).toBe(`${head}[{"ID":"c","Namespace":""}],"CreateIndex":1,"ModifyIndex":2}`);
  });

  it('of a prepared query has every field, and tells null from empty lists', () => {
    const query: PreparedQuery = {
      ID: 'a',
      Name: 'geo',
      Session: '',
      Token: '',
      Template: { Type: '', Regexp: '', RemoveEmptyTags: false },
      Service: {
        Service: 'web',
        SamenessGroup: '',
        Failover: { NearestN: 0, Datacenters: ['dc2'], Targets: null },
        OnlyPassing: false,
        IgnoreCheckIDs: null,
        Near: '',
        Tags: [],
        NodeMeta: null,
        ServiceMeta: {},
        Connect: false,
        Peer: '',
      },
      DNS: { TTL: '' },
      ...INDEXES,
    };
    expect(json(preparedQueryJson(query))).toBe(
      '{"ID":"a","Name":"geo","Session":"","Token":"","Template":{"Type":"","Regexp":"","RemoveEmptyTags":false},' +
        '"Service":{"Service":"web","SamenessGroup":"","Failover":{"NearestN":0,"Datacenters":["dc2"],"Targets":null},"OnlyPassing":false,' +
        '"IgnoreCheckIDs":null,"Near":"","Tags":[],"NodeMeta":null,"ServiceMeta":{},"Connect":false,"Peer":""},"DNS":{"TTL":""},' +
        '"CreateIndex":1,"ModifyIndex":2}',
    );
  });

  it('of autopilot’s configuration has durations as text', () => {
    const configuration: AutopilotConfiguration = {
      CleanupDeadServers: true,
      LastContactThreshold: 200,
      MaxTrailingLogs: 250,
      MinQuorum: 0,
      ServerStabilizationTime: 10_000,
      RedundancyZoneTag: '',
      DisableUpgradeMigration: false,
      UpgradeVersionTag: '',
      ...INDEXES,
    };
    expect(json(autopilotConfigurationJson(configuration))).toBe(
      '{"CleanupDeadServers":true,"LastContactThreshold":"200ms","MaxTrailingLogs":250,"MinQuorum":0,"ServerStabilizationTime":"10s",' +
        '"RedundancyZoneTag":"","DisableUpgradeMigration":false,"UpgradeVersionTag":"","CreateIndex":1,"ModifyIndex":2}',
    );
  });

  it('of the CA’s roots omits the time of rotation of the active one, and has null instead of an empty list', () => {
    const root = {
      ID: '0a',
      Name: 'CA',
      SerialNumber: 7,
      SigningKeyID: '0b',
      ExternalTrustDomain: 'x',
      NotBefore: 'a',
      NotAfter: 'b',
      RootCert: 'PEM',
      PrivateKeyType: 'ec',
      PrivateKeyBits: 256,
      ...INDEXES,
    };
    const roots: CaRoots = {
      ActiveRootID: '0a',
      TrustDomain: 'x.consul',
      Roots: [
        { ...root, IntermediateCerts: [], Active: true },
        { ...root, IntermediateCerts: ['PEM'], Active: false, RotatedOutAt: 'c' },
      ],
    };
    const head =
      '{"ID":"0a","Name":"CA","SerialNumber":7,"SigningKeyID":"0b","ExternalTrustDomain":"x","NotBefore":"a","NotAfter":"b","RootCert":"PEM",';
    const tail = '"PrivateKeyType":"ec","PrivateKeyBits":256,"CreateIndex":1,"ModifyIndex":2}';
    expect(serializeCaRoots(roots, false).toString()).toBe(
      `{"ActiveRootID":"0a","TrustDomain":"x.consul","Roots":[${head}"IntermediateCerts":null,"Active":true,${tail},` +
        `${head}"IntermediateCerts":["PEM"],"Active":false,"RotatedOutAt":"c",${tail}]}`,
    );
  });

  it('of the CA’s configuration does not have the id of the cluster', () => {
    const configuration: CaConfiguration = {
      Provider: 'consul',
      Config: { LeafCertTTL: '72h' },
      State: null,
      ForceWithoutCrossSigning: false,
      ClusterID: 'x',
      ...INDEXES,
    };
    expect(json(caConfigurationJson(configuration))).toBe(
      '{"Provider":"consul","Config":{"LeafCertTTL":"72h"},"State":null,"ForceWithoutCrossSigning":false,"CreateIndex":1,"ModifyIndex":2}',
    );
  });

  it('of a leaf has the fields of its subject', () => {
    const leaf: IssuedCert = {
      SerialNumber: '07',
      CertPEM: 'PEM',
      PrivateKeyPEM: 'KEY',
      Service: 'web',
      ServiceURI: 'spiffe://x',
      ValidAfter: 'a',
      ValidBefore: 'b',
      ...INDEXES,
    };
    expect(serializeLeaf(leaf, false).toString()).toBe(
      '{"SerialNumber":"07","CertPEM":"PEM","PrivateKeyPEM":"KEY","Service":"web","ServiceURI":"spiffe://x","ValidAfter":"a","ValidBefore":"b",' +
        '"CreateIndex":1,"ModifyIndex":2}',
    );
  });
});
