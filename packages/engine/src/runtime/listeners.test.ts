import { expect, test } from '@jest/globals';
import { RuntimeListeners } from './listeners.ts';

test('an event reaches the listeners that have its method, in their order', () => {
  const heard: string[] = [];
  const listeners = new RuntimeListeners();
  listeners.append({ changed: (groupIdx) => heard.push(`services ${groupIdx}`) });
  listeners.append({ ended: (groupIdx) => heard.push(`ended ${groupIdx}`) });
  listeners.prepend({ changed: (groupIdx) => heard.push(`before ${groupIdx}`) });
  listeners.append({ changed: (groupIdx) => heard.push(`after ${groupIdx}`) });
  listeners.changed(3);
  expect(heard).toEqual(['before 3', 'services 3', 'after 3']);
});
