import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PLANTED_BUGS as GOSSIP_BUGS, PLANTED_SERF_BUGS } from '@lictor/gossip/internal/testing';
import { PLANTED_BUGS as RAFT_BUGS, PLANTED_DRIVER_BUGS } from '@lictor/raft/internal/testing';
import { PLANTED_BUGS as SERVER_BUGS } from '@lictor/sim';
import { describe, expect, it } from 'vitest';
import { ALL_BUGS as KEPT_ANSWER_BUGS } from './response-cache/planted-bugs.ts';

const PACKAGES = join(import.meta.dirname, '../packages');

// This test reports changed source text at once, long before the tests that plant the bugs do.
describe.each([
  ['raft/src/core', RAFT_BUGS],
  ['raft/src', PLANTED_DRIVER_BUGS],
  ['gossip/src/swim', GOSSIP_BUGS],
  ['gossip/src/serf', PLANTED_SERF_BUGS],
  ['.', [...SERVER_BUGS, ...KEPT_ANSWER_BUGS]],
])('a bug that is planted in %s', (folder, bugs) => {
  it.each(bugs)('replaces text that exists exactly once, so that it $name', ({ file, find, replace }) => {
    const source = readFileSync(join(PACKAGES, folder, file), 'utf8');
    expect(source.split(find)).toHaveLength(2);
    expect(replace).not.toBe(find);
  });
});
