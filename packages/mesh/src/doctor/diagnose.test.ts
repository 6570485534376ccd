import { type AgentVitals, MAX_FINDINGS, type ServerVitals, type SurveyAnswer } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { diagnose } from './diagnose.ts';
import type { Facts, ServerFact } from './facts.ts';

const GIB = 1024 ** 3;
const NONE = { value: { items: [], total: 0 } };
const VITALS: AgentVitals = {
  version: '0.2.0',
  nowMs: 0,
  heldMs: 0,
  disk: null,
  diskError: '',
  certificates: [],
  syncError: '',
  deniedWrites: 0,
  absentProxies: 0,
  snapshotIntervalMs: 0,
};
const server = (Name: string, Status = 'voter'): ServerFact => ({ Name, Address: '', Healthy: true, Status, NodeStatus: 'alive' });
const answer = (node: string, vitals: Partial<AgentVitals> = {}, rest: Partial<SurveyAnswer> = {}): SurveyAnswer => ({
  node,
  isServer: node.startsWith('s'),
  vitals: { ...VITALS, ...vitals },
  minOffsetMs: 0,
  maxOffsetMs: 0,
  ...rest,
});
const SERVER: ServerVitals = { logFault: '', snapshotFault: '', logWriteMs: 1, memory: null };
const surveyOf = (...answers: SurveyAnswer[]): Pick<Facts, 'survey' | 'members'> => ({
  survey: { value: { answers, earlier: [], silent: [], unknown: [] } },
  members: { value: answers.map(({ node, isServer }) => ({ name: node, address: '', isServer, status: 'alive' })) },
});
const WELL: Facts = {
  datacenter: 'dc1',
  node: 's1',
  nowMs: 0,
  leader: { value: 's1:8300' },
  servers: { value: [server('s1', 'leader')] },
  ...surveyOf(answer('s1', { server: SERVER })),
  authorities: { value: null },
  stoppedProxies: NONE,
  deniedUpstreams: NONE,
  unusedEntries: NONE,
  invalidRows: NONE,
  replications: { value: [] },
  schedule: { value: { last: null, failures: 0, error: '' } },
};

const checkOf = (id: string, facts: Partial<Facts>) => diagnose({ ...WELL, ...facts }).Checks.find(({ ID }) => ID === id);
const findingsOf = (id: string, facts: Partial<Facts>) => checkOf(id, facts)?.Findings.map((each) => `${each.Severity} ${each.Subject}`);

describe('diagnose', () => {
  it('passes a single server without a mesh or a schedule', () => {
    expect(new Set(diagnose(WELL).Checks.map(({ Status }) => Status))).toEqual(new Set(['passed']));
  });

  it('finds a root that proxies do not accept', () => {
    const value = { root: { notBeforeMs: 0, notAfterMs: 2 * WELL.nowMs + 1e12 }, intermediate: undefined, rootFault: 'its key is weak' };
    expect(findingsOf('certificates', { authorities: { value } })).toEqual(['critical cluster']);
  });

  it('names what replication has refused, until a round succeeds', () => {
    const status = { subject: 'config entries', Enabled: true, Running: true, SourceDatacenter: 'dc0', ReplicatedIndex: 1 } as const;
    const failed = { ...status, LastError: '2026-01-01T00:00:01Z', LastErrorMessage: 'service-router/web was refused' };
    const findings = (LastSuccess: string) => checkOf('sync', { replications: { value: [{ ...failed, LastSuccess }] } })?.Findings;
    expect(findings('0001-01-01T00:00:00Z')).toMatchObject([{ Problem: expect.stringMatching(/from dc0 .* service-router\/web/) }]);
    expect(findings('2026-01-01T00:00:02Z')).toEqual([]);
  });

  it('finds the refused writes of another agent', () => {
    expect(findingsOf('sync', surveyOf(answer('s1'), answer('c1', { refusedWrites: 2 })))).toEqual(['warning c1']);
  });

  it.each(['servers', 'members', 'survey', 'authorities', 'stoppedProxies', 'deniedUpstreams', 'unusedEntries', 'invalidRows', 'schedule'])(
    'does not pass without %s',
    (fact) => {
      const scheduled = { ...surveyOf(answer('s1', { snapshotIntervalMs: 1000 })), [fact]: { missing: 'denied' } };
      expect(diagnose({ ...WELL, ...scheduled }).Checks).toContainEqual(
        expect.objectContaining({ Status: 'incomplete', Unchecked: ['denied'] }),
      );
    },
  );

  it.each<readonly [string, Partial<ServerVitals>, string, RegExp]>([
    ['disks', { logFault: 'EDQUOT' }, 'critical', /cannot write its Raft log.*quota/],
    ['disks', { snapshotFault: 'ENOSPC' }, 'warning', /snapshot has failed.*disk is full/],
    ['disks', { logWriteMs: 50 }, 'warning', /disk is slow.* 50 ms/],
    ['disks', { logWriteMs: 1000 }, 'critical', /disk is slow/],
    [
      'memory',
      { memory: { kind: 'heap', usedBytes: 3 * GIB, limitBytes: 4 * GIB, level: 'short' } },
      'warning',
      /3.0 GiB of 4.0 GiB of heap/,
    ],
    ['memory', { memory: { kind: 'process', usedBytes: GIB, limitBytes: GIB, level: 'full' } }, 'critical', /are refused/],
  ])('finds in %s a server with %j', (id, vitals, Severity, problem) => {
    const findings = checkOf(id, surveyOf(answer('s1', { server: { ...SERVER, ...vitals } })))?.Findings;
    expect(findings).toMatchObject([{ Severity, Subject: 's1', Problem: expect.stringMatching(problem) }]);
  });

  it('names a failed log as the cause of an unhealthy server, and of a missing leader', () => {
    const servers = { value: [server('s1', 'leader'), { ...server('s2'), Healthy: false }, server('s3')] };
    const facts = { servers, ...surveyOf(answer('s2', { server: { ...SERVER, logFault: 'ENOSPC' } })) };
    expect(checkOf('quorum', facts)?.Findings[0]?.Problem).toBe('The server cannot write its Raft log: its disk is full (ENOSPC).');
    expect(checkOf('quorum', { ...facts, leader: { value: '' } })?.Findings[0]?.Problem).toContain('s2 cannot write its Raft log');
  });

  it('lists the most severe of many findings, and counts the others', () => {
    const answers = Array.from({ length: 5000 }, (_, at) => {
      const disk = { freeBytes: at === 4999 ? 0 : 5 * GIB, totalBytes: 100 * GIB, freeInodes: 0, totalInodes: 0 };
      return answer(`c${at}`, { disk });
    });
    const check = checkOf('disks', surveyOf(...answers));
    expect([check?.Findings.length, check?.Findings[0]?.Subject, check?.Omitted]).toEqual([MAX_FINDINGS, 'c4999', 5000 - MAX_FINDINGS]);
  });

  it('accepts a small share of a large disk, and a small disk that is empty', () => {
    const disk = (freeBytes: number, totalBytes: number) => ({ disk: { freeBytes, totalBytes, freeInodes: 500, totalInodes: 600 } });
    expect(findingsOf('disks', surveyOf(answer('c1', disk(20 * GIB, 2000 * GIB)), answer('c2', disk(GIB / 4, GIB / 2))))).toEqual([]);
  });

  it('does not take a slow answer for a wrong clock', () => {
    const slow = { minOffsetMs: -9000, maxOffsetMs: 100 };
    expect(findingsOf('clocks', surveyOf(answer('s1'), answer('c1', {}, slow)))).toEqual([]);
    expect(findingsOf('clocks', surveyOf(answer('s1', {}, slow), answer('c1')))).toEqual([]);
  });

  it('blames the one server whose clock differs from those of the others', () => {
    const behind = { minOffsetMs: -60_000, maxOffsetMs: -59_000 };
    expect(findingsOf('clocks', surveyOf(answer('s1'), answer('s2', {}, behind), answer('s3', {}, behind)))).toEqual(['critical s1']);
  });

  it('warns of two servers, and explains a cluster that has not formed', () => {
    expect(findingsOf('quorum', { servers: { value: [server('s1', 'leader'), server('s2')] } })).toEqual(['warning cluster']);
    const unformed = checkOf('quorum', { leader: { value: '' }, servers: { value: [server('s1', 'none')] } });
    expect(unformed?.Findings[0]?.Remedy).toContain('bootstrap_expect');
  });

  it('compares versions by their numbers', () => {
    const check = checkOf('versions', surveyOf(answer('s1', { version: '0.10.0' }), answer('c1', { version: '0.9.0' })));
    expect(check?.Findings[0]?.Problem).toMatch(/^Version 0.9.0 runs on c1, and 0.10.0 elsewhere/);
  });

  it('finds a server without the schedule of the others', () => {
    expect(findingsOf('snapshots', surveyOf(answer('s1', { snapshotIntervalMs: 1000 }), answer('s2'), answer('c1')))).toEqual([
      'warning s2',
    ]);
  });

  it('quotes the names in the commands of remedies', () => {
    const unusedEntries = { value: { items: [{ kind: 'service-defaults', name: "it's; here", lacks: 'service' as const }], total: 1 } };
    expect(checkOf('entries', { unusedEntries })?.Findings[0]?.Remedy).toContain(String.raw`-name 'it'\''s; here'`);
  });
});
