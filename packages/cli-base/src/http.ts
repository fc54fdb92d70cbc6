/** The client of `node:http`. An `import` of that module reads its getter `WebSocket`, and so loads all of undici. */

import type { request } from 'node:http';

export const httpRequest: typeof request = process.getBuiltinModule('node:http').request;
