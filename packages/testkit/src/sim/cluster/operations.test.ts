import { expect, test } from '@jest/globals';
import type { MembershipOperation } from 'gaios/engine';
import { targetIn } from './operations.ts';

const address = 'any:1';
const voters = [1, 2, 3].map((nodeId) => ({ nodeId, address, role: 'voter' as const }));

test.each<[MembershipOperation, number[]]>([
  [{ kind: 'addMember', nodeId: 4, address }, [1, 2, 3, 4]],
  [{ kind: 'addLearner', nodeId: 4, address }, [1, 2, 3]],
  [{ kind: 'addLearner', nodeId: 3, address }, [1, 2, 3]],
  [{ kind: 'demote', nodeId: 3 }, [1, 2]],
  [{ kind: 'changeMember', from: 3, to: { nodeId: 4, address } }, [1, 2, 4]],
])('voters after %j', (operation, expected) => {
  const members = targetIn(voters, operation);
  expect(members.filter(({ role }) => role === 'voter').map(({ nodeId }) => nodeId)).toEqual(expected);
});
