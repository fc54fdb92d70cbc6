import { expect, test } from '@jest/globals';
import type { Configuration } from '@gaios/core';
import type { Answer, MemberInfo } from './process-info.ts';
import { successorOf, type Survey } from './successor.ts';

const OLD = 7;

const group0: Configuration = {
  gid: OLD,
  version: 5,
  members: [1, 2, 3].map((nodeId) => ({
    nodeId,
    address: `n${nodeId}:1`,
    role: 'voter',
    storageId: `d${nodeId}`,
  })),
};

const member = (nodeId: number): MemberInfo => ({
  nodeId,
  storageId: `d${nodeId}`,
  isBound: true,
  clusterId: OLD,
  formerIds: [],
  hasLog: true,
  boundAt: 5,
});

const old = (nodeId: number): Answer => ({
  token: `t${nodeId}`,
  address: `n${nodeId}:1`,
  member: member(nodeId),
});

const repaired = (nodeId: number, repairedIds = [OLD]): Answer => ({
  token: 'other',
  address: 'repaired:1',
  member: { ...member(nodeId), clusterId: 8, formerIds: [OLD], repairedIds },
});

test.each<[string, Partial<Survey>, string | undefined]>([
  ['a missing voter has repaired it', { answers: [old(2), repaired(1)] }, 'repaired:1'],
  ['a node that has joined the repaired cluster answers', { answers: [repaired(9)] }, 'repaired:1'],
  ['it has met a successor before', { answers: [old(2)], known: 'known:1' }, 'known:1'],
  ['all voters answer', { answers: [old(1), old(2), repaired(9)] }, undefined],
  ['all voters answer again', { answers: [old(1), old(2)], known: 'known:1' }, undefined],
  [
    'all voters are up, and are not asked',
    { answers: [repaired(9)], peers: [1, 2].map((id) => ({ ...member(id), boot: 1 })) },
    undefined,
  ],
  ['the repaired disk runs here, too', { answers: [old(2), repaired(2)] }, undefined],
  ['it did so before', { answers: [repaired(2)], copyIds: new Set([8]) }, undefined],
  ['the repair was one of restored folders', { answers: [repaired(1, [])] }, undefined],
  ['this node only learns the log', { answers: [repaired(1)], own: { ...member(3), boundAt: 0 } }, undefined],
])('the successor of a cluster if %s', (_, survey, address) => {
  expect(successorOf({ own: member(3), group0, answers: [], ...survey })).toBe(address);
});
